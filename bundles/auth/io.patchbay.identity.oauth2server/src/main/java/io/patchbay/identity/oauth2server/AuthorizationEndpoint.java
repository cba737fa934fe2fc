package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.identity.oauth2server.OAuthHttpMessages.Fields;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.spi.token.AccessTokens.AccountInfo;
import io.patchbay.spi.token.AccessTokens.CodeBinding;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.AccessTokens.InvalidScopeException;
import io.patchbay.spi.token.AccessTokens.TokenOptions;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * The authorization endpoint, which authenticates a user and issues an authorization code to the
 * client (RFC 6749, section 4.1). Requires a PKCE challenge (RFC 7636) and a registered redirect
 * URI. Thread-safe.
 */
record AuthorizationEndpoint(
        Uri realm, AccessTokens tokens, PasswordAuthenticator authenticator, EndpointPaths paths)
        implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizationEndpoint.class);

    private static final Pattern LOOPBACK_PORT =
            Pattern.compile("^(http://(?:127\\.0\\.0\\.1|\\[::1]|localhost)):\\d{1,5}(?=/|\\z)");

    /** The validated target of an authorization response. */
    private record Redirect(String client, String uri, String issuer, String state) {
        HttpResponse withCode(String code) {
            return response(withParameter(uri, "code", code));
        }

        HttpResponse withError(OAuthException error) {
            String location = withParameter(uri, "error", error.error());
            return response(withParameter(location, "error_description", error.description()));
        }

        /** Names the issuer, with which a client detects mix-up attacks (RFC 9207). */
        private HttpResponse response(String location) {
            return HttpResponse.of(303)
                    .withHeader(
                            "location",
                            withParameter(withParameter(location, "iss", issuer), "state", state))
                    .withHeader("cache-control", "no-store")
                    .withHeader("referrer-policy", "no-referrer");
        }
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        boolean isPost = request.method().equals("POST");
        if (!isPost && !request.method().equals("GET")) {
            return CompletableFuture.completedStage(
                    HttpResponse.of(405).withHeader("allow", "GET, HEAD, POST"));
        }
        try {
            Fields fields =
                    isPost ? OAuthHttpMessages.parseForm(request) : new Fields(request.query());
            Redirect redirect = validateRedirect(fields, request);
            try {
                paths.checkResource(fields.get("resource"), redirect.issuer());
                CodeBinding binding = parseBinding(fields, redirect.uri());
                return isPost
                        ? login(redirect, binding, fields, request)
                        : CompletableFuture.completedStage(LoginForm.empty(fields));
            } catch (OAuthException e) {
                return CompletableFuture.completedStage(redirect.withError(e));
            }
        } catch (OAuthException e) {
            return CompletableFuture.completedStage(LoginForm.errorPage(e.description()));
        }
    }

    /**
     * Validates the client and its redirect URI. This must precede any redirect (RFC 6749, section
     * 3.1.2.4).
     */
    private Redirect validateRedirect(Fields fields, HttpRequest request) {
        String id = fields.require("client_id");
        String uri = fields.require("redirect_uri");
        Optional<AccountInfo> client =
                tokens.accountInfo(realm, id)
                        .filter(account -> account.isClient() && isRegistered(account, uri));
        if (client.isEmpty()) {
            throw OAuthException.invalidRequest(
                    "unknown client, or 'redirect_uri' is not registered for the client");
        }
        String issuer = paths.issuer(request, EndpointPaths.AUTHORIZE);
        return new Redirect(client.get().username(), uri, issuer, fields.get("state"));
    }

    /** A loopback URI that is registered without a port allows any (RFC 8252, section 7.3). */
    private static boolean isRegistered(AccountInfo client, String uri) {
        return client.redirectUris().contains(uri)
                || client.redirectUris().contains(LOOPBACK_PORT.matcher(uri).replaceFirst("$1"));
    }

    private static CodeBinding parseBinding(Fields fields, String redirectUri) {
        if (!fields.require("response_type").equals("code")) {
            throw OAuthException.of("unsupported_response_type", "'response_type' must be code");
        }
        if (!fields.get("code_challenge_method").equals("S256")) {
            throw OAuthException.invalidRequest("'code_challenge_method' must be S256");
        }
        return new CodeBinding(redirectUri, fields.require("code_challenge"));
    }

    private CompletionStage<HttpResponse> login(
            Redirect redirect, CodeBinding binding, Fields fields, HttpRequest request) {
        var options = new TokenOptions(redirect.issuer(), fields.scopes());
        return authenticator
                .authenticateOwner(realm, fields.get("username"), fields.get("password"), request)
                .thenApply(owner -> new Grant(owner, redirect.client(), "", true, options))
                .thenCompose(grant -> tokens.issueCode(realm, grant, binding))
                .thenApply(code -> redirect.withCode(code.orElseThrow()))
                .exceptionally(failure -> loginFailed(redirect, fields, failure));
    }

    private static HttpResponse loginFailed(Redirect redirect, Fields fields, Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof InvalidScopeException) {
            return redirect.withError(OAuthException.invalidScope());
        }
        if (cause instanceof OAuthException refusal && refusal.isThrottled()) {
            return LoginForm.throttled(fields);
        }
        if (!(cause instanceof OAuthException)) {
            PluginGuard.logFailure(
                    LOG,
                    "OAuth 2 login failed unexpectedly; showing the login form again",
                    null,
                    cause);
        }
        return LoginForm.retry(fields);
    }

    /** Appends a query parameter to a URI, unless its value is empty. */
    private static String withParameter(String uri, String name, String value) {
        String parameter = name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
        return value.isEmpty() ? uri : uri + (uri.contains("?") ? "&" : "?") + parameter;
    }
}
