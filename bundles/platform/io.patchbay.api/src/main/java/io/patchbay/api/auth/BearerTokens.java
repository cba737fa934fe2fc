package io.patchbay.api.auth;

import io.patchbay.wamp.Dict;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Selects the authentication method for a bearer token (RFC 6750). */
public final class BearerTokens {
    /** The claims that distinguish the access tokens of a realm from other JWTs. */
    private static final List<String> ACCESS_TOKEN_CLAIMS = List.of("vsn", "auth", "device");

    private BearerTokens() {}

    /**
     * Returns the {@code HELLO.Details} with which {@link io.patchbay.api.session.LocalSessions}
     * verifies a ticket, an access token or the JWT of an external issuer.
     *
     * @param claims the unverified claims of the token
     * @return empty if the token is none of these
     */
    public static Optional<Dict> hello(Map<?, ?> claims) {
        if (claims.get("authid") instanceof String authid && !claims.containsKey("iss")) {
            return Optional.of(Dict.of("authid", authid).with("authmethods", List.of("ticket")));
        }
        if (claims.get("sub") instanceof String subject
                && claims.keySet().containsAll(ACCESS_TOKEN_CLAIMS)) {
            // A realm without oauth2 may trust another router as an external issuer.
            return Optional.of(
                    Dict.of("authid", subject).with("authmethods", List.of("oauth2", "jwt")));
        }
        // The issuer's configuration decides which claim is the authid.
        return claims.containsKey("iss")
                ? Optional.of(Dict.of("authmethods", List.of("jwt")))
                : Optional.empty();
    }
}
