package io.patchbay.launcher;

import java.nio.file.Path;

/** Signals that the router cannot start. The message is intended for operators. */
final class StartupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StartupException(String message) {
        super(message);
    }

    StartupException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates the exception for an invalid value in a file. */
    static StartupException invalid(Path file, String key, Object value, String expectation) {
        return new StartupException(
                "%s: %s = %s: expected %s".formatted(file, key, value, expectation));
    }
}
