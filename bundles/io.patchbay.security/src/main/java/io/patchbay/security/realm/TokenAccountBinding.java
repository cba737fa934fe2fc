package io.patchbay.security.realm;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * Binds a stored ticket or token to the account and roles of the session that issued it. Immutable.
 *
 * @param credentials the version of the account's credentials
 * @param issuer null for guest tickets and for records stored by earlier versions
 */
public record TokenAccountBinding(String credentials, @Nullable Issuer issuer) {
    /** The binding of a ticket whose holder is not a realm user. */
    public static final TokenAccountBinding FEDERATED_USER = new TokenAccountBinding("", null);

    /**
     * The issuing session.
     *
     * @param account the {@link Account#id} in {@code realm}
     * @param roles the roles of the session at the time of issue
     * @param isRestricted whether the session selected its roles; they then also limit an SSO
     *     ticket in other realms
     */
    public record Issuer(Uri realm, String account, List<String> roles, boolean isRestricted) {}

    public static TokenAccountBinding read(ConfigReader json) {
        return new TokenAccountBinding(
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

    /** Returns whether the credential is valid for the given account of the realm. */
    public boolean matches(Uri realm, Account account) {
        return credentials.equals(account.credentialsDigest())
                && (issuer == null
                        || !issuer.realm().equals(realm)
                        || issuer.account().equals(account.id()));
    }

    /** Returns a copy that is limited to the given roles. */
    public TokenAccountBinding withRoles(List<String> roles) {
        return issuer == null || issuer.roles().equals(roles)
                ? this
                : new TokenAccountBinding(
                        credentials, new Issuer(issuer.realm(), issuer.account(), roles, true));
    }

    /** Returns whether a session of the realm requested the credential. */
    public boolean isIssuedIn(Uri realm) {
        return issuer != null && issuer.realm().equals(realm);
    }

    /** Returns the roles that the credential permits in the realm; null if it permits all. */
    public @Nullable List<String> roleLimit(Uri realm) {
        return issuer != null && (issuer.isRestricted() || issuer.realm().equals(realm))
                ? issuer.roles()
                : null;
    }
}
