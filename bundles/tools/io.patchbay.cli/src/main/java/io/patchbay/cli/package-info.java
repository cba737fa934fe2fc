/**
 * The entry point of {@code bin/patchbay} for all commands except {@code run} and {@code check}.
 *
 * <p>Used by the script and by tests.
 */
@NullMarked
package io.patchbay.cli;

import org.jspecify.annotations.NullMarked;
