/** OAuth 2 tokens, clients and resource owners. */
@NullMarked
package io.patchbay.security.oauth;

import org.jspecify.annotations.NullMarked;
