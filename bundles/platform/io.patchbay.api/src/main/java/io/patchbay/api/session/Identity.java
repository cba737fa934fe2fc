package io.patchbay.api.session;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The authenticated identity of a session. Immutable.
 *
 * @param authid the principal
 * @param authrole the principal's active role
 * @param authmethod the authentication method
 * @param authprovider the authentication provider
 * @param authextra additional authentication details, sent in WELCOME
 * @param roles the groups to which the session is limited. If empty, a realm user has all of its
 *     groups, and any other principal has only {@code authrole}
 * @param authentication the facts that the realm verified at login; before admission, null or
 *     {@link Authentication#unbound}; null for sessions that a bundle opens without a login
 */
public record Identity(
        String authid,
        String authrole,
        String authmethod,
        String authprovider,
        Dict authextra,
        List<String> roles,
        @Nullable Authentication authentication) {

    /** The unrestricted role of the router's internal sessions. Clients cannot request it. */
    public static final String TRUSTED = "patchbay.trusted";

    /**
     * The {@code authprovider} of users stored in the realm, whose permissions follow their current
     * user record.
     */
    public static final String REALM_USER = "patchbay.realm";

    public Identity {
        roles = List.copyOf(roles);
    }

    public Identity(
            String authid,
            String authrole,
            String authmethod,
            String authprovider,
            Dict authextra,
            List<String> roles) {
        this(authid, authrole, authmethod, authprovider, authextra, roles, null);
    }

    public Identity(
            String authid,
            String authrole,
            String authmethod,
            String authprovider,
            Dict authextra) {
        this(authid, authrole, authmethod, authprovider, authextra, List.of());
    }

    /** Returns the identity of a realm user with all its groups active. */
    public static Identity ofUser(String username, String authmethod) {
        return new Identity(username, "", authmethod, REALM_USER, Dict.EMPTY);
    }

    /**
     * Returns the identity of a client whose roles an external provider has asserted.
     *
     * @param roles at least one role; the realm derives the final {@code authrole} from them when
     *     it admits the client
     */
    public static Identity ofExternal(
            String authid, List<String> roles, String authmethod, String authprovider) {
        List<String> active = roles.size() == 1 ? List.of() : roles;
        return new Identity(authid, roles.get(0), authmethod, authprovider, Dict.EMPTY, active);
    }

    /** Returns a copy with the given {@code authextra}. */
    public Identity withExtra(Dict extra) {
        return new Identity(
                authid, authrole, authmethod, authprovider, extra, roles, authentication);
    }

    /** Returns a copy with the given authentication record. */
    public Identity withAuthentication(@Nullable Authentication verified) {
        return new Identity(authid, authrole, authmethod, authprovider, authextra, roles, verified);
    }

    /**
     * Returns the session's roles. For a realm user, they follow its groups, and the router keeps
     * them in {@code authextra.x_authroles}. For others, that key does not count.
     */
    public List<String> activeRoles() {
        if (authprovider.equals(REALM_USER) && authextra.has("x_authroles")) {
            return authextra.strings("x_authroles");
        }
        return !roles.isEmpty() || authrole.isEmpty() ? roles : List.of(authrole);
    }
}
