package io.patchbay.auth.jwt;

import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.jwt.ClaimMapping;
import io.patchbay.wamp.Uri;

/**
 * The subject and roles of a verified JWT.
 *
 * @param expiresAt the time at which the session ends, in seconds since the epoch
 * @param client the application to which the token was issued, or an empty string
 */
record JwtSubject(ClaimMapping.User user, long expiresAt, String client) {
    /** Returns whether HELLO either has no authid or names this subject. */
    boolean matchesAuthid(AuthRequest request) {
        return !request.details().has("authid")
                || user.subject().equals(request.details().string("authid"))
                || user.authid().equals(request.details().string("authid"));
    }

    Identity identity(Uri realm) {
        Identity identity =
                user.roles().isEmpty()
                        ? Identity.ofUser(user.authid(), JwtAuth.NAME)
                        : Identity.ofExternal(
                                user.authid(), user.roles(), JwtAuth.NAME, JwtAuth.NAME);
        return identity.withAuthentication(
                Authentication.unbound(realm, expiresAt).withClient(client));
    }
}
