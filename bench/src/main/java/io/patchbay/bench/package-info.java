/**
 * The entry point of the command-line benchmark tool, and its baseline servers. Nothing is
 * exported.
 */
@NullMarked
package io.patchbay.bench;

import org.jspecify.annotations.NullMarked;
