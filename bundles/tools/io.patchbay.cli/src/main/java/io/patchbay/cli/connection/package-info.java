/**
 * Selects a router and credentials from options, saved contexts or the local instance.
 *
 * <p>Used by the commands that talk to a router.
 */
@NullMarked
package io.patchbay.cli.connection;

import org.jspecify.annotations.NullMarked;
