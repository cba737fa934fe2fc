package io.patchbay.identity.oauth2server;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.auth.AccessTokens.AccountInfo;
import io.patchbay.api.auth.AccessTokens.CodeBinding;
import io.patchbay.api.auth.AccessTokens.Grant;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.identity.oauth2server.OAuthHttpMessages.Fields;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The authorization endpoint, which authenticates a user and issues an authorization code to the
 * client (RFC 6749, section 4.1). Requires a PKCE challenge (RFC 7636) and a registered redirect
 * URI. Thread-safe.
 */
record AuthorizationEndpoint(Uri realm, AccessTokens tokens, PasswordAuthenticator authenticator)
        implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizationEndpoint.class);

    /** A validated authorization request. */
    private record AuthorizationRequest(String client, CodeBinding binding, String state) {}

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
            String redirectUri = validateRedirectUri(fields);
            try {
                AuthorizationRequest authorization = parseRequest(fields, redirectUri);
                return isPost
                        ? login(authorization, fields, request)
                        : CompletableFuture.completedStage(LoginForm.empty(fields));
            } catch (OAuthException e) {
                String uri = withParameter(redirectUri, "error", e.error());
                uri = withParameter(uri, "error_description", e.description());
                return CompletableFuture.completedStage(redirect(uri, fields.get("state")));
            }
        } catch (OAuthException e) {
            return CompletableFuture.completedStage(LoginForm.errorPage(e.description()));
        }
    }

    /**
     * Validates and returns the redirect URI. This must precede any redirect (RFC 6749, section
     * 3.1.2.4).
     */
    private String validateRedirectUri(Fields fields) {
        String client = fields.require("client_id");
        String requestedUri = fields.require("redirect_uri");
        boolean isRegistered =
                tokens.accountInfo(realm, client)
                        .filter(AccountInfo::isClient)
                        .filter(account -> account.redirectUris().contains(requestedUri))
                        .isPresent();
        if (!isRegistered) {
            throw OAuthException.invalidRequest(
                    "unknown client, or 'redirect_uri' is not registered for the client");
        }
        return requestedUri;
    }

    private static AuthorizationRequest parseRequest(Fields fields, String redirectUri) {
        if (!fields.require("response_type").equals("code")) {
            throw OAuthException.of("unsupported_response_type", "'response_type' must be code");
        }
        if (!fields.get("code_challenge_method").equals("S256")) {
            throw OAuthException.invalidRequest("'code_challenge_method' must be S256");
        }
        var binding = new CodeBinding(redirectUri, fields.require("code_challenge"));
        return new AuthorizationRequest(fields.require("client_id"), binding, fields.get("state"));
    }

    private CompletionStage<HttpResponse> login(
            AuthorizationRequest authorization, Fields fields, HttpRequest request) {
        String redirectUri = authorization.binding.redirectUri();
        return authenticator
                .authenticateOwner(realm, fields.get("username"), fields.get("password"), request)
                .thenCompose(
                        owner -> {
                            var grant = new Grant(owner, authorization.client, "", true);
                            return tokens.issueCode(realm, grant, authorization.binding);
                        })
                .thenApply(code -> withParameter(redirectUri, "code", code.orElseThrow()))
                .thenApply(uri -> redirect(uri, authorization.state))
                .exceptionally(failure -> loginFailed(fields, failure));
    }

    private static HttpResponse loginFailed(Fields fields, Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (!(cause instanceof OAuthException)) {
            LOG.error("OAuth 2 login failed unexpectedly; showing the login form again", cause);
        }
        return LoginForm.retry(fields);
    }

    private static HttpResponse redirect(String uri, String state) {
        return HttpResponse.of(303)
                .withHeader("location", withParameter(uri, "state", state))
                .withHeader("cache-control", "no-store")
                .withHeader("referrer-policy", "no-referrer");
    }

    /** Appends a query parameter to a URI, unless its value is empty. */
    private static String withParameter(String uri, String name, String value) {
        String parameter = name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
        return value.isEmpty() ? uri : uri + (uri.contains("?") ? "&" : "?") + parameter;
    }
}
