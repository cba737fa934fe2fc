/**
 * Stores the contracts of procedures, topics and errors, validates messages against them and
 * exports them. Private to this bundle, which uses only the public API.
 */
@NullMarked
package io.patchbay.contracts;

import org.jspecify.annotations.NullMarked;
