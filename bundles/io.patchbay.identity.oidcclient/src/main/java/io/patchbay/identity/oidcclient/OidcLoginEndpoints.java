package io.patchbay.identity.oidcclient;

import static io.patchbay.identity.oidcclient.OidcLoginException.withErrorHandling;

import io.patchbay.api.auth.FederatedLogins;
import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.support.secret.SecretReferences;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.util.Map;

/** Provides the login endpoints for APIs with the {@code oidc} security scheme. Thread-safe. */
@Component
public final class OidcLoginEndpoints implements LoginEndpoints {
    private final FederatedLogins logins;
    private final OidcClient client = new OidcClient();
    private final SecretReferences secrets = new SecretReferences();

    @Activate
    public OidcLoginEndpoints(@Reference FederatedLogins logins) {
        this.logins = logins;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSecrets(SecretProvider provider, Map<String, Object> properties) {
        secrets.add(provider, properties);
    }

    void removeSecrets(SecretProvider provider) {
        secrets.remove(provider);
    }

    @Override
    public String type() {
        return "oidc";
    }

    /** Creates the endpoints. They read the realm's provider configuration on each login. */
    @Override
    public Map<String, HttpHandler> endpoints(Uri realm, Map<String, ?> security) {
        String defaultProvider = security.get("provider") instanceof String name ? name : "";
        var providers = new OidcProviders(realm, logins, defaultProvider, secrets);
        var cookies = new LoginCookies(realm);
        var login = new LoginRedirectEndpoint(providers, cookies, client);
        var logout = new LogoutEndpoint(providers, cookies, client);
        var callback = new CallbackEndpoint(providers, cookies, client);
        return Map.of(
                "/oidc/login", withErrorHandling(login::start),
                "/oidc/logout", withErrorHandling(logout::logout),
                "/oidc/:provider/callback", withErrorHandling(callback::completeLogin));
    }

    @Deactivate
    void close() {
        client.close();
    }
}
