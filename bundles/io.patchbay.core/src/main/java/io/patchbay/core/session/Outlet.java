package io.patchbay.core.session;

import io.patchbay.core.broker.Outgoing;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Uri;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Where a session's messages go: over a connection, or to a client in this process. Loop only. */
public interface Outlet {
    /**
     * Sends a message, unless it is larger than the peer accepts.
     *
     * @return whether it was sent
     */
    boolean send(ToClient message);

    /** Sends an event that goes to many, which was or will be encoded once for all of them. */
    boolean send(Outgoing event);

    /** Bytes that wait for the peer. */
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
     * Stops reading from the peer until as many {@link #resume} followed, also where another
     * session has come to the same connection in the meantime.
     */
    void pause();

    void resume();

    /** The router ends the session with GOODBYE, for that reason and with these details. */
    void shutDown(Uri reason, Dict details);

    /** A message that had to wait could not be handled: the session ends at once. */
    void failed(RuntimeException e);

    /** The client does not read: the session ends at once. */
    void tooSlow();

    /** Whether the client's messages come in the order in which it has sent them. Constant. */
    default boolean isOrdered() {
        return true;
    }

    /** Whether the client is one of another node. Constant. */
    default boolean isElsewhere() {
        return false;
    }
}
