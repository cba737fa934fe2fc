package io.patchbay.transport.http;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.transport.BatchReader;
import io.patchbay.support.memory.MemoryAccount;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/** An HTTP request that carries one inbound message or a batch. Confined to the event loop. */
final class SendRequest {
    /** The estimated heap size of an abandoned request and its account, without the body. */
    private static final int OVERHEAD_BYTES = 512;

    private final byte[] body;
    private final CompletableFuture<HttpResponse> responseFuture;
    private final @Nullable BatchReader batch;
    private boolean isDone;
    private @Nullable MemoryAccount account;

    /**
     * Creates a request.
     *
     * @param batch a reader for the body, or null if it is a single message
     */
    SendRequest(
            byte[] body,
            @Nullable BatchReader batch,
            CompletableFuture<HttpResponse> responseFuture) {
        this.body = body;
        this.batch = batch;
        this.responseFuture = responseFuture;
    }

    int length() {
        return body.length;
    }

    boolean isDone() {
        return isDone;
    }

    /**
     * Delivers the next message and returns its length.
     *
     * @throws io.patchbay.wamp.format.MalformedDocumentException if the rest of the batch is
     *     malformed
     */
    int deliverNext(ConnectionHandler handler) {
        if (batch == null) {
            isDone = true;
            handler.receive(body, 0, body.length);
            return body.length;
        }
        batch.next();
        isDone = !batch.hasNext();
        handler.receive(body, batch.offset(), batch.length());
        return batch.length();
    }

    boolean isAnswered() {
        return responseFuture.isDone();
    }

    /** Releases the abandoned HTTP request, and charges the body until {@link #respond}. */
    void chargeTo(MemoryAccount payer) {
        responseFuture.complete(HttpResponse.of(503));
        account = payer;
        payer.reserve((long) OVERHEAD_BYTES + body.length);
    }

    void respond(HttpResponse response) {
        if (account != null) {
            account.close();
        }
        responseFuture.complete(response);
    }
}
