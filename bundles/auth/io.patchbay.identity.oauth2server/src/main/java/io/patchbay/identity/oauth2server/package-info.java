/**
 * The HTTP endpoints of a realm's OAuth 2 authorization server (RFC 6749).
 *
 * <p>Private to its bundle; the gateway uses it through an OSGi service.
 */
@NullMarked
package io.patchbay.identity.oauth2server;

import org.jspecify.annotations.NullMarked;
