/**
 * The local store: in-memory records that one writer thread persists to one data file.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.store;

import org.jspecify.annotations.NullMarked;
