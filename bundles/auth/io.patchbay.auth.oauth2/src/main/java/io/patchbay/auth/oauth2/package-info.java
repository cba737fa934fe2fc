/**
 * Authentication with OAuth 2 access tokens.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.auth.oauth2;

import org.jspecify.annotations.NullMarked;
