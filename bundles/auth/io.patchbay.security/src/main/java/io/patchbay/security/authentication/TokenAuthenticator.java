package io.patchbay.security.authentication;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Authenticates the client of one login attempt by token.
 *
 * @param reloadUser receives the authid of a valid token, and returns whether it is the user that
 *     the client named, even if that user could not log in when the attempt began
 */
record TokenAuthenticator(TokenResolver resolver, Uri realm, Predicate<String> reloadUser) {
    /**
     * Returns the identity of the token's subject if the token is valid and its authid passes the
     * filter.
     */
    CompletionStage<Optional<Identity>> authenticate(
            TokenKind kind, String token, String method, Predicate<String> authidFilter) {
        Predicate<String> isExpected = reloadUser.or(authidFilter);
        return resolver.resolve(realm, kind, token)
                .thenApply(
                        found ->
                                found.filter(subject -> isExpected.test(subject.authid()))
                                        .map(subject -> subject.identity(method)));
    }
}
