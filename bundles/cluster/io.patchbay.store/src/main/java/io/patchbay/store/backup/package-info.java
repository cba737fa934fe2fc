/**
 * Reads and writes plain and encrypted backup files.
 *
 * <p>Private to its bundle; depends only on the JDK.
 */
@NullMarked
package io.patchbay.store.backup;

import org.jspecify.annotations.NullMarked;
