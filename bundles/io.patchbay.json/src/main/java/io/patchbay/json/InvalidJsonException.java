package io.patchbay.json;

/** Thrown when a document is not valid JSON. The message gives the location and the cause. */
public final class InvalidJsonException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidJsonException(String message) {
        super(message);
    }
}
