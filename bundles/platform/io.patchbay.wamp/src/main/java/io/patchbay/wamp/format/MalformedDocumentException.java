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

    /** Creates the exception for a document that ends within a value. */
    public static MalformedDocumentException truncated(int position) {
        return new MalformedDocumentException("unexpected end of input", position);
    }

    /** Rejects a list or map that is enclosed by {@link ValueReader#MAX_DEPTH} others. */
    public static void checkDepth(int depth, int position) {
        if (depth >= ValueReader.MAX_DEPTH) {
            throw new MalformedDocumentException("nested too deeply", position);
        }
    }
}
