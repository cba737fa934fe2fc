package io.patchbay.api.http;

import io.patchbay.api.transport.Loop;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** A request and its answer while they are under way. Any thread. */
@ProviderType
public interface HttpExchange {
    /** Of a request that did not come over a connection: its stream is empty, nobody can leave. */
    HttpExchange NONE =
            new HttpExchange() {
                @Override
                public Flow.Publisher<ByteBuffer> body() {
                    var empty = new BodyWriter(0);
                    empty.end();
                    return empty;
                }

                @Override
                public void onGone(Runnable task) {
                    // nobody leaves
                }
            };

    /**
     * The body of a request that was {@link HttpIntake#streamed}, for one subscriber, which gets
     * its pieces on an event loop and must not block. No more is read from the client than is asked
     * for. Fails if the client leaves, is too slow, or sends more than the limit. Of any other
     * request the stream is empty.
     */
    Flow.Publisher<ByteBuffer> body();

    /**
     * Reads the whole body of a {@link HttpIntake#streamed} request, so that a handler can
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
     * Reports that the client has authenticated. The request and its connection no longer count
     * against the memory budget for unauthenticated peers.
     */
    default void trust() {}

    /**
     * Charges memory to the budget for unauthenticated peers until the request ends. Does nothing
     * after {@link #trust}.
     *
     * @return false if the handler must drop the data and complete; the listener then replaces its
     *     response with 413 or 503
     */
    default boolean reserveMemory(long bytes) {
        return true;
    }

    /**
     * Whether the client asks by {@code HEAD}, and so gets no body, whatever the answer has. The
     * method of the request is {@code GET}.
     */
    default boolean isHead() {
        return false;
    }

    /**
     * The loop that the connection lives on: what is done there for the request costs no change of
     * threads. Empty of a request that did not come over a connection.
     */
    default Optional<Loop> loop() {
        return Optional.empty();
    }

    /**
     * Runs a task once, on an event loop, if the client leaves before it has the whole answer, or
     * was given up; at once if that has happened already. The answer is of no use then.
     */
    void onGone(Runnable task);

    /** Returns how many bytes of the response body have been written to the socket so far. */
    default long writtenBytes() {
        return 0;
    }
}
