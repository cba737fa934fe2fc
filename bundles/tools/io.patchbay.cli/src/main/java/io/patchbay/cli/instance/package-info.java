/**
 * The commands that work on the local installation: lifecycle, configuration, diagnostics and the
 * demo.
 *
 * <p>Used only by the entry point.
 */
@NullMarked
package io.patchbay.cli.instance;

import org.jspecify.annotations.NullMarked;
