/**
 * The command model on top of picocli, terminal output and exit codes.
 *
 * <p>Used by all commands.
 */
@NullMarked
package io.patchbay.cli.command;

import org.jspecify.annotations.NullMarked;
