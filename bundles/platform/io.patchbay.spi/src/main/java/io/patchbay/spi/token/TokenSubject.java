package io.patchbay.spi.token;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;

import java.util.List;

/**
 * The subject of a token issued by a realm.
 *
 * @param roles the roles of a subject authenticated by another provider; empty for a realm user
 * @param authentication the facts that the token proves
 * @param extra the {@code authextra} of the session
 */
public record TokenSubject(
        String authid, List<String> roles, Authentication authentication, Dict extra) {
    /** The {@code authprovider} of federated users. */
    private static final String PROVIDER = "federated";

    public TokenSubject(String authid, List<String> roles, Authentication authentication) {
        this(authid, roles, authentication, Dict.EMPTY);
    }

    public static TokenSubject ofUser(String username, Authentication authentication) {
        return new TokenSubject(username, List.of(), authentication);
    }

    /** Returns the identity of a client that presented the token with the given method. */
    public Identity identity(String method) {
        Identity identity =
                roles.isEmpty()
                        ? Identity.ofUser(authid, method)
                        : Identity.ofExternal(authid, roles, method, PROVIDER);
        return identity.withExtra(extra).withAuthentication(authentication);
    }
}
