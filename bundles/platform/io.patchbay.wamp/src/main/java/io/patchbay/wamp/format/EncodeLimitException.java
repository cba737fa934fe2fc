package io.patchbay.wamp.format;

/**
 * Thrown when an encoded document would exceed the capacity of a {@link ByteSink} or its {@link
 * EncodeBudget}, or be nested deeper than {@link ValueReader#MAX_DEPTH}.
 */
public final class EncodeLimitException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    EncodeLimitException(int limitBytes) {
        this("the encoded document exceeds " + limitBytes + " bytes");
    }

    EncodeLimitException(String message) {
        super(message);
    }

    /** Rejects a list or map that is enclosed by {@link ValueReader#MAX_DEPTH} others. */
    public static void checkDepth(int depth) {
        if (depth >= ValueReader.MAX_DEPTH) {
            throw new EncodeLimitException("nested deeper than " + ValueReader.MAX_DEPTH);
        }
    }
}
