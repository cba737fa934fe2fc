package io.patchbay.identity.oauth2server;

import static io.patchbay.identity.oauth2server.OAuthHttpMessages.noStoreJson;
import static io.patchbay.identity.oauth2server.OAuthHttpMessages.parseForm;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.auth.AccessTokens.Grant;
import io.patchbay.api.auth.AccessTokens.TokenResponse;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.Identity;
import io.patchbay.identity.oauth2server.OAuthHttpMessages.Fields;
import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The token, revocation and introspection endpoints of a realm. Thread-safe. */
record TokenEndpoints(Uri realm, AccessTokens tokens, PasswordAuthenticator authenticator) {

    /** Returns the token endpoint (RFC 6749, section 3.2). */
    HttpHandler token() {
        return forClient(
                (client, request) ->
                        issueTokens(client, parseForm(request), request)
                                .thenApply(TokenEndpoints::toResponse));
    }

    /** Creates an endpoint that accepts only POST requests from authenticated clients. */
    private HttpHandler forClient(
            BiFunction<Identity, HttpRequest, CompletionStage<HttpResponse>> handler) {
        return OAuthHttpMessages.postOnly(
                request ->
                        authenticator
                                .authenticateClient(realm, request)
                                .thenCompose(client -> handler.apply(client, request)));
    }

    private CompletionStage<Optional<TokenResponse>> issueTokens(
            Identity authenticated, Fields form, HttpRequest request) {
        String client = authenticated.authid();
        return switch (form.require("grant_type")) {
            case "password" -> {
                String device = form.get("client_device_id");
                String username = form.require("username");
                yield authenticator
                        .authenticateOwner(realm, username, form.require("password"), request)
                        .thenApply(owner -> new Grant(owner, client, device, true))
                        .thenCompose(grant -> tokens.grant(realm, grant));
            }
            case "client_credentials" ->
                    tokens.grant(realm, new Grant(authenticated, client, "", false));
            case "refresh_token" -> tokens.refresh(realm, client, form.require("refresh_token"));
            case "authorization_code" ->
                    tokens.redeemCode(
                            realm,
                            client,
                            form.require("code"),
                            form.require("redirect_uri"),
                            form.require("code_verifier"));
            default ->
                    throw OAuthException.of(
                            "unsupported_grant_type",
                            "expected password, client_credentials, refresh_token or"
                                    + " authorization_code");
        };
    }

    private static HttpResponse toResponse(Optional<TokenResponse> result) {
        if (result.isEmpty()) {
            throw OAuthException.invalidGrant("the grant is invalid, expired or revoked");
        }
        return noStoreJson(200, result.get().toJson());
    }

    /** Returns the revocation endpoint (RFC 7009). Revoking an invalid token succeeds. */
    HttpHandler revoke() {
        return forClient(this::revoke);
    }

    private CompletionStage<HttpResponse> revoke(Identity client, HttpRequest request) {
        return tokens.revoke(realm, client.authid(), tokenOf(request))
                .thenApply(done -> HttpResponse.of(200));
    }

    /** Returns the introspection endpoint (RFC 7662). */
    HttpHandler introspect() {
        return forClient(
                (client, request) -> CompletableFuture.completedStage(introspect(request)));
    }

    private HttpResponse introspect(HttpRequest request) {
        Optional<Map<String, Object>> claims = tokens.introspect(realm, tokenOf(request));
        return noStoreJson(200, claims.orElse(Map.of("active", false)));
    }

    private static String tokenOf(HttpRequest request) {
        return parseForm(request).require("token");
    }
}
