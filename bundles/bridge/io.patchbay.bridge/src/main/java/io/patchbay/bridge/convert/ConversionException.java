package io.patchbay.bridge.convert;

/**
 * Thrown when an event or record cannot be converted. The message is intended for operators. Has no
 * stack trace.
 */
public final class ConversionException extends Exception {
    private static final long serialVersionUID = 1;

    public ConversionException(String message) {
        super(message, null, false, false);
    }
}
