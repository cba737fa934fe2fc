/**
 * The management commands, which are declared as requests to the admin API.
 *
 * <p>Used only by the entry point.
 */
@NullMarked
package io.patchbay.cli.admin;

import org.jspecify.annotations.NullMarked;
