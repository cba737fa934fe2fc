/**
 * The replication algorithm as a deterministic state machine. The caller supplies threads, time,
 * randomness, network and storage.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.store.replication.replica;

import org.jspecify.annotations.NullMarked;
