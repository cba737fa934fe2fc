package io.patchbay.transport.http;

/**
 * An open HTTP request through which a client receives messages. All methods are called on the
 * connection's event loop.
 */
public interface ReceiveRequest {
    /**
     * Sends as many pending messages as possible.
     *
     * @return whether the request stays open; if not, the client must issue a new one
     */
    boolean send(SequencedMessageQueue outbox);

    /**
     * Called each time {@link DeliveryStrategy#idleTimeout} elapses.
     *
     * @return whether the request stays open
     */
    boolean onIdle();

    /** Called when a newer receive request replaces this one. */
    void onReplaced();

    /** Called when the WAMP connection has closed. */
    void onClosed();

    /**
     * Called if the client disconnects before the response is complete.
     *
     * @return false if the client missed messages that cannot be replayed
     */
    boolean onAborted(SequencedMessageQueue outbox);
}
