package io.patchbay.spi.token;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A user of a realm, without its credentials.
 *
 * @param id the opaque {@linkplain io.patchbay.api.session.Authentication#account account ID}
 * @param isEnabled whether the user, and its SSO user if it has one, may log in
 * @param ssoRealm the realm that stores the user's credentials, or {@code null} without SSO
 * @param groups the groups of which the user is a direct member
 */
public record TokenAccount(
        String id,
        String username,
        boolean isEnabled,
        @Nullable Uri ssoRealm,
        List<String> groups,
        Map<String, Object> meta) {

    /** The methods that verify the password or keys stored in a user record. */
    public static final Set<String> CREDENTIAL_METHODS =
            Set.of("password", "wampcra", "wamp-scram", "cryptosign");

    /** The group of the users that are OAuth 2 clients. */
    public static final String CLIENTS_GROUP = "api_clients";

    /** The group of the users that are OAuth 2 resource owners. */
    public static final String OWNERS_GROUP = "resource_owners";

    /** Returns whether a client's {@code meta} declares it as public (RFC 7591, section 2). */
    public static boolean isPublicClient(@Nullable Object meta) {
        return meta instanceof Map<?, ?> fields
                && "none".equals(fields.get("token_endpoint_auth_method"));
    }
}
