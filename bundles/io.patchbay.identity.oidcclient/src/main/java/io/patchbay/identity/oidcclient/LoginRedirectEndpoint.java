package io.patchbay.identity.oidcclient;

import static io.patchbay.identity.oidcclient.OidcHttpMessages.parameter;
import static io.patchbay.identity.oidcclient.OidcHttpMessages.redirect;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.jwt.IssuerMetadata;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletionStage;

/**
 * The endpoint that redirects a browser to the identity provider (OpenID Connect Core, section
 * 3.1.2.1). Thread-safe.
 *
 * <p>Query parameters: {@code provider}, and {@code redirect_uri}, the same-origin page to open
 * after login.
 */
record LoginRedirectEndpoint(OidcProviders providers, LoginCookies cookies, OidcClient client) {
    /** The path prefix of the callback endpoints. */
    private static final String PATH_PREFIX = "/oidc/";

    CompletionStage<HttpResponse> start(HttpRequest request) {
        OidcProvider provider = providers.get(parameter(request, "provider"));
        String target = PendingLogin.sanitizeTarget(parameter(request, "redirect_uri"), request);
        PendingLogin pending = PendingLogin.begin(provider.name(), target);
        return client.metadata(provider)
                .thenApply(metadata -> redirectToProvider(request, provider, pending, metadata));
    }

    private HttpResponse redirectToProvider(
            HttpRequest request,
            OidcProvider provider,
            PendingLogin pending,
            IssuerMetadata metadata) {
        var query = new LinkedHashMap<String, String>();
        query.put("response_type", "code");
        query.put("client_id", provider.clientId());
        query.put("redirect_uri", callbackUri(request, provider));
        query.put("scope", String.join(" ", provider.scopes()));
        query.put("state", pending.state());
        query.put("nonce", pending.nonce());
        query.put("code_challenge", pending.challenge());
        query.put("code_challenge_method", "S256");
        URI endpoint = metadata.endpoint("authorization_endpoint");
        return cookies.setPendingLogin(redirect(endpoint, query), request, pending);
    }

    /** Returns the configured redirect URI, or derives one from the request URL. */
    static String callbackUri(HttpRequest request, OidcProvider provider) {
        if (!provider.redirectUri().isEmpty()) {
            return provider.redirectUri();
        }
        String path = request.target().path();
        String base = request.target().origin() + path.substring(0, path.lastIndexOf(PATH_PREFIX));
        return base + callbackPath(provider.name());
    }

    static String callbackPath(String provider) {
        return PATH_PREFIX + provider + "/callback";
    }
}
