/**
 * The UBJSON serializer.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.serializer.ubjson;

import org.jspecify.annotations.NullMarked;
