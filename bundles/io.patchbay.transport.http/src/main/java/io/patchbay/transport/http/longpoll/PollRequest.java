package io.patchbay.transport.http.longpoll;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.serializer.BatchWriter;
import io.patchbay.api.serializer.Subprotocol;
import io.patchbay.transport.http.ReceiveRequest;
import io.patchbay.transport.http.SequencedMessageQueue;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** A long-poll request that waits for messages. Confined to the event loop. */
final class PollRequest implements ReceiveRequest {
    /** Ends a batch, because a response no longer counts towards the session's outbound limit. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    private final Subprotocol subprotocol;
    private final CompletableFuture<HttpResponse> response;
    private long previousSequence;
    private long lastSequence;

    PollRequest(Subprotocol subprotocol, CompletableFuture<HttpResponse> response) {
        this.subprotocol = subprotocol;
        this.response = response;
    }

    @Override
    public boolean send(SequencedMessageQueue outbox) {
        if (outbox.isEmpty()) {
            return true;
        }
        boolean isText = subprotocol.serializer().isText();
        previousSequence = outbox.lastSequence();
        byte[] body = subprotocol.isBatched() ? batch(outbox, isText) : outbox.take();
        lastSequence = outbox.lastSequence();
        String type = isText ? "application/json" : "application/octet-stream";
        response.complete(
                HttpResponse.of(200, type, body)
                        .withHeader("last-event-id", Long.toString(lastSequence)));
        return false;
    }

    private static byte[] batch(SequencedMessageQueue outbox, boolean isText) {
        var batch = new BatchWriter(isText);
        while (!outbox.isEmpty() && batch.length() < MAX_BATCH_BYTES) {
            byte[] message = outbox.take();
            batch.add(message, message.length, message, 0, 0);
        }
        return Arrays.copyOf(batch.bytes(), batch.length());
    }

    @Override
    public boolean onIdle() {
        response.complete(HttpResponse.of(204));
        return false;
    }

    @Override
    public void onReplaced() {
        onIdle();
    }

    @Override
    public void onClosed() {
        response.complete(
                HttpResponse.of(404, "application/json", "{\"error\":\"transport_not_found\"}"));
    }

    /**
     * Requeues this poll's messages for the next one, unless later messages have already been sent.
     */
    @Override
    public boolean onAborted(SequencedMessageQueue outbox) {
        onIdle(); // the request is charged to the memory budget until it completes

        return previousSequence == lastSequence
                || (outbox.lastSequence() == lastSequence && outbox.rewind(previousSequence));
    }
}
