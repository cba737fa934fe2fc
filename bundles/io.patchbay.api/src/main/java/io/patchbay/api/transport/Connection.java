package io.patchbay.api.transport;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A connection to a peer that carries whole messages, made by a transport. Unless said otherwise
 * its methods are called on its {@link #loop} only, and none blocks.
 */
@ConsumerType
public interface Connection {
    /** How long a message may be of a peer that is not {@link #trust trusted} yet. */
    int GREETING_BYTES = 128 << 10;

    /** The loop on which this connection lives. Any thread. */
    Loop loop();

    /** Any thread. */
    ConnectionInfo info();

    /** The size in bytes of the largest message that the peer accepts. Any thread. */
    int maxMessageBytes();

    /**
     * Whether messages come in the order in which the peer has sent them. Where they may not, their
     * request ids need not be sequential. Any thread.
     */
    default boolean isOrdered() {
        return true;
    }

    /**
     * Sends one message: {@code head} followed by a part of {@code tail}. Both are copied. What is
     * sent in one turn of the loop leaves in one write at its end. After {@link #close} messages
     * are dropped.
     */
    void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength);

    /** The bytes that were sent but that the operating system has not taken yet. */
    long pendingBytes();

    /**
     * Returns a counter of the bytes written to the peer, including parts of messages and possibly
     * framing overhead. The router compares samples to tell a slow reader from a stalled one. With
     * the default, only a decrease of {@link #pendingBytes} counts as progress.
     */
    default long writtenBytes() {
        return 0;
    }

    /**
     * The peer has shown who it is. Before that, no message is accepted that is longer than {@link
     * #GREETING_BYTES}: whoever connects could fill the memory with the beginnings of long ones.
     */
    default void trust() {}

    /** Reverts {@link #trust}: the session has ended and the peer has to authenticate again. */
    default void distrust() {}

    /**
     * Charges data derived from the peer's messages to the memory budget for unauthenticated peers,
     * until the connection is trusted or closed. Does nothing on a trusted connection.
     *
     * @return false if the transport is closing the connection for lack of memory; the caller must
     *     drop the data
     */
    default boolean reserveMemory(long bytes) {
        return true;
    }

    /**
     * Keeps the reserved memory charged while asynchronous work references it, even if the
     * connection closes.
     *
     * @return the task to run exactly once, on any thread, when the work has ended
     */
    default Runnable retainMemory() {
        return () -> {};
    }

    /** Stops or resumes reading from the peer. */
    void setReading(boolean on);

    /** Ends the connection once what was sent has left, or when the peer stops reading it. */
    void close(CloseReason reason);
}
