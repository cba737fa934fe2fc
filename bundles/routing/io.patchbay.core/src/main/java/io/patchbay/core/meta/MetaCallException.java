package io.patchbay.core.meta;

import io.patchbay.wamp.Uri;
import io.patchbay.wamp.ValueFormatter;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

/** Ends a call of a meta procedure with an ERROR. Has no stack trace. */
final class MetaCallException extends RuntimeException {
    private static final long serialVersionUID = 1;

    final transient Uri error;

    MetaCallException(Uri error, String text) {
        super(text, null, false, false);
        this.error = error;
    }

    static MetaCallException invalidArgument(String name, @Nullable Object value, String expected) {
        return invalidArgument(WampError.INVALID_ARGUMENT, name, value, expected);
    }

    static MetaCallException invalidArgument(
            Uri error, String name, @Nullable Object value, String expected) {
        String actual = ValueFormatter.format(value, 40);
        return new MetaCallException(
                error, "argument '" + name + "' is " + actual + ", expected " + expected);
    }
}
