/**
 * Cluster membership, node discovery and inter-node links.
 *
 * <p>Private to its bundle; other bundles use the services in {@code io.patchbay.spi.cluster}.
 */
@NullMarked
package io.patchbay.cluster;

import org.jspecify.annotations.NullMarked;
