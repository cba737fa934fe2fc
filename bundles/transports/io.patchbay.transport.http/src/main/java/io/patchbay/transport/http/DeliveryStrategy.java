package io.patchbay.transport.http;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.spi.transport.Subprotocol;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The strategy by which an HTTP transport delivers messages to clients, such as long polling or
 * server-sent events. Implementations must be thread-safe.
 */
public interface DeliveryStrategy {
    /** Returns the settings that the transports share. */
    EndpointSettings endpoint();

    /** Returns the path prefix of all requests. */
    String path();

    /** Returns how long a connection stays open without a receive request. */
    Duration reconnectTimeout();

    /** Returns the transport name, such as {@code longpoll}. */
    String name();

    /** Returns the HTTP method of receive requests. */
    String receiveMethod();

    /** Returns the transport's suffix for subprotocol names; may be empty. */
    String subprotocolSuffix();

    /** Returns whether this mode can deliver messages of the subprotocol. */
    boolean supports(Subprotocol subprotocol);

    /**
     * Returns the interval after which {@link ReceiveRequest#onIdle} is called on an open receive
     * request.
     */
    Duration idleTimeout();

    /** Returns the HTTP status of successful send and close requests. */
    int successStatus();

    /**
     * Starts handling a receive request. Called on the connection's event loop, after the outbox
     * was rewound to the request's {@code Last-Event-ID}.
     */
    ReceiveRequest receive(ReceiveContext context);

    /**
     * A receive request and the state of its connection.
     *
     * @param outbox the pending messages and those retained for replay
     * @param loop the connection's event loop
     * @param onWritable to be run on that loop when the request can send more
     * @param response to be completed with the HTTP response
     */
    record ReceiveContext(
            Subprotocol subprotocol,
            SequencedMessageQueue outbox,
            Executor loop,
            Runnable onWritable,
            CompletableFuture<HttpResponse> response) {}

    /** Returns the most memory that sent messages occupy in the replay buffer. */
    default int replayBytes() {
        return 0;
    }
}
