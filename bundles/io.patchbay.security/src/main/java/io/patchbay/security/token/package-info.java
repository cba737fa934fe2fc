/** JSON Web Signatures for tickets and OAuth 2 tokens. Private to the bundle. */
@NullMarked
package io.patchbay.security.token;

import org.jspecify.annotations.NullMarked;
