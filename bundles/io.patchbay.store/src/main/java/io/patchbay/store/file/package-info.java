/**
 * The on-disk format of the store, with integrity checks and recovery.
 *
 * <p>Private to its bundle; depends only on the JDK and MVStore, so that offline tools can use it.
 */
@NullMarked
package io.patchbay.store.file;

import org.jspecify.annotations.NullMarked;
