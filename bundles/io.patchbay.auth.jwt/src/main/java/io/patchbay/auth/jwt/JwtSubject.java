package io.patchbay.auth.jwt;

import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;

import java.util.List;

/**
 * The subject and roles of a verified JWT.
 *
 * @param authid the external ID of the subject
 * @param roles the roles granted by the token; empty to log in as the user linked to the ID
 * @param expiresAt the time at which the session ends, in seconds since the epoch
 */
record JwtSubject(String subject, String authid, List<String> roles, long expiresAt) {
    /** Returns whether HELLO either has no authid or names this subject. */
    boolean matchesAuthid(AuthRequest request) {
        return !request.details().has("authid")
                || subject.equals(request.details().string("authid"))
                || authid.equals(request.details().string("authid"));
    }

    Identity identity(Uri realm) {
        Identity identity =
                roles.isEmpty()
                        ? Identity.ofUser(authid, JwtAuth.NAME)
                        : Identity.ofExternal(authid, roles, JwtAuth.NAME, JwtAuth.NAME);
        return identity.withAuthentication(Authentication.unbound(realm, expiresAt));
    }
}
