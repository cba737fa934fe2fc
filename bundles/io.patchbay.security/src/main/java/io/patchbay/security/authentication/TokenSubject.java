package io.patchbay.security.authentication;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The subject of a token issued by a realm.
 *
 * @param roles the roles of a subject authenticated by another provider; empty for a realm user
 * @param authentication the facts that the token proves about a realm user; null for other subjects
 */
public record TokenSubject(
        String authid, List<String> roles, @Nullable Authentication authentication) {
    /** The {@code authprovider} of federated users. */
    private static final String PROVIDER = "federated";

    public static TokenSubject ofUser(String username, Authentication authentication) {
        return new TokenSubject(username, List.of(), authentication);
    }

    Identity identity(String method) {
        return roles.isEmpty()
                ? Identity.ofUser(authid, method).withAuthentication(authentication)
                : Identity.ofExternal(authid, roles, method, PROVIDER);
    }
}
