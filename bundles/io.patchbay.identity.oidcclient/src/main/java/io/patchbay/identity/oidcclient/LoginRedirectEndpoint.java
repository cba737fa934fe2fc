package io.patchbay.identity.oidcclient;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.jwt.IssuerMetadata;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The endpoint that redirects a browser to the identity provider (OpenID Connect Core, section
 * 3.1.2.1). Thread-safe.
 *
 * <p>Query parameters: {@code provider}, and {@code redirect_uri}, the same-origin page to open
 * after login.
 */
record LoginRedirectEndpoint(OidcProviders providers, LoginCookies cookies, OidcClient client)
        implements HttpHandler {
    /** The path prefix of the callback endpoints. */
    static final String PATH_PREFIX = "/oidc/";

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return OidcLoginException.withErrorHandling(this::start).handle(request);
    }

    private CompletionStage<HttpResponse> start(HttpRequest request) {
        OidcProvider provider = providers.get(parameter(request, "provider"));
        PendingLogin pending =
                PendingLogin.begin(
                        provider.name(),
                        PendingLogin.sanitizeTarget(parameter(request, "redirect_uri"), request));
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
        String endpoint = metadata.endpoint("authorization_endpoint").toString();
        String uri = endpoint + (endpoint.contains("?") ? "&" : "?") + OidcClient.encodeForm(query);
        return cookies.setPendingLogin(redirect(uri), request, pending);
    }

    /** Returns the configured redirect URI, or derives one from the request URL. */
    static String callbackUri(HttpRequest request, OidcProvider provider) {
        String path = request.target().path();
        int prefixStart = path.lastIndexOf(PATH_PREFIX);
        return provider.redirectUri().isEmpty()
                ? request.target().origin()
                        + path.substring(0, prefixStart)
                        + PATH_PREFIX
                        + provider.name()
                        + "/callback"
                : provider.redirectUri();
    }

    static HttpResponse redirect(String uri) {
        return HttpResponse.of(303)
                .withHeader("location", uri)
                .withHeader("cache-control", "no-store");
    }

    /** Returns a query parameter, or an empty string if it is absent. */
    static String parameter(HttpRequest request, String name) {
        return request.query().getOrDefault(name, List.of("")).get(0);
    }
}
