package io.patchbay.wamp.format;

/** Thrown when the objects decoded from a document would exceed their {@link DecodeBudget}. */
public final class DecodeLimitException extends MalformedDocumentException {
    private static final long serialVersionUID = 1;

    private final boolean isTemporary;

    private DecodeLimitException(String message, boolean isTemporary) {
        super(message);
        this.isTemporary = isTemporary;
    }

    /** Creates the exception for a document that exceeds a fixed limit in bytes. */
    public static DecodeLimitException tooLarge(long limit) {
        return new DecodeLimitException(
                "the decoded values need too much memory: the limit is " + limit + " bytes", false);
    }

    static DecodeLimitException refused(long bytes) {
        return new DecodeLimitException(
                "memory limit reached: the budget has no room for "
                        + bytes
                        + " bytes of decoded values",
                true);
    }

    /** Returns whether the account had no room, so that the same document may succeed later. */
    public boolean isTemporary() {
        return isTemporary;
    }
}
