package io.patchbay.spi.session;

import io.patchbay.wamp.Message;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the messages of a {@link RawSession}. Methods are called on the session's event loop and
 * must not block.
 */
@ConsumerType
public interface RawSessionHandler {
    /**
     * Handles a message from the router. Its payload borrows a buffer that is reused afterwards. Do
     * not respond to an INVOCATION from within this method; schedule a separate task instead.
     */
    void receive(Message.ToClient message);

    /**
     * Returns the number of received bytes that the handler still buffers. The router uses it to
     * detect a slow consumer.
     */
    long pendingBytes();

    /**
     * Returns the number of bytes written so far, which tells a slow reader from a stalled one; see
     * {@link io.patchbay.api.transport.Connection#writtenBytes}.
     */
    default long writtenBytes() {
        return 0;
    }

    /**
     * Applies or releases back-pressure. While reading is disabled, the client should avoid sending
     * messages.
     */
    void setReading(boolean enabled);

    /** Called when the session ends other than by {@link RawSession#close}. No calls follow. */
    void ended(String reason);
}
