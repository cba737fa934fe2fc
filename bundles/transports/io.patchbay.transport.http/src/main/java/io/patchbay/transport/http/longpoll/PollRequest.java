package io.patchbay.transport.http.longpoll;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.spi.transport.BatchWriter;
import io.patchbay.spi.transport.Subprotocol;
import io.patchbay.transport.http.DeliveryStrategy.ReceiveContext;
import io.patchbay.transport.http.ReceiveRequest;
import io.patchbay.transport.http.ResponseStream;
import io.patchbay.transport.http.SequencedMessageQueue;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** A long-poll request that waits for messages. Confined to the event loop. */
final class PollRequest implements ReceiveRequest {
    /** Ends a batch, because a response no longer counts towards the session's outbound limit. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    private static final byte[] NO_BYTES = {};
    private static final byte[] SEPARATOR = {0x1e};

    private final ReceiveContext context;
    private final Subprotocol subprotocol;
    private final CompletableFuture<HttpResponse> response;
    private long previousSequence;
    private long lastSequence;

    /** The body while it carries a shared message. */
    private @Nullable ResponseStream stream;

    /** How much of the shared message has been sent. */
    private int offset;

    PollRequest(ReceiveContext context) {
        this.context = context;
        this.subprotocol = context.subprotocol();
        this.response = context.response();
    }

    @Override
    public boolean send(SequencedMessageQueue outbox) {
        if (outbox.isEmpty()) {
            return true;
        }
        if (outbox.isNextShared()) {
            return sendShared(outbox);
        }
        boolean isText = subprotocol.serializer().isText();
        previousSequence = outbox.lastSequence();
        byte[] body = subprotocol.isBatched() ? batch(outbox, isText) : outbox.take();
        lastSequence = outbox.lastSequence();
        response.complete(
                HttpResponse.of(200, contentType(), body)
                        .withHeader("last-event-id", Long.toString(lastSequence)));
        return false;
    }

    private String contentType() {
        return subprotocol.serializer().isText() ? "application/json" : "application/octet-stream";
    }

    /** Sends the next message in slices, as the only one of the response. */
    private boolean sendShared(SequencedMessageQueue outbox) {
        ResponseStream body = stream == null ? startStream(outbox) : stream;
        while (body.isWritable() && outbox.hasSlice()) {
            ByteBuffer slice = outbox.slice(offset);
            boolean isFirst = offset == 0;
            offset += slice.remaining();
            boolean isLast = offset == outbox.nextLength();
            body.write(frame(slice, outbox.nextLength(), isFirst, isLast));
            if (isLast) {
                previousSequence = outbox.lastSequence();
                outbox.take();
                lastSequence = outbox.lastSequence();
                body.complete();
                return false;
            }
        }
        return true;
    }

    private ResponseStream startStream(SequencedMessageQueue outbox) {
        var body = new ResponseStream(context.loop(), context.onWritable());
        stream = body;
        int length = outbox.nextLength() + prefix(0).length + suffix().length;
        // Compression would hold a deflater for each subscriber.
        response.complete(
                HttpResponse.streamed(200, body)
                        .withHeader("content-type", contentType())
                        .withHeader("content-length", Integer.toString(length))
                        .withHeader("cache-control", "no-store, no-transform")
                        .withHeader("last-event-id", Long.toString(outbox.lastSequence() + 1)));
        return body;
    }

    private ByteBuffer frame(ByteBuffer slice, int messageLength, boolean isFirst, boolean isLast) {
        byte[] before = isFirst ? prefix(messageLength) : NO_BYTES;
        byte[] after = isLast ? suffix() : NO_BYTES;
        if (before.length + after.length == 0) {
            return slice;
        }
        var framed = ByteBuffer.allocate(before.length + slice.remaining() + after.length);
        return framed.put(before).put(slice).put(after).flip();
    }

    /** Returns what precedes a message in a batch; see {@link BatchWriter}. */
    private byte[] prefix(int messageLength) {
        return subprotocol.isBatched() && !subprotocol.serializer().isText()
                ? ByteBuffer.allocate(Integer.BYTES).putInt(messageLength).array()
                : NO_BYTES;
    }

    private byte[] suffix() {
        return subprotocol.isBatched() && subprotocol.serializer().isText() ? SEPARATOR : NO_BYTES;
    }

    private static byte[] batch(SequencedMessageQueue outbox, boolean isText) {
        var batch = new BatchWriter(isText);
        while (!outbox.isEmpty() && !outbox.isNextShared() && batch.length() < MAX_BATCH_BYTES) {
            byte[] message = outbox.take();
            batch.add(message, message.length, message, 0, 0);
        }
        return Arrays.copyOf(batch.bytes(), batch.length());
    }

    @Override
    public boolean onIdle() {
        response.complete(HttpResponse.of(204));
        return stream != null;
    }

    @Override
    public void onReplaced() {
        onIdle();
        abortStream();
    }

    /** Leaves the shared message pending, unless all of it has been sent. */
    private void abortStream() {
        if (stream != null) {
            stream.abort();
        }
    }

    @Override
    public void onClosed() {
        abortStream();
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
