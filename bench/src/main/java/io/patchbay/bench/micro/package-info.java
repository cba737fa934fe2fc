/**
 * JMH benchmarks for the router's message processing: encoding and decoding, compared with
 * libraries that fully decode messages, and routing through the core over in-memory connections.
 */
@NullMarked
package io.patchbay.bench.micro;

import org.jspecify.annotations.NullMarked;
