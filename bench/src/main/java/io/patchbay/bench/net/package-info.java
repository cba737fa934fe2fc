/**
 * Single-threaded, non-blocking networking for the load generator. The writes of each event-loop
 * iteration are batched into one system call per connection, so that the generator uses less CPU
 * than the system under test. Frame contents are not interpreted.
 */
@NullMarked
package io.patchbay.bench.net;

import org.jspecify.annotations.NullMarked;
