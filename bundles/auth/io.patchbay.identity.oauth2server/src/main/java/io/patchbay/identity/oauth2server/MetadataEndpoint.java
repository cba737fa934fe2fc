package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The endpoint that serves the authorization server metadata (RFC 8414).
 *
 * @param path the well-known path of this endpoint
 */
record MetadataEndpoint(String path, EndpointPaths paths) implements HttpHandler {
    private static final List<String> SECRET_METHODS =
            List.of("client_secret_basic", "client_secret_post");
    private static final List<String> ALL_METHODS =
            List.of("client_secret_basic", "client_secret_post", "none");

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        if (!request.method().equals("GET")) {
            return CompletableFuture.completedStage(
                    HttpResponse.of(405).withHeader("allow", "GET, HEAD"));
        }
        String issuer = paths.issuer(request, path);
        var metadata = new LinkedHashMap<String, Object>();
        metadata.put("issuer", issuer);
        metadata.put("authorization_endpoint", issuer + EndpointPaths.AUTHORIZE);
        metadata.put("token_endpoint", issuer + paths.token());
        metadata.put("revocation_endpoint", issuer + paths.revoke());
        metadata.put("introspection_endpoint", issuer + EndpointPaths.INTROSPECT);
        metadata.put("jwks_uri", issuer + EndpointPaths.JWKS);
        metadata.put("response_types_supported", List.of("code"));
        metadata.put("response_modes_supported", List.of("query"));
        metadata.put(
                "grant_types_supported",
                List.of("authorization_code", "refresh_token", "client_credentials", "password"));
        metadata.put("code_challenge_methods_supported", List.of("S256"));
        metadata.put("token_endpoint_auth_methods_supported", ALL_METHODS);
        metadata.put("revocation_endpoint_auth_methods_supported", ALL_METHODS);
        metadata.put("introspection_endpoint_auth_methods_supported", SECRET_METHODS);
        metadata.put("authorization_response_iss_parameter_supported", true);
        // The document depends on the Host header, so a shared cache must not store it.
        return CompletableFuture.completedStage(OAuthHttpMessages.noStoreJson(200, metadata));
    }
}
