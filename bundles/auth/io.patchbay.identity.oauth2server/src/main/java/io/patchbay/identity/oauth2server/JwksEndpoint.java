package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.json.Json;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The endpoint that serves the public keys for verifying a realm's tokens (RFC 7517, section 5).
 */
record JwksEndpoint(Uri realm, AccessTokens tokens) implements HttpHandler {
    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        if (!request.method().equals("GET")) {
            return CompletableFuture.completedStage(
                    HttpResponse.of(405).withHeader("allow", "GET, HEAD"));
        }
        byte[] jwks = Json.write(Map.of("keys", tokens.jwks(realm)));
        return CompletableFuture.completedStage(
                HttpResponse.of(200, "application/jwk-set+json", jwks)
                        .withHeader("cache-control", "public, max-age=300"));
    }
}
