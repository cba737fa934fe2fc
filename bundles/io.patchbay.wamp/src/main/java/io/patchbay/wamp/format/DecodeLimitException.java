package io.patchbay.wamp.format;

/** Thrown when the objects decoded from a document would exceed their {@link DecodeBudget}. */
public final class DecodeLimitException extends MalformedDocumentException {
    private static final long serialVersionUID = 1;

    DecodeLimitException(long bytes) {
        super("the decoded document needs too much memory (at least " + bytes + " bytes)");
    }
}
