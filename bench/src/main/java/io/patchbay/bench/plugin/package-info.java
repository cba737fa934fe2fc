/**
 * A bundle that opens WebSocket sessions inside a router over in-memory Netty channels, for session
 * counts beyond the limit of file descriptors. {@code capacity.sh} deploys it.
 */
@NullMarked
package io.patchbay.bench.plugin;

import org.jspecify.annotations.NullMarked;
