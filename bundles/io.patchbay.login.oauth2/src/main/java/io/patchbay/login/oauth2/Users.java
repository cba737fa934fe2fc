package io.patchbay.login.oauth2;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.auth.AccessTokens.Party;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.Percent;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampFailure;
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
 * Finds out who users are by their passwords, as the realm does it for everybody: they may come
 * from where its sources say, and have to wait who fail often. Any thread.
 */
record Users(LocalSessions sessions, AccessTokens tokens) {

    /** The client that a request comes from; fails with {@link OAuthError} if it is none. */
    CompletionStage<Identity> client(Uri realm, HttpRequest request) {
        List<String> headers = request.header("authorization");
        if (headers.size() != 1 || !headers.get(0).regionMatches(true, 0, "Basic ", 0, 6)) {
            return CompletableFuture.failedStage(OAuthError.invalidClient());
        }
        String pair;
        try {
            byte[] decoded = Base64.getDecoder().decode(headers.get(0).substring(6).strip());
            pair = new String(decoded, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedStage(OAuthError.invalidClient());
        }
        int colon = pair.indexOf(':');
        if (colon < 1) {
            return CompletableFuture.failedStage(OAuthError.invalidClient());
        }
        return user(
                realm,
                decoded(pair.substring(0, colon)),
                decoded(pair.substring(colon + 1)),
                request,
                Party::isClient,
                OAuthError.invalidClient());
    }

    /** RFC 6749, section 2.3.1; many clients do not encode, and few secrets look as if they had. */
    private static String decoded(String text) {
        try {
            return Percent.decode(text);
        } catch (IllegalArgumentException plain) {
            return text;
        }
    }

    /** The user for whom a client may have tokens; fails with {@link OAuthError} if it is none. */
    CompletionStage<Identity> owner(Uri realm, String name, String password, HttpRequest request) {
        return user(
                realm,
                name,
                password,
                request,
                Party::isOwner,
                OAuthError.invalidGrant("there is no such user, or it has another password"));
    }

    private CompletionStage<Identity> user(
            Uri realm,
            String name,
            String password,
            HttpRequest request,
            Predicate<Party> condition,
            OAuthError otherwise) {
        Dict hello = Dict.of("authid", name).with("authmethods", List.of("password"));
        return sessions.join(
                        realm, hello, password, request.connection(), request.exchange().loop())
                .thenApply(Users::identityOf)
                .exceptionally(
                        failure -> {
                            throw why(failure, otherwise);
                        })
                .thenApply(
                        identity -> {
                            if (tokens.party(realm, identity).filter(condition).isEmpty()) {
                                throw otherwise;
                            }
                            return identity;
                        });
    }

    private static Identity identityOf(LocalSession session) {
        try (session) {
            return session.identity();
        }
    }

    private static OAuthError why(Throwable failure, OAuthError otherwise) {
        Throwable cause = WampFailure.cause(failure);
        return cause instanceof WampFailure refused && refused.error().equals(WampError.UNAVAILABLE)
                ? OAuthError.unavailable()
                : otherwise;
    }
}
