package io.patchbay.identity.oidcclient;

import static io.patchbay.identity.oidcclient.OidcHttpMessages.parameter;
import static io.patchbay.identity.oidcclient.OidcHttpMessages.redirect;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.jwt.IssuerMetadata;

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
record LogoutEndpoint(OidcProviders providers, LoginCookies cookies, OidcClient client) {

    CompletionStage<HttpResponse> logout(HttpRequest request) {
        if (!request.method().equals("GET")
                && !(request.method().equals("POST") && cookies.hasValidCsrfToken(request))) {
            throw new OidcLoginException(
                    403, "The x-csrf-token header is missing or does not match the CSRF cookie");
        }
        OidcProvider provider = providers.get(parameter(request, "provider"));
        return cookies.ticket(request)
                .map(ticket -> providers.logins().revoke(providers.realm(), ticket))
                .orElseGet(() -> CompletableFuture.completedStage(null))
                .thenCompose(done -> client.metadata(provider))
                .thenApply(metadata -> logoutRedirect(request, provider, metadata))
                .thenApply(response -> cookies.clear(response, provider));
    }

    private static HttpResponse logoutRedirect(
            HttpRequest request, OidcProvider provider, IssuerMetadata metadata) {
        String target = parameter(request, "redirect_uri");
        if (!metadata.has("end_session_endpoint")) {
            return redirect(PendingLogin.sanitizeTarget(target, request));
        }
        var query = new LinkedHashMap<String, String>();
        query.put("client_id", provider.clientId());
        if (!target.isEmpty()) {
            query.put("post_logout_redirect_uri", target);
        }
        return redirect(metadata.endpoint("end_session_endpoint"), query);
    }
}
