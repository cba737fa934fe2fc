package io.patchbay.gateway.rest.spec;

import io.patchbay.expression.InvalidExpressionException;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an API specification is invalid. The message gives the location, the actual value and
 * the expected value.
 */
public final class InvalidSpecException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int MAX_VALUE_LENGTH = 120;

    private final String pointer;

    /**
     * @param pointer the location, as a JSON Pointer (RFC 6901)
     * @param value the actual value, or {@code null} if it is missing
     * @param expected a description of the expected value
     */
    public InvalidSpecException(String pointer, @Nullable Object value, String expected) {
        super(
                pointer
                        + (value == null ? " is missing" : " is " + formatValue(value))
                        + ", expected "
                        + expected);
        this.pointer = pointer;
    }

    InvalidSpecException(InvalidExpressionException cause) {
        super(String.valueOf(cause.getMessage()));
        this.pointer = cause.pointer();
    }

    private static String formatValue(Object value) {
        String text = value instanceof String string ? "'" + string + "'" : String.valueOf(value);
        return text.length() > MAX_VALUE_LENGTH ? text.substring(0, MAX_VALUE_LENGTH) + "…" : text;
    }

    public String pointer() {
        return pointer;
    }
}
