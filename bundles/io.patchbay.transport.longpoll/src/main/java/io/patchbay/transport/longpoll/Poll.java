package io.patchbay.transport.longpoll;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.serializer.BatchWriter;
import io.patchbay.api.serializer.Subprotocol;
import io.patchbay.http.wamp.Outbox;
import io.patchbay.http.wamp.Receiver;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** A request that waits for messages. On the connection's loop. */
final class Poll implements Receiver {
    /** Ends a batch, because a response no longer counts towards the session's outbound limit. */
    private static final int BATCH_BYTES_MAX = 4 << 20;

    private final Subprotocol subprotocol;
    private final CompletableFuture<HttpResponse> answer;
    private long before;
    private long last;

    Poll(Subprotocol subprotocol, CompletableFuture<HttpResponse> answer) {
        this.subprotocol = subprotocol;
        this.answer = answer;
    }

    @Override
    public boolean send(Outbox outbox) {
        if (outbox.isEmpty()) {
            return true;
        }
        boolean isText = subprotocol.serializer().isText();
        before = outbox.lastTaken();
        byte[] body = subprotocol.isBatched() ? batch(outbox, isText) : outbox.take();
        last = outbox.lastTaken();
        String type = isText ? "application/json" : "application/octet-stream";
        answer.complete(
                HttpResponse.of(200, type, body).with("last-event-id", Long.toString(last)));
        return false;
    }

    private static byte[] batch(Outbox outbox, boolean isText) {
        var batch = new BatchWriter(isText);
        while (!outbox.isEmpty() && batch.length() < BATCH_BYTES_MAX) {
            byte[] message = outbox.take();
            batch.add(message, message.length, message, 0, 0);
        }
        return Arrays.copyOf(batch.bytes(), batch.length());
    }

    @Override
    public boolean idle() {
        answer.complete(HttpResponse.of(204));
        return false;
    }

    @Override
    public void replaced() {
        idle();
    }

    @Override
    public void ended() {
        answer.complete(
                HttpResponse.of(404, "application/json", "{\"error\":\"transport_not_found\"}"));
    }

    /** It gets them by its next request, unless it has got later ones meanwhile. */
    @Override
    public boolean lost(Outbox outbox) {
        idle(); // the request is charged to the memory budget until it completes

        return before == last || (outbox.lastTaken() == last && outbox.rewind(before));
    }
}
