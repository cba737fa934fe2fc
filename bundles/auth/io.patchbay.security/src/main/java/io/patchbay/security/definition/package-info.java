/**
 * Parses and validates the realms and users that a request or the realm file defines. Private to
 * the bundle.
 */
@NullMarked
package io.patchbay.security.definition;

import org.jspecify.annotations.NullMarked;
