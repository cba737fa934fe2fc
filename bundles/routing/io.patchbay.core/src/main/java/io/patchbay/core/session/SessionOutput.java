package io.patchbay.core.session;

import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The outbound side of a session: a connection or an in-process client. Confined to the session's
 * event loop.
 */
public interface SessionOutput {
    /**
     * Sends a message.
     *
     * @return {@code false} if the message exceeds the peer's size limit, or there is no memory to
     *     encode it
     */
    boolean send(ToClient message);

    /** Returns the format of a connection, or {@code null} for any other output. */
    default @Nullable Format format() {
        return null;
    }

    /** Returns whether the send that has just failed lacked memory, so that a retry may succeed. */
    default boolean lackedMemory() {
        return false;
    }

    /**
     * Sends an event. Connections override this to use the encoding shared by all its subscribers.
     */
    default boolean send(EncodedEvent event) {
        return send(event.event());
    }

    /** Returns the size of a copy of the event in this output, or 0 if it is unknown. */
    default int encodedLength(EncodedEvent event) {
        return 0;
    }

    /** Returns the encoding to send by reference, or null if this output copies the event. */
    default @Nullable SharedEncoding share(EncodedEvent event) {
        return null;
    }

    /**
     * Sends an event for which {@link #share} returned an encoding, and releases it afterwards.
     *
     * @return {@code false} if the connection has failed
     */
    default boolean send(SharedMessage event) {
        throw new UnsupportedOperationException("this output shares no events");
    }

    /** Returns the part of {@link #pendingBytes} that belongs to shared events. */
    default long pendingSharedBytes() {
        return 0;
    }

    /** Returns the number of bytes queued for the peer. Other threads may read an estimate. */
    long pendingBytes();

    /** Returns a counter of the bytes written to the peer, to measure its progress. */
    default long writtenBytes() {
        return 0;
    }

    /** Returns whether the client's own node has requested back-pressure on its senders. */
    default boolean isThrottledRemotely() {
        return false;
    }

    /** Returns a stage until which the callee of a call with progressive results is paused. */
    default Optional<CompletionStage<?>> backPressure(long request) {
        return Optional.empty();
    }

    /**
     * Pauses reading until a matching {@link #resume}. Pauses are reference-counted and carry over
     * to later sessions on the same connection.
     */
    void pause();

    void resume();

    /** Closes the session. A network client gets GOODBYE unless the reason is temporary. */
    void shutDown(Uri reason, Dict details);

    /** Closes the session with GOODBYE, for any reason. */
    default void kill(Uri reason, Dict details) {
        shutDown(reason, details);
    }

    /** Closes the session immediately because handling a queued message threw an exception. */
    void failed(RuntimeException e);

    /** Closes the session immediately because the client is not reading fast enough. */
    void closeSlowConsumer();

    /** Closes the session and discards its queue, because the memory budget has shed it. */
    default void shed() {
        closeSlowConsumer();
    }

    /** Returns whether queued output can remain after the session has ended. */
    default boolean outlivesSession() {
        return false;
    }

    /** Returns the accounting of a queue that several sessions share, or null for an own queue. */
    default @Nullable SessionMemory sharedQueueMemory() {
        return null;
    }

    /**
     * Returns whether the transport preserves the order of the client's messages. The result never
     * changes.
     */
    default boolean isOrdered() {
        return true;
    }

    /** Returns whether the client is connected to another node. The result never changes. */
    default boolean isRemote() {
        return false;
    }

    /** Returns the node to which this output leads, or {@code null} for a client. Thread-safe. */
    default @Nullable String peerNode() {
        return null;
    }

    /** Reports that a subscriber did not get an event of this session. Thread-safe. */
    default void onEventLost() {}
}
