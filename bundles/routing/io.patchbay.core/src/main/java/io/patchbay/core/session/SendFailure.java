package io.patchbay.core.session;

import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

/** The error for a message that a session could not be sent. */
public record SendFailure(Uri error, String text) {
    /**
     * Describes the send that has just failed.
     *
     * @param tooLarge the text if the message exceeds a fixed limit
     */
    public static SendFailure of(RouterSession receiver, String tooLarge) {
        return receiver.output().lackedMemory()
                ? new SendFailure(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED)
                : new SendFailure(WampError.PAYLOAD_SIZE_EXCEEDED, tooLarge);
    }
}
