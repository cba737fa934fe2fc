/** Realms, authentication and authorization. Private to its bundle. */
@NullMarked
package io.patchbay.security;

import org.jspecify.annotations.NullMarked;
