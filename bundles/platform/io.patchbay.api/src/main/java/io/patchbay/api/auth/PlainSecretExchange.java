package io.patchbay.api.auth;

import io.patchbay.wamp.Dict;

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

    @Override
    public CompletionStage<AuthOutcome> start() {
        return CompletableFuture.completedStage(new AuthOutcome.Challenge(Dict.EMPTY));
    }

    @Override
    public CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
        return verifier.apply(signature);
    }
}
