package io.patchbay.api.session;

import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** An exception that represents a WAMP ERROR, with its error URI and payload. */
public final class WampException extends RuntimeException {
    /** The URI of the ERROR or ABORT with which a realm's quota refuses a client. */
    public static final Uri QUOTA_EXCEEDED = Uri.of("bondy.error.quota_exceeded");

    /** The URI of the ERROR for a message whose interceptor threw or left an invalid payload. */
    public static final Uri INTERCEPTOR_FAILED = Uri.of("bondy.error.interceptor_failed");

    private static final long serialVersionUID = 1;

    private final transient Uri error;
    private final transient Payload payload;

    public WampException(Uri error, Payload payload) {
        super(error.toString());
        this.error = error;
        this.payload = payload;
    }

    /**
     * Strips any {@link CompletionException} and {@link ExecutionException} wrappers from a
     * failure. Returns {@code null} for {@code null}.
     */
    public static @Nullable Throwable unwrap(@Nullable Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    public Uri error() {
        return error;
    }

    public Payload payload() {
        return payload;
    }
}
