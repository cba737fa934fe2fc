package io.patchbay.jwt;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Signals that an issuer is unreachable or returned an invalid response. */
public final class IssuerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isOutage;

    /** Creates an exception for an invalid response. */
    public IssuerException(String message) {
        this(message, false);
    }

    IssuerException(String message, boolean isOutage) {
        super(message, null, false, false);
        this.isOutage = isOutage;
    }

    /** Returns whether the issuer did not answer, or answered that it is unavailable. */
    public boolean isOutage() {
        return isOutage;
    }

    /** Waits for a stage, and throws any failure as an {@code IssuerException}. */
    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IssuerException failure
                    ? failure
                    : new IssuerException(String.valueOf(e.getCause()));
        }
    }
}
