package io.patchbay.identity.oauth2server;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.auth.AccessTokens.Grant;
import io.patchbay.api.auth.AccessTokens.TokenResponse;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.Identity;
import io.patchbay.identity.oauth2server.OAuthHttpMessages.Fields;
import io.patchbay.json.Json;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The token, revocation and introspection endpoints of a realm. Thread-safe. */
record TokenEndpoints(Uri realm, AccessTokens tokens, PasswordAuthenticator authenticator) {
    private static final String TOKEN = "token";

    /** Returns the token endpoint (RFC 6749, section 3.2). */
    HttpHandler token() {
        return OAuthHttpMessages.postOnly(
                request ->
                        authenticator
                                .authenticateClient(realm, request)
                                .thenCompose(
                                        client ->
                                                issueTokens(
                                                        client,
                                                        OAuthHttpMessages.parseForm(request),
                                                        request))
                                .thenApply(TokenEndpoints::toResponse));
    }

    private CompletionStage<Optional<TokenResponse>> issueTokens(
            Identity authenticated, Fields form, HttpRequest request) {
        String client = authenticated.authid();
        return switch (form.require("grant_type")) {
            case "password" -> {
                String device = form.get("client_device_id");
                yield authenticator
                        .authenticateOwner(
                                realm, form.require("username"), form.require("password"), request)
                        .thenCompose(
                                owner ->
                                        tokens.grant(
                                                realm, new Grant(owner, client, device, true)));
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
        TokenResponse response =
                result.orElseThrow(
                        () ->
                                OAuthException.invalidGrant(
                                        "the grant is invalid, expired or revoked"));
        var body = new LinkedHashMap<String, Object>();
        body.put("token_type", "bearer");
        body.put("access_token", response.accessToken());
        body.put("expires_in", response.lifetimeS());
        body.put("scope", response.scope());
        response.refreshToken().ifPresent(token -> body.put("refresh_token", token));
        return OAuthHttpMessages.noStoreJson(200, Json.write(body));
    }

    /** Returns the revocation endpoint (RFC 7009). Revoking an invalid token succeeds. */
    HttpHandler revoke() {
        return OAuthHttpMessages.postOnly(
                request ->
                        authenticator
                                .authenticateClient(realm, request)
                                .thenCompose(
                                        client ->
                                                tokens.revoke(
                                                        realm, client.authid(), tokenOf(request)))
                                .thenApply(done -> HttpResponse.of(200)));
    }

    /** Returns the introspection endpoint (RFC 7662). */
    HttpHandler introspect() {
        return OAuthHttpMessages.postOnly(
                request ->
                        authenticator
                                .authenticateClient(realm, request)
                                .thenApply(client -> tokens.introspect(realm, tokenOf(request)))
                                .thenApply(
                                        introspection ->
                                                introspection.orElse(Map.of("active", false)))
                                .thenApply(
                                        body ->
                                                OAuthHttpMessages.noStoreJson(
                                                        200, Json.write(body))));
    }

    private static String tokenOf(HttpRequest request) {
        return OAuthHttpMessages.parseForm(request).require(TOKEN);
    }
}
