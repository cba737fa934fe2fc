/**
 * A WAMP client for any router, and the commands that use it.
 *
 * <p>Used by the entry point and the demo.
 */
@NullMarked
package io.patchbay.cli.wamp;

import org.jspecify.annotations.NullMarked;
