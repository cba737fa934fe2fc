/**
 * Serves directories of static files on HTTP listeners.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.staticfiles;

import org.jspecify.annotations.NullMarked;
