package io.patchbay.bridge;

import io.patchbay.api.session.WampException;

import java.io.IOException;
import java.util.Objects;

/** Formats exceptions for logs and status output. */
final class ErrorMessages {
    private ErrorMessages() {}

    /** Removes the wrapper exceptions added by completion stages. */
    static Throwable unwrap(Throwable failure) {
        return Objects.requireNonNull(WampException.unwrap(failure));
    }

    /** Returns a short description of the failure. */
    static String describe(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof WampException wampException) {
            return wampException.error() + " " + wampException.payload().args();
        }
        String name = cause.getClass().getSimpleName();
        String message = cause.getMessage();
        if (message == null) {
            return name;
        }
        return cause.getClass() == IOException.class ? message : name + ": " + message;
    }
}
