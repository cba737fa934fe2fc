/** Reads and writes security records in the store, in transactions. Private to the bundle. */
@NullMarked
package io.patchbay.security.repository;

import org.jspecify.annotations.NullMarked;
