package io.patchbay.wamp.codec;

import io.patchbay.wamp.Message;

/**
 * Thrown for a well-formed message whose options or details are too large. A receiver may answer
 * the message with an error instead of ending the session, but must not route it.
 */
public final class AttributeLimitException extends ProtocolViolationException {
    /** The error text, which names the limits. */
    public static final String TEXT =
            "options or details are larger than "
                    + MessageCodec.MAX_DICT_BYTES
                    + " bytes, or than "
                    + MessageCodec.MAX_DECODED_DICT_BYTES
                    + " bytes once decoded";

    private static final long serialVersionUID = 1;

    private final transient Message refused;

    AttributeLimitException(Message refused) {
        super(TEXT);
        this.refused = refused;
    }

    /**
     * Returns the message without its payload, and without attributes other than {@code
     * acknowledge} and {@code progress}, which determine the response.
     */
    public Message refused() {
        return refused;
    }
}
