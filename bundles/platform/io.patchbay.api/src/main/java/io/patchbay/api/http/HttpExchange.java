package io.patchbay.api.http;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** An HTTP request/response exchange in progress. Thread-safe. */
@ProviderType
public interface HttpExchange {
    /**
     * The exchange of a request without a connection. Its body is empty, and it is never aborted.
     */
    HttpExchange NONE =
            new HttpExchange() {
                @Override
                public Flow.Publisher<ByteBuffer> body() {
                    var empty = new BodyWriter(0);
                    empty.end();
                    return empty;
                }

                @Override
                public void onAbort(Runnable task) {
                    // Never aborted.
                }

                @Override
                public boolean reserveMemory(long bytes) {
                    return true;
                }
            };

    /**
     * Returns the body of a {@linkplain RequestHandling#streamed streamed} request, or an empty
     * stream for any other request.
     *
     * <p>The stream supports one subscriber, which is called on an event loop and must not block.
     * Data is read from the client only on demand. The stream fails if the client disconnects,
     * times out or exceeds the body limit.
     */
    Flow.Publisher<ByteBuffer> body();

    /**
     * Reads the whole body of a {@link RequestHandling#streamed} request, so that a handler can
     * authenticate first. May be called once, instead of {@link #body}. The limits and the timeout
     * for whole bodies apply.
     *
     * @return the body, which is empty for any other request; fails if the client disconnects or
     *     the listener rejects the request
     */
    default CompletionStage<byte[]> readBody() {
        return CompletableFuture.completedStage(new byte[0]);
    }

    /**
     * Reports that the client has authenticated. From now on, the request and its connection are
     * charged to the memory budget of the realm instead of that for unauthenticated peers.
     */
    default void markAuthenticated(Uri realm) {}

    /**
     * Charges memory to the request until it ends.
     *
     * @return false if the handler must drop the data and complete; the listener then replaces its
     *     response with 413 or 503
     */
    boolean reserveMemory(long bytes);

    /**
     * Opens a budget for decoded values, with the default limit. It draws on the memory of the
     * request until it is closed or the request ends. Answer a temporary refusal with 503.
     */
    default DecodeBudget openDecodeBudget() {
        return new DecodeBudget(DecodeBudget.DEFAULT_LIMIT_BYTES, this::reserveMemory);
    }

    /**
     * Returns whether this is a {@code HEAD} request. Handlers see its method as {@code GET}, and
     * the response body is discarded.
     */
    default boolean isHead() {
        return false;
    }

    /**
     * Returns the connection's event loop, or empty if the request has no connection. Processing
     * the request on this loop avoids thread switches.
     */
    default Optional<EventLoopExecutor> loop() {
        return Optional.empty();
    }

    /**
     * Registers a task that runs once, on an event loop, if the client disconnects or the request
     * is abandoned before the response is complete. If that has already happened, the task runs
     * immediately. Any response is then discarded.
     */
    void onAbort(Runnable task);

    /**
     * Like {@link #onAbort}, but the task also runs when the response has been sent. Without a
     * connection, it runs immediately.
     */
    default void onEnd(Runnable task) {
        task.run();
    }

    /**
     * Returns whether a bundle is being deployed, or was when the request arrived, or the node is
     * shutting down. A route then responds with 503 instead of 404 to a path that it does not know.
     */
    default boolean isDuringDeployment() {
        return false;
    }

    /**
     * Returns the ID under which the access log lists the request: the client's {@code
     * x-request-id} if that has 1 to 128 visible ASCII characters, otherwise a random one. Empty if
     * the request has no connection.
     */
    default String requestId() {
        return "";
    }

    /** Returns whether the client has disconnected or the request was abandoned. */
    default boolean isAborted() {
        return false;
    }

    /** Returns how many bytes of the response body have been written to the socket so far. */
    default long writtenBytes() {
        return 0;
    }
}
