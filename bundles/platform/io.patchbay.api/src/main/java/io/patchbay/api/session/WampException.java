package io.patchbay.api.session;

import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueKind;
import io.patchbay.wamp.format.ValueReader;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** An exception that represents a WAMP ERROR, with its error URI and payload. */
public final class WampException extends RuntimeException {
    /** The URI of the ERROR or ABORT with which a realm's quota refuses a client. */
    public static final Uri QUOTA_EXCEEDED = Uri.of("bondy.error.quota_exceeded");

    /** The URI of the ERROR for a message whose interceptor threw or left an invalid payload. */
    public static final Uri INTERCEPTOR_FAILED = Uri.of("bondy.error.interceptor_failed");

    /** The URI of the ERROR that replaces an invalid result or error of a callee. */
    public static final Uri INVALID_RESULT = Uri.of("bondy.error.invalid_result");

    private static final int MAX_TEXT_PAYLOAD_BYTES = 64 << 10;
    private static final long serialVersionUID = 1;

    private final transient Uri error;
    private final transient Payload payload;

    /** Creates an error with which a handler can fail its stage. */
    public WampException(Uri error, Payload payload) {
        super(error.toString());
        this.error = error;
        this.payload = payload;
    }

    /** Returns the error for a message that cannot be decoded within its budget. */
    public static WampException of(DecodeLimitException cause) {
        return new WampException(
                cause.isTemporary() ? WampError.UNAVAILABLE : WampError.PAYLOAD_SIZE_EXCEEDED,
                Payload.of(String.valueOf(cause.getMessage())));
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

    /**
     * Returns the first argument if it is a string, which by convention explains the error. Returns
     * an empty string otherwise, and for an encoded payload of more than 64 KiB.
     */
    public String text() {
        Format format = payload.format();
        if (format == null) {
            List<Object> args = payload.values().args();
            return !args.isEmpty() && args.getFirst() instanceof String text ? text : "";
        }
        if (payload.length() > MAX_TEXT_PAYLOAD_BYTES) {
            return "";
        }
        ValueReader reader = format.newReader();
        reader.resetToTail(payload.bytes(), payload.offset(), payload.length(), payload.count());
        reader.hasNext();
        reader.beginList();
        return reader.hasNext() && reader.peek() == ValueKind.STRING ? reader.readString() : "";
    }
}
