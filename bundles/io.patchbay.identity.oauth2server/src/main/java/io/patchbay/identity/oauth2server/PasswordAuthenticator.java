package io.patchbay.identity.oauth2server;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.auth.AccessTokens.AccountInfo;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Authenticates OAuth 2 clients and resource owners by password. It joins the realm to do so, so
 * the realm's sources and login throttling apply. Thread-safe.
 */
record PasswordAuthenticator(LocalSessions sessions, AccessTokens tokens) {

    /**
     * Authenticates the client by HTTP Basic authentication and returns its ID. Fails with {@link
     * OAuthException} if it is not a valid client.
     */
    CompletionStage<Identity> authenticateClient(Uri realm, HttpRequest request) {
        List<String> headers = request.header("authorization");
        if (headers.size() != 1 || !headers.get(0).regionMatches(true, 0, "Basic ", 0, 6)) {
            return CompletableFuture.failedStage(OAuthException.invalidClient());
        }
        String credentials;
        try {
            byte[] decoded = Base64.getDecoder().decode(headers.get(0).substring(6).strip());
            credentials = new String(decoded, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedStage(OAuthException.invalidClient());
        }
        int colon = credentials.indexOf(':');
        if (colon < 1) {
            return CompletableFuture.failedStage(OAuthException.invalidClient());
        }
        return authenticate(
                realm,
                percentDecode(credentials.substring(0, colon)),
                percentDecode(credentials.substring(colon + 1)),
                request,
                AccountInfo::isClient,
                OAuthException.invalidClient());
    }

    /**
     * Decodes a credential (RFC 6749, section 2.3.1), or returns it unchanged if that fails. Many
     * clients do not encode credentials, and few secrets resemble encoded text.
     */
    private static String percentDecode(String text) {
        try {
            return PercentEncoding.decode(text);
        } catch (IllegalArgumentException notEncoded) {
            return text;
        }
    }

    /**
     * Authenticates a resource owner and returns its username. Fails with {@link OAuthException} if
     * it is not a valid resource owner.
     */
    CompletionStage<Identity> authenticateOwner(
            Uri realm, String name, String password, HttpRequest request) {
        return authenticate(
                realm,
                name,
                password,
                request,
                AccountInfo::isOwner,
                OAuthException.invalidGrant("invalid username or password"));
    }

    private CompletionStage<Identity> authenticate(
            Uri realm,
            String name,
            String password,
            HttpRequest request,
            Predicate<AccountInfo> condition,
            OAuthException rejection) {
        Dict hello = Dict.of("authid", name).with("authmethods", List.of("password"));
        return sessions.join(
                        realm, hello, password, request.connection(), request.exchange().loop())
                .thenApply(PasswordAuthenticator::identityOf)
                .exceptionally(
                        failure -> {
                            throw toOAuthException(failure, rejection);
                        })
                .thenApply(
                        identity -> {
                            if (tokens.accountInfo(realm, identity).filter(condition).isEmpty()) {
                                throw rejection;
                            }
                            return identity;
                        });
    }

    private static Identity identityOf(LocalSession session) {
        try (session) {
            return session.identity();
        }
    }

    private static OAuthException toOAuthException(Throwable failure, OAuthException rejection) {
        Throwable cause = WampException.unwrap(failure);
        return cause instanceof WampException error && error.error().equals(WampError.UNAVAILABLE)
                ? OAuthException.unavailable()
                : rejection;
    }
}
