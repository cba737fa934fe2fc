package io.patchbay.identity.oauth2server;

import static io.patchbay.identity.oauth2server.OAuthHttpMessages.noStoreJson;
import static io.patchbay.identity.oauth2server.OAuthHttpMessages.parseForm;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.Identity;
import io.patchbay.identity.oauth2server.ClientAuthenticator.Client;
import io.patchbay.identity.oauth2server.OAuthHttpMessages.Fields;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.AccessTokens.TokenOptions;
import io.patchbay.spi.token.AccessTokens.TokenResponse;
import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The token, revocation and introspection endpoints of a realm. Thread-safe. */
record TokenEndpoints(
        Uri realm,
        AccessTokens tokens,
        PasswordAuthenticator authenticator,
        ClientAuthenticator clients) {
    private static final int MAX_DEVICE_LENGTH = 256;

    /** Returns the token endpoint (RFC 6749, section 3.2). */
    HttpHandler token(EndpointPaths paths) {
        return forClient(
                (client, request) ->
                        issueTokens(client, paths, request).thenApply(TokenEndpoints::toResponse));
    }

    /** Creates an endpoint that accepts only POST requests from identified clients. */
    private HttpHandler forClient(
            BiFunction<Client, HttpRequest, CompletionStage<HttpResponse>> handler) {
        return OAuthHttpMessages.postOnly(
                request ->
                        clients.authenticateTokenHolder(request)
                                .thenCompose(client -> handler.apply(client, request)));
    }

    private CompletionStage<Optional<TokenResponse>> issueTokens(
            Client caller, EndpointPaths paths, HttpRequest request) {
        Fields form = parseForm(request);
        String issuer = paths.issuer(request, paths.token());
        paths.checkResource(form.get("resource"), issuer);
        String client = caller.id();
        var options = new TokenOptions(issuer, form.scopes());
        return switch (form.require("grant_type")) {
            case "password" -> {
                requireConfidential(caller);
                String device = device(form);
                String username = form.require("username");
                yield authenticator
                        .authenticateOwner(realm, username, form.require("password"), request)
                        .thenApply(owner -> new Grant(owner, client, device, true, options))
                        .thenCompose(grant -> tokens.grant(realm, grant));
            }
            case "client_credentials" ->
                    tokens.grant(
                            realm,
                            new Grant(requireConfidential(caller), client, "", false, options));
            case "refresh_token" ->
                    tokens.refresh(realm, client, form.require("refresh_token"), options);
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

    private static Identity requireConfidential(Client client) {
        return client.identity()
                .orElseThrow(
                        () ->
                                OAuthException.of(
                                        "unauthorized_client",
                                        "this grant type requires a client secret"));
    }

    private static String device(Fields form) {
        String device = form.get("client_device_id");
        if (device.length() > MAX_DEVICE_LENGTH) {
            throw OAuthException.invalidRequest(
                    "'client_device_id' is longer than " + MAX_DEVICE_LENGTH + " characters");
        }
        return device;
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

    private CompletionStage<HttpResponse> revoke(Client client, HttpRequest request) {
        return tokens.revoke(realm, client.id(), tokenOf(request))
                .thenApply(done -> HttpResponse.of(200));
    }

    /** Returns the introspection endpoint (RFC 7662). */
    HttpHandler introspect() {
        return OAuthHttpMessages.postOnly(
                request ->
                        clients.authenticate(request)
                                .thenCompose(client -> introspect(client, request)));
    }

    private CompletionStage<HttpResponse> introspect(Client client, HttpRequest request) {
        if (client.identity().isEmpty()) {
            throw OAuthException.invalidClient();
        }
        return tokens.introspect(realm, tokenOf(request))
                .thenApply(claims -> noStoreJson(200, claims.orElse(Map.of("active", false))));
    }

    private static String tokenOf(HttpRequest request) {
        return parseForm(request).require("token");
    }
}
