/**
 * The on-disk format of the store, an SQLite database with integrity checks.
 *
 * <p>Private to its bundle; depends only on the JDK, SQLite and the support bundle, so that offline
 * tools can use it.
 */
@NullMarked
package io.patchbay.store.file;

import org.jspecify.annotations.NullMarked;
