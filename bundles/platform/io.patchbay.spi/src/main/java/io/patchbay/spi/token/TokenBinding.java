package io.patchbay.spi.token;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Binds a stored ticket or token to the account and roles of the session that issued it. Immutable.
 *
 * @param credentials the version of the account's credentials
 * @param issuer null for the ticket of a federated user
 */
public record TokenBinding(String credentials, @Nullable Issuer issuer) {
    /** The binding of a ticket whose holder is not a realm user. */
    public static final TokenBinding FEDERATED_USER = new TokenBinding("", null);

    /**
     * The issuing session.
     *
     * @param account the {@link TokenAccount#id} in {@code realm}
     * @param roles the roles of the session at the time of issue
     * @param isRestricted whether the session selected its roles; they then also limit an SSO
     *     ticket in other realms
     */
    public record Issuer(Uri realm, String account, List<String> roles, boolean isRestricted) {}

    public static TokenBinding read(ConfigReader json) {
        return new TokenBinding(
                json.get("credentials").asString(),
                json.has("issuer") ? readIssuer(json.get("issuer")) : null);
    }

    private static Issuer readIssuer(ConfigReader json) {
        return new Issuer(
                Uri.of(json.get("realm").asString()),
                json.get("account").asString(),
                json.has("roles") ? json.get("roles").asStrings() : List.of(),
                json.get("restricted").asBoolean(true));
    }

    public void write(Map<String, Object> json) {
        json.put("credentials", credentials);
        if (issuer != null) {
            json.put(
                    "issuer",
                    Map.of(
                            "realm", issuer.realm().toString(),
                            "account", issuer.account(),
                            "roles", issuer.roles(),
                            "restricted", issuer.isRestricted()));
        }
    }

    /** Returns a copy that is limited to the given roles. */
    public TokenBinding withRoles(List<String> roles) {
        return issuer == null || issuer.roles().equals(roles)
                ? this
                : new TokenBinding(
                        credentials, new Issuer(issuer.realm(), issuer.account(), roles, true));
    }

    /** Returns the account ID of the issuing session, if that was a session of the realm. */
    public Optional<String> accountIn(Uri realm) {
        return Optional.ofNullable(issuer)
                .filter(session -> session.realm().equals(realm))
                .map(Issuer::account);
    }

    /** Returns whether a session of the realm requested the credential. */
    public boolean isIssuedIn(Uri realm) {
        return accountIn(realm).isPresent();
    }

    /** Returns the roles that the credential permits in the realm; null if it permits all. */
    public @Nullable List<String> roleLimit(Uri realm) {
        return issuer != null && (issuer.isRestricted() || issuer.realm().equals(realm))
                ? issuer.roles()
                : null;
    }
}
