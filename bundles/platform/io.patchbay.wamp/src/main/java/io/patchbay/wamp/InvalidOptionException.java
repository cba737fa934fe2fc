package io.patchbay.wamp;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an option is missing or has an invalid value. For a WAMP request, the router responds
 * with ERROR. Has no stack trace.
 */
public final class InvalidOptionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * @param option the dotted path of the option
     * @param value the actual value, or {@code null} if the option is missing
     * @param expected a noun phrase that describes the valid values, such as {@code "a string"}
     */
    public InvalidOptionException(String option, @Nullable Object value, String expected) {
        this("option '" + option + "' is " + describe(value) + ", expected " + expected);
    }

    private InvalidOptionException(String message) {
        super(message, null, false, false);
    }

    /**
     * Creates an exception for an explicit {@code null} where that is not equivalent to omitting
     * the option.
     */
    public static InvalidOptionException forNullValue(String option, String expected) {
        return new InvalidOptionException("option '" + option + "' is null, expected " + expected);
    }

    private static String describe(@Nullable Object value) {
        return value == null ? "missing" : ValueFormatter.format(value, 80);
    }
}
