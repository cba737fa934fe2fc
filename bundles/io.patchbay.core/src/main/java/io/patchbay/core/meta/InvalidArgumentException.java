package io.patchbay.core.meta;

import io.patchbay.wamp.Uri;
import io.patchbay.wamp.ValueFormatter;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

/** Signals an invalid argument of a meta call, which results in an ERROR. Has no stack trace. */
final class InvalidArgumentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Uri error;

    InvalidArgumentException(String argument, @Nullable Object value, String expected) {
        this(WampError.INVALID_ARGUMENT, argument, value, expected);
    }

    InvalidArgumentException(Uri error, String argument, @Nullable Object value, String expected) {
        super(
                "argument '"
                        + argument
                        + "' is "
                        + ValueFormatter.format(value, 40)
                        + ", expected "
                        + expected,
                null,
                false,
                false);
        this.error = error;
    }

    Uri error() {
        return error;
    }
}
