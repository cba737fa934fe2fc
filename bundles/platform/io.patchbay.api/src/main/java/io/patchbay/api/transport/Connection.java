package io.patchbay.api.transport;

import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A message-oriented connection provided by a transport. Unless noted otherwise, methods must be
 * called on its {@link #loop}. No method blocks.
 */
@ConsumerType
public interface Connection {
    /** The maximum size of an inbound message until {@link #markAuthenticated} is called. */
    int MAX_PRE_AUTH_MESSAGE_BYTES = 128 << 10;

    /** Returns the event loop to which this connection is confined. Thread-safe. */
    EventLoopExecutor loop();

    /** Returns the connection's metadata. Thread-safe. */
    ConnectionInfo info();

    /** Returns the size in bytes of the largest message that the peer accepts. Thread-safe. */
    int maxMessageBytes();

    /**
     * Returns whether messages arrive in the order in which the peer sent them. If not, request IDs
     * need not be sequential. Thread-safe.
     */
    default boolean isOrdered() {
        return true;
    }

    /**
     * Sends one message that consists of {@code head} followed by a range of {@code tail}. Both are
     * copied. Messages sent in one event-loop iteration are flushed together at its end. Messages
     * sent after {@link #close} are dropped.
     */
    void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength);

    /**
     * Returns the number of outbound bytes not yet handed to the operating system. Other threads
     * sample this for operators; they may get a stale value, but no exception.
     */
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
     * Marks the peer as authenticated and lifts the {@link #MAX_PRE_AUTH_MESSAGE_BYTES} limit,
     * which prevents unauthenticated peers from exhausting memory with large incomplete messages.
     */
    default void markAuthenticated() {}

    /**
     * Names the session whose realm is charged for the transport's input buffers from the next
     * {@link #markAuthenticated} on. The router charges {@link #pendingBytes} and {@link
     * #overheadBytes}.
     */
    default void chargeTo(Uri realm, long session) {}

    /** Returns the estimated memory that the connection holds for TLS, compression and the like. */
    default long overheadBytes() {
        return 0;
    }

    /**
     * Reverts {@link #markAuthenticated}: the session has ended and the peer has to authenticate
     * again.
     */
    default void markUnauthenticated() {}

    /**
     * Charges data derived from the peer's messages to the memory budget for unauthenticated peers,
     * until {@link #markAuthenticated} is called or the connection closes. Does nothing while the
     * peer is authenticated.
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
    void setReading(boolean enabled);

    /** Closes the connection once pending output is flushed, or when the peer stops reading. */
    void close(CloseReason reason);

    /**
     * Like {@link #close(CloseReason)}, with a description for the peer. A transport truncates or
     * omits the description if its protocol has no room for it.
     */
    default void close(CloseReason reason, String description) {
        close(reason);
    }

    /**
     * Returns why the transport or the peer has closed the connection, as text for operators, or an
     * empty string if that is unknown.
     */
    default String closeCause() {
        return "";
    }

    /** Closes the connection and discards pending output, to free its memory. */
    default void abort() {
        close(CloseReason.TOO_SLOW);
    }
}
