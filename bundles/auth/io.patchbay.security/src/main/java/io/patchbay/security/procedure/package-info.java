/**
 * The management procedures for realms, users, groups, sources and grants. They parse arguments,
 * delegate to the operations and build results. Private to the bundle.
 */
@NullMarked
package io.patchbay.security.procedure;

import org.jspecify.annotations.NullMarked;
