package io.patchbay.api.session;

import io.patchbay.wamp.Message;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * The client of a {@link MessageSession}, which a bundle brings. Called on the session's loop;
 * nothing blocks.
 */
@ConsumerType
public interface MessageClient {
    /**
     * The router sends a message. Its payload borrows memory that is used again. What the client
     * answers at once to an INVOCATION comes too early: that is for a task of its own.
     */
    void receive(Message.ToClient message);

    /** The bytes that the client was sent and has not got rid of: with many of them it is slow. */
    long pendingBytes();

    /**
     * Returns a progress counter; see {@link io.patchbay.api.transport.Connection#writtenBytes}.
     */
    default long writtenBytes() {
        return 0;
    }

    /** The client must send nothing for a while, as far as it can help it, or may send again. */
    void setReading(boolean on);

    /** The session has ended, other than by {@link MessageSession#close}; the last call. */
    void ended(String why);
}
