package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Provides the login endpoints for APIs with the {@code oauth2} security scheme. Thread-safe. */
@Component
public final class OAuth2LoginEndpoints implements LoginEndpoints {
    private static final String TOKEN_PATH = "token_path";
    private static final String REVOKE_PATH = "revoke_token_path";

    /** An absolute URL without user information, query, fragment or trailing slash. */
    private static final Pattern ISSUER =
            Pattern.compile("https?://[^/?#@\\s]+(/[^?#\\s]*[^/?#\\s])?");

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
        var paths =
                new EndpointPaths(
                        issuer(security),
                        path(security, TOKEN_PATH, "/oauth/token"),
                        path(security, REVOKE_PATH, "/oauth/revoke"),
                        resources(security));
        var clients = new ClientAuthenticator(realm, tokens, authenticator);
        var tokenEndpoints = new TokenEndpoints(realm, tokens, authenticator, clients);
        var endpoints = new LinkedHashMap<String, HttpHandler>();
        endpoints.put(paths.token(), tokenEndpoints.token(paths));
        endpoints.put(paths.revoke(), tokenEndpoints.revoke());
        endpoints.put(EndpointPaths.INTROSPECT, tokenEndpoints.introspect());
        endpoints.put(
                EndpointPaths.AUTHORIZE,
                new AuthorizationEndpoint(realm, tokens, authenticator, paths));
        endpoints.put(EndpointPaths.JWKS, new JwksEndpoint(realm, tokens));
        for (String path : List.of(EndpointPaths.METADATA, EndpointPaths.OPENID_METADATA)) {
            endpoints.put(path, new MetadataEndpoint(path, paths));
        }
        return endpoints;
    }

    private static String issuer(Map<String, ?> security) {
        Object value = security.get("issuer");
        if (value == null) {
            return "";
        }
        if (value instanceof String issuer && ISSUER.matcher(issuer).matches()) {
            return issuer;
        }
        throw new IllegalArgumentException(
                "'issuer' is not an http or https URL without query, fragment and trailing slash");
    }

    private static List<String> resources(Map<String, ?> security) {
        return switch (security.get("resources")) {
            case null -> List.of();
            case List<?> urls -> urls.stream().map(String::valueOf).toList();
            default -> throw new IllegalArgumentException("'resources' is not a list of URLs");
        };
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
