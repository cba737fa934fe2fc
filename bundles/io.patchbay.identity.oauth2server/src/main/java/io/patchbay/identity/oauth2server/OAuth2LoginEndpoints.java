package io.patchbay.identity.oauth2server;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.LinkedHashMap;
import java.util.Map;

/** Provides the login endpoints for APIs with the {@code oauth2} security scheme. Thread-safe. */
@Component
public final class OAuth2LoginEndpoints implements LoginEndpoints {
    private static final String TOKEN_PATH = "token_path";
    private static final String REVOKE_PATH = "revoke_token_path";

    private final AccessTokens tokens;
    private final PasswordAuthenticator authenticator;

    @Activate
    public OAuth2LoginEndpoints(@Reference AccessTokens tokens, @Reference LocalSessions sessions) {
        this.tokens = tokens;
        this.authenticator = new PasswordAuthenticator(sessions, tokens);
    }

    @Override
    public String type() {
        return "oauth2";
    }

    @Override
    public Map<String, HttpHandler> endpoints(Uri realm, Map<String, ?> security) {
        var tokenEndpoints = new TokenEndpoints(realm, tokens, authenticator);
        var endpoints = new LinkedHashMap<String, HttpHandler>();
        endpoints.put(path(security, TOKEN_PATH, "/oauth/token"), tokenEndpoints.token());
        endpoints.put(path(security, REVOKE_PATH, "/oauth/revoke"), tokenEndpoints.revoke());
        endpoints.put("/oauth/introspect", tokenEndpoints.introspect());
        endpoints.put("/oauth/authorize", new AuthorizationEndpoint(realm, tokens, authenticator));
        endpoints.put("/oauth/jwks", new JwksEndpoint(realm, tokens));
        return endpoints;
    }

    private static String path(Map<String, ?> security, String key, String defaultPath) {
        Object value = security.get(key);
        if (value == null) {
            return defaultPath;
        }
        if (value instanceof String path && path.startsWith("/")) {
            return path;
        }
        throw new IllegalArgumentException("'" + key + "' is not a path that begins with /");
    }
}
