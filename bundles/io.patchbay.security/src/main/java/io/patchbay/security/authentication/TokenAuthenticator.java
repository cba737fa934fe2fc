package io.patchbay.security.authentication;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Uri;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Authenticates the clients of one realm by token. */
record TokenAuthenticator(TokenResolver resolver, Uri realm) {
    /**
     * Returns the identity of the token's subject if the token is valid and its authid passes the
     * filter.
     */
    CompletionStage<Optional<Identity>> authenticate(
            TokenKind kind, String token, String method, Predicate<String> authidFilter) {
        try {
            return CompletableFuture.completedStage(
                    resolver.resolve(realm, kind, token)
                            .filter(subject -> authidFilter.test(subject.authid()))
                            .map(subject -> subject.identity(method)));
        } catch (WampException unavailable) {
            return CompletableFuture.failedStage(unavailable);
        }
    }
}
