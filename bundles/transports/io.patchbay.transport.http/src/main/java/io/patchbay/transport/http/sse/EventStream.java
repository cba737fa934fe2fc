package io.patchbay.transport.http.sse;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.transport.http.ReceiveRequest;
import io.patchbay.transport.http.ResponseStream;
import io.patchbay.transport.http.SequencedMessageQueue;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * The event stream in the response to a receive request (HTML standard, "Server-sent events"). It
 * sends only as fast as the client reads. Confined to the connection's event loop.
 */
final class EventStream implements ReceiveRequest {
    /**
     * The retry interval, padded for proxies and browsers that wait for their first buffer to fill.
     */
    private static final byte[] PREAMBLE =
            ("retry: 1000\n:" + " ".repeat(2048) + "\n\n").getBytes(US_ASCII);

    private static final byte[] HEARTBEAT = ":\n\n".getBytes(US_ASCII);
    private static final byte[] END_OF_EVENT = "\n\n".getBytes(US_ASCII);

    private static final int CHUNK_BYTES = 16 * 1024;

    private final ResponseStream stream;
    private final Runnable onWritable;
    private final int replayBytes;
    private boolean preambleSent;
    private byte @Nullable [] closeEvent;

    /** How much of the next message has been sent, if that is shared. */
    private int offset;

    /**
     * Creates the stream.
     *
     * @param onWritable run on the event loop when more can be sent
     * @param replayBytes the size of the replay buffer for sent messages
     */
    EventStream(Executor loop, Runnable onWritable, int replayBytes) {
        this.stream = new ResponseStream(loop, this::onDemand);
        this.onWritable = onWritable;
        this.replayBytes = replayBytes;
    }

    Flow.Publisher<ByteBuffer> body() {
        return stream;
    }

    private void onDemand() {
        if (!preambleSent) {
            preambleSent = true;
            write(PREAMBLE);
        }
        tryFinish();
        onWritable.run();
    }

    @Override
    public boolean send(SequencedMessageQueue outbox) {
        while (stream.isWritable() && !outbox.isEmpty() && closeEvent == null) {
            if (outbox.isNextShared() && !outbox.hasSlice()) {
                break;
            }
            write(outbox.isNextShared() ? encodeSlice(outbox) : encodeEvents(outbox));
            outbox.trimReplayBuffer(replayBytes);
        }
        return true;
    }

    private static byte[] encodeEvents(SequencedMessageQueue outbox) {
        var chunk = new ByteArrayOutputStream();
        while (!outbox.isEmpty() && !outbox.isNextShared() && chunk.size() < CHUNK_BYTES) {
            putFields(chunk, outbox);
            put(chunk, ByteBuffer.wrap(outbox.take()));
            chunk.writeBytes(END_OF_EVENT);
        }
        return chunk.toByteArray();
    }

    private byte[] encodeSlice(SequencedMessageQueue outbox) {
        var chunk = new ByteArrayOutputStream();
        if (offset == 0) {
            putFields(chunk, outbox);
        }
        ByteBuffer slice = outbox.slice(offset);
        offset += slice.remaining();
        put(chunk, slice);
        if (offset == outbox.nextLength()) {
            offset = 0;
            outbox.take();
            chunk.writeBytes(END_OF_EVENT);
        }
        return chunk.toByteArray();
    }

    private static void putFields(ByteArrayOutputStream chunk, SequencedMessageQueue outbox) {
        String fields = "event: wamp\nid: " + (outbox.lastSequence() + 1) + "\ndata: ";
        chunk.writeBytes(fields.getBytes(US_ASCII));
    }

    /**
     * Writes a message with line breaks replaced by spaces. A line break would end the event's
     * data, and in a message it can only be whitespace.
     */
    @SuppressWarnings("ByteBufferBackingArray") // wraps a whole array
    private static void put(ByteArrayOutputStream chunk, ByteBuffer data) {
        byte[] message = data.array();
        int from = data.position();
        int end = data.limit();
        for (int position = from; position < end; position++) {
            if (message[position] == '\n' || message[position] == '\r') {
                chunk.write(message, from, position - from);
                chunk.write(' ');
                from = position + 1;
            }
        }
        chunk.write(message, from, end - from);
    }

    private void write(byte[] chunk) {
        stream.write(ByteBuffer.wrap(chunk));
    }

    @Override
    public boolean onIdle() {
        if (stream.isWritable() && offset == 0) {
            write(HEARTBEAT);
        }
        return true;
    }

    @Override
    public void onReplaced() {
        finish("replaced");
    }

    @Override
    public void onClosed() {
        finish("session_terminated");
    }

    private void finish(String reason) {
        if (offset > 0) {
            stream.abort(); // any further event would complete the truncated one
            return;
        }
        closeEvent = ("event: transport_error\ndata: " + reason + "\n\n").getBytes(US_ASCII);
        tryFinish();
    }

    /** Sends the pending close event and completes the stream once there is demand. */
    private void tryFinish() {
        if (closeEvent != null && stream.isWritable()) {
            write(closeEvent);
            stream.complete();
        }
    }

    /**
     * Stops the stream. The client recovers missed messages by reconnecting with {@code
     * Last-Event-ID}.
     */
    @Override
    public boolean onAborted(SequencedMessageQueue outbox) {
        stream.cancel();
        return true;
    }
}
