package io.patchbay.spi.token;

import io.patchbay.api.session.Authentication;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The ticket or OAuth 2 grant of a session. Immutable.
 *
 * @param predecessors those that the session presented before it was renewed, each with the time
 *     until which its revocation ends the session, in seconds since the epoch
 */
public record PresentedToken(
        TokenRecord current, boolean isExpiryEnforced, Map<TokenRecord, Long> predecessors)
        implements Authentication.Token {
    public PresentedToken {
        predecessors = Map.copyOf(predecessors);
    }

    /** Creates the token of a login. */
    public PresentedToken(TokenRecord current, boolean isExpiryEnforced) {
        this(current, isExpiryEnforced, Map.of());
    }

    /**
     * Returns the token of a session, or {@code null} if the realm has not issued its credential.
     */
    public static @Nullable PresentedToken of(Authentication verified) {
        return (PresentedToken) verified.token();
    }
}
