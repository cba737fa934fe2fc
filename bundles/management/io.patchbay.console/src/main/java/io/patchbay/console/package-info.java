/**
 * Serves the files of the web console, which runs in the browser on the admin API and WAMP.
 *
 * <p>Private to this bundle.
 */
@NullMarked
package io.patchbay.console;

import org.jspecify.annotations.NullMarked;
