package io.patchbay.api.auth;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An exchange that sends an empty challenge, to which the client responds with a password or token
 * in clear text.
 *
 * @param verifier verifies the secret, under the contract of {@link AuthExchange#authenticate}
 */
public record PlainSecretExchange(Function<String, CompletionStage<AuthOutcome>> verifier)
        implements AuthExchange {

    /**
     * Returns an exchange that expects a token issued by the realm.
     *
     * @throws InvalidOptionException if HELLO has no {@code authid} and no dynamic authenticator
     *     supplies one
     */
    public static PlainSecretExchange forToken(AuthRequest request, TokenKind kind, String method) {
        if (!request.details().has("authid") && !request.principal().isDynamic()) {
            throw new InvalidOptionException("authid", null, "a username");
        }
        Principal principal = request.principal();
        return new PlainSecretExchange(
                token -> principal.verifyToken(kind, token, method).thenApply(AuthOutcome::of));
    }

    @Override
    public CompletionStage<AuthOutcome> start() {
        return CompletableFuture.completedStage(new AuthOutcome.Challenge(Dict.EMPTY));
    }

    @Override
    public CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
        return verifier.apply(signature);
    }
}
