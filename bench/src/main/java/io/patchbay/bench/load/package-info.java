/**
 * End-to-end load generator for any WAMP router. Each workload is a command that prints one JSON
 * line. A run is bounded in duration and count, uses one thread, and reports the CPU usage of other
 * processes.
 */
@NullMarked
package io.patchbay.bench.load;

import org.jspecify.annotations.NullMarked;
