package io.patchbay.bridge.support;

import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.MalformedDocumentException;

import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** Formats exceptions for logs and status output. */
public final class ErrorMessages {
    private static final int MAX_PAYLOAD_BYTES = 4096;
    private static final int MAX_SHORT_LENGTH = 500;

    private ErrorMessages() {}

    /** Removes the wrapper exceptions added by completion stages. */
    public static Throwable unwrap(Throwable failure) {
        return Objects.requireNonNull(WampException.unwrap(failure));
    }

    /** Truncates a text that is kept in memory for each failed record. */
    public static String shorten(String text) {
        return text.length() <= MAX_SHORT_LENGTH
                ? text
                : text.substring(0, MAX_SHORT_LENGTH) + "...";
    }

    /** Returns a short description of the failure. */
    public static String describe(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof WampException wampException) {
            return wampException.error() + " " + arguments(wampException.payload());
        }
        String name = cause.getClass().getSimpleName();
        String message = cause.getMessage();
        if (message == null) {
            return name;
        }
        return cause.getClass() == IOException.class
                        || cause.getClass() == MalformedDocumentException.class
                        || cause instanceof OutboundException
                        || cause instanceof ConnectorException
                ? message
                : name + ": " + message;
    }

    private static List<Object> arguments(Payload payload) {
        try (var memory = ConversionMemory.outbound()) {
            return payload.length() > MAX_PAYLOAD_BYTES
                    ? List.of()
                    : payload.decode(memory.newBudget()).args();
        } catch (DecodeLimitException e) {
            return List.of();
        }
    }
}
