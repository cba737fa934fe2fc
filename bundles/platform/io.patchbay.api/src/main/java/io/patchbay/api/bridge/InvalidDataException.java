package io.patchbay.api.bridge;

/**
 * Thrown by a {@link Converter} for data that does not conform to its format or schema, so that a
 * retry would fail again. Has no stack trace.
 */
public final class InvalidDataException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message becomes the cause of the dead letter. */
    public InvalidDataException(String message) {
        super(message, null, false, false);
    }

    /**
     * Returns an exception whose message is prefixed with a field name or list index. Calling this
     * at each level of a value yields a message such as {@code /items/2/price: expected a number}.
     */
    public InvalidDataException within(Object field) {
        String message = String.valueOf(getMessage());
        return new InvalidDataException(
                "/" + field + (message.startsWith("/") ? "" : ": ") + message);
    }
}
