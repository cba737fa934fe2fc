package io.patchbay.security.authentication;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;

import java.util.List;

/**
 * The subject of a token issued by a realm.
 *
 * @param roles the roles of a subject authenticated by another provider; empty for a realm user
 * @param authentication the facts that the token proves
 */
public record TokenSubject(String authid, List<String> roles, Authentication authentication) {
    /** The {@code authprovider} of federated users. */
    private static final String PROVIDER = "federated";

    public static TokenSubject ofUser(String username, Authentication authentication) {
        return new TokenSubject(username, List.of(), authentication);
    }

    Identity identity(String method) {
        Identity identity =
                roles.isEmpty()
                        ? Identity.ofUser(authid, method)
                        : Identity.ofExternal(authid, roles, method, PROVIDER);
        return identity.withAuthentication(authentication);
    }
}
