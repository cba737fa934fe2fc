/**
 * Runtime management operations and views for realms, users, groups, sources and grants,
 * independent of the calling protocol. Private to the bundle.
 */
@NullMarked
package io.patchbay.security.operation;

import org.jspecify.annotations.NullMarked;
