package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.spi.token.AccessTokens.AccountInfo;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Authenticates OAuth 2 clients and resource owners by password. It joins the realm to do so, so
 * the realm's sources and login throttling apply. Thread-safe.
 */
record PasswordAuthenticator(LocalSessions sessions, AccessTokens tokens) {

    /**
     * Authenticates a client and returns its identity. Fails with {@link OAuthException} if it is
     * not a valid client.
     */
    CompletionStage<Identity> authenticateClient(
            Uri realm, String id, String secret, HttpRequest request) {
        return authenticate(
                realm,
                id,
                secret,
                request,
                AccountInfo::isClient,
                TokenAccount.CLIENTS_GROUP,
                OAuthException.invalidClient());
    }

    /**
     * Authenticates a resource owner and returns its identity. Fails with {@link OAuthException} if
     * it is not a valid resource owner.
     */
    CompletionStage<Identity> authenticateOwner(
            Uri realm, String name, String password, HttpRequest request) {
        OAuthException rejection = OAuthException.invalidGrant("invalid username or password");
        return authenticate(
                realm,
                name,
                password,
                request,
                AccountInfo::isOwner,
                TokenAccount.OWNERS_GROUP,
                rejection);
    }

    /** Makes the check of a login for a client that has no password. */
    void requireServing(Uri realm) {
        if (!sessions.isServing(realm)) {
            throw OAuthException.unavailable();
        }
    }

    private CompletionStage<Identity> authenticate(
            Uri realm,
            String name,
            String password,
            HttpRequest request,
            Predicate<AccountInfo> isMember,
            String group,
            OAuthException rejection) {
        Dict hello = Dict.of("authid", name).with("authmethods", List.of("password"));
        return sessions.join(
                        realm, hello, password, request.connection(), request.exchange().loop())
                .thenApply(PasswordAuthenticator::identityOf)
                .handle(
                        (identity, failure) -> {
                            if (failure != null) {
                                throw toOAuthException(failure, rejection);
                            }
                            if (tokens.accountInfo(realm, identity).filter(isMember).isEmpty()) {
                                String reason =
                                        "user '%s' does not have the group %s"
                                                .formatted(identity.authid(), group);
                                sessions.reportFailedLogin(
                                        realm, "password", request.connection(), reason);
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
        if (WampException.unwrap(failure) instanceof WampException refusal
                && refusal.error().equals(ManagementError.TOO_MANY_REQUESTS)) {
            return OAuthException.throttled(refusal.text());
        }
        boolean isRejected =
                WampException.unwrap(failure) instanceof WampException abort
                        && !abort.error().equals(WampError.UNAVAILABLE)
                        && !abort.error().equals(WampException.QUOTA_EXCEEDED);
        return isRejected ? rejection : OAuthException.unavailable();
    }
}
