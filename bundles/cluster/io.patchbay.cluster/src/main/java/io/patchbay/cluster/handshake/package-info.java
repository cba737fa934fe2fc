/** The handshake that identifies and authenticates the peer of an inter-node connection. */
@NullMarked
package io.patchbay.cluster.handshake;

import org.jspecify.annotations.NullMarked;
