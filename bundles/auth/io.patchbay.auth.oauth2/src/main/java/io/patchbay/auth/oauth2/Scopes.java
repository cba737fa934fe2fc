package io.patchbay.auth.oauth2;

import io.patchbay.spi.token.AccessTokens.InvalidScopeException;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.LetterCase;

import java.util.List;
import java.util.Set;

/** Maps OAuth 2 scopes (RFC 6749, section 3.3) to roles. A scope is the name of a group. */
final class Scopes {
    /** Scopes that clients send by convention and that do not ask for a restriction. */
    private static final Set<String> CONVENTIONAL =
            Set.of("all", "openid", "profile", "email", "offline_access");

    private Scopes() {}

    /**
     * Returns the requested scopes that are among the roles and the user's own groups, or all roles
     * if no restriction was requested.
     *
     * @throws InvalidScopeException if a restriction was requested and no role satisfies it
     */
    static List<String> narrow(
            TokenAuthority authority,
            Uri realm,
            TokenAccount account,
            List<String> roles,
            List<String> scopes) {
        List<String> requested = scopes.stream().map(LetterCase::lower).toList();
        List<String> granted =
                requested.stream()
                        .distinct()
                        .filter(authority.ownGroups(realm, account.groups())::contains)
                        .filter(roles::contains)
                        .toList();
        if (!granted.isEmpty()) {
            return granted;
        }
        // A conventional scope is a restriction too if the realm has a group of that name.
        if (CONVENTIONAL.containsAll(requested)
                && authority.expandGroups(realm, requested).isEmpty()) {
            return roles;
        }
        throw new InvalidScopeException();
    }
}
