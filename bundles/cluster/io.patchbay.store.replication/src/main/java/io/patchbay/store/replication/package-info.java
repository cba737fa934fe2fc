/**
 * Replicates the local store across the nodes of a cluster.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.store.replication;

import org.jspecify.annotations.NullMarked;
