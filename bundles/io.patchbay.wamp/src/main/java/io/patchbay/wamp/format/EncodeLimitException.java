package io.patchbay.wamp.format;

/** Thrown when an encoded document would exceed the capacity of a {@link ByteSink}. */
public final class EncodeLimitException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    EncodeLimitException(int limitBytes) {
        super("the encoded document exceeds " + limitBytes + " bytes");
    }
}
