package io.patchbay.security.authentication;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Uri;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Resolves tokens issued by realms to their subjects. Thread-safe and non-blocking. */
@FunctionalInterface
public interface TokenResolver {
    /**
     * Returns the token's subject, or empty if the token is not valid in the realm. The stage fails
     * with {@code wamp.error.unavailable} if this node cannot tell yet.
     */
    CompletionStage<Optional<TokenSubject>> resolve(Uri realm, TokenKind kind, String token);
}
