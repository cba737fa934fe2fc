package io.patchbay.identity.oidcclient;

import io.patchbay.api.auth.FederatedLogins;
import io.patchbay.support.secret.SecretReferences;
import io.patchbay.wamp.Uri;

import java.util.Map;

/**
 * The identity providers in a realm's {@code info.oidc_providers}. Thread-safe.
 *
 * @param defaultName the provider to use if a request names none; may be empty if there is only one
 */
record OidcProviders(
        Uri realm, FederatedLogins logins, String defaultName, SecretReferences secrets) {
    private static final String FIELD = "oidc_providers";

    /**
     * Returns the named provider, or the default provider if the name is empty.
     *
     * @throws OidcLoginException if the provider does not exist
     */
    OidcProvider get(String name) {
        Map<String, Object> configs = logins.providers(realm, FIELD);
        String resolvedName = name.isEmpty() ? defaultName : name;
        if (resolvedName.isEmpty() && configs.size() == 1) {
            resolvedName = configs.keySet().iterator().next();
        }
        if (!(configs.get(resolvedName) instanceof Map<?, ?> config)) {
            throw new OidcLoginException(404, "Unknown identity provider");
        }
        return OidcProvider.of(resolvedName, config, secrets);
    }
}
