package io.patchbay.api.auth;

import io.patchbay.wamp.Dict;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The challenge/response exchange that authenticates one client.
 *
 * <p>Methods are called on the client's event loop and must not block; their stages may complete on
 * any thread. A failed stage rejects the client and counts as a failed login. Instead, fail it with
 * {@link io.patchbay.api.session.WampException} to report that the router cannot serve the client
 * at present.
 */
@ConsumerType
public interface AuthExchange {
    /** Returns an exchange that yields the given outcome without a challenge. */
    static AuthExchange completed(AuthOutcome outcome) {
        return () -> CompletableFuture.completedStage(outcome);
    }

    /** Starts the exchange and returns the first challenge or the final outcome. */
    CompletionStage<AuthOutcome> start();

    /**
     * Handles the client's AUTHENTICATE message. Called once after each challenge and at no other
     * time. An exchange that yields a challenge must override this method.
     */
    default CompletionStage<AuthOutcome> authenticate(String signature, Dict extra) {
        throw new IllegalStateException("AUTHENTICATE received without a preceding CHALLENGE");
    }
}
