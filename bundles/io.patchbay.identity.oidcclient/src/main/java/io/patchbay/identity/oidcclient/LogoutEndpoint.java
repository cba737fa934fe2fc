package io.patchbay.identity.oidcclient;

import io.patchbay.api.auth.FederatedLogins;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.jwt.IssuerMetadata;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The endpoint that revokes a browser's ticket and redirects it to the provider's logout endpoint
 * (OpenID Connect RP-Initiated Logout). Thread-safe.
 *
 * <p>Accepts {@code GET} for links, and {@code POST} with {@code x-csrf-token} for scripts. Query
 * parameters: {@code provider}, and {@code redirect_uri}, to which the provider redirects after
 * logout.
 */
record LogoutEndpoint(
        Uri realm,
        FederatedLogins logins,
        OidcProviders providers,
        LoginCookies cookies,
        OidcClient client)
        implements HttpHandler {

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return OidcLoginException.withErrorHandling(this::logout).handle(request);
    }

    private CompletionStage<HttpResponse> logout(HttpRequest request) {
        if (!request.method().equals("GET")
                && !(request.method().equals("POST") && cookies.hasValidCsrfToken(request))) {
            throw new OidcLoginException(
                    403, "The x-csrf-token header is missing or does not match the CSRF cookie");
        }
        OidcProvider provider = providers.get(LoginRedirectEndpoint.parameter(request, "provider"));
        return cookies.ticket(request)
                .map(ticket -> logins.revoke(realm, ticket))
                .orElseGet(() -> CompletableFuture.completedStage(null))
                .thenCompose(done -> client.metadata(provider))
                .thenApply(
                        metadata ->
                                cookies.clear(
                                        logoutRedirect(request, provider, metadata), provider));
    }

    private static HttpResponse logoutRedirect(
            HttpRequest request, OidcProvider provider, IssuerMetadata metadata) {
        if (!metadata.has("end_session_endpoint")) {
            String requestedUri = LoginRedirectEndpoint.parameter(request, "redirect_uri");
            return LoginRedirectEndpoint.redirect(
                    PendingLogin.sanitizeTarget(requestedUri, request));
        }
        String endpoint = metadata.endpoint("end_session_endpoint").toString();
        var query = new LinkedHashMap<String, String>();
        query.put("client_id", provider.clientId());
        String postLogoutUri = LoginRedirectEndpoint.parameter(request, "redirect_uri");
        if (!postLogoutUri.isEmpty()) {
            query.put("post_logout_redirect_uri", postLogoutUri);
        }
        return LoginRedirectEndpoint.redirect(
                endpoint + (endpoint.contains("?") ? "&" : "?") + OidcClient.encodeForm(query));
    }
}
