package io.patchbay.login.oauth2;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.auth.AccessTokens.Grant;
import io.patchbay.api.auth.AccessTokens.Granted;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.Identity;
import io.patchbay.json.Json;
import io.patchbay.login.oauth2.Answers.Fields;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Where clients of a realm get, give up and look at tokens. Any thread. */
record ClientEndpoints(Uri realm, AccessTokens tokens, Users users) {
    private static final String TOKEN = "token";

    /** RFC 6749, section 3.2. */
    HttpHandler token() {
        return Answers.toPost(
                request ->
                        users.client(realm, request)
                                .thenCompose(
                                        client -> granted(client, Answers.form(request), request))
                                .thenApply(ClientEndpoints::told));
    }

    private CompletionStage<Optional<Granted>> granted(
            Identity authenticated, Fields form, HttpRequest request) {
        String client = authenticated.authid();
        return switch (form.needed("grant_type")) {
            case "password" -> {
                String device = form.text("client_device_id");
                yield users.owner(realm, form.needed("username"), form.needed("password"), request)
                        .thenCompose(
                                owner ->
                                        tokens.grant(
                                                realm, new Grant(owner, client, device, true)));
            }
            case "client_credentials" ->
                    tokens.grant(realm, new Grant(authenticated, client, "", false));
            case "refresh_token" -> tokens.refresh(realm, client, form.needed("refresh_token"));
            case "authorization_code" ->
                    tokens.redeem(
                            realm,
                            client,
                            form.needed("code"),
                            form.needed("redirect_uri"),
                            form.needed("code_verifier"));
            default ->
                    throw OAuthError.of(
                            "unsupported_grant_type",
                            "expected password, client_credentials, refresh_token or"
                                    + " authorization_code");
        };
    }

    private static HttpResponse told(Optional<Granted> granted) {
        Granted good =
                granted.orElseThrow(
                        () -> OAuthError.invalidGrant("it is not good, or not good any more"));
        var told = new LinkedHashMap<String, Object>();
        told.put("token_type", "bearer");
        told.put("access_token", good.accessToken());
        told.put("expires_in", good.lifetimeS());
        told.put("scope", good.scope());
        good.refreshToken().ifPresent(token -> told.put("refresh_token", token));
        return Answers.secret(200, Json.write(told));
    }

    /** RFC 7009: who asks for the end of what is not good gets what it wants. */
    HttpHandler revoke() {
        return Answers.toPost(
                request ->
                        users.client(realm, request)
                                .thenCompose(
                                        client ->
                                                tokens.revoke(
                                                        realm, client.authid(), tokenOf(request)))
                                .thenApply(done -> HttpResponse.of(200)));
    }

    /** RFC 7662. */
    HttpHandler introspect() {
        return Answers.toPost(
                request ->
                        users.client(realm, request)
                                .thenApply(client -> tokens.describe(realm, tokenOf(request)))
                                .thenApply(found -> found.orElse(Map.of("active", false)))
                                .thenApply(told -> Answers.secret(200, Json.write(told))));
    }

    private static String tokenOf(HttpRequest request) {
        return Answers.form(request).needed(TOKEN);
    }
}
