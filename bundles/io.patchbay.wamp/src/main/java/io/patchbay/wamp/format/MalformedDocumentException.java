package io.patchbay.wamp.format;

/** Thrown when input is malformed or exceeds a limit of its format. Has no stack trace. */
public sealed class MalformedDocumentException extends RuntimeException
        permits DecodeLimitException {
    private static final long serialVersionUID = 1;

    /**
     * @param position the index of the error in the array given to the reader
     */
    public MalformedDocumentException(String message, int position) {
        super(message + " at byte " + position, null, false, false);
    }

    MalformedDocumentException(String message) {
        super(message, null, false, false);
    }
}
