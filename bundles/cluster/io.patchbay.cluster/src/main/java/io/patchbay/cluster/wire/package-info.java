/** Framing and heartbeats of inter-node connections. */
@NullMarked
package io.patchbay.cluster.wire;

import org.jspecify.annotations.NullMarked;
