package io.patchbay.transport.http.sse;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.transport.http.ReceiveRequest;
import io.patchbay.transport.http.SequencedMessageQueue;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * The event stream in the response to a receive request (HTML standard, "Server-sent events"). It
 * sends only as fast as the client reads. All methods except those of {@link Flow} are confined to
 * the connection's event loop.
 */
final class EventStream implements ReceiveRequest, Flow.Publisher<ByteBuffer>, Flow.Subscription {
    /**
     * The retry interval, padded for proxies and browsers that wait for their first buffer to fill.
     */
    private static final byte[] PREAMBLE =
            ("retry: 1000\n:" + " ".repeat(2048) + "\n\n").getBytes(US_ASCII);

    private static final byte[] HEARTBEAT = ":\n\n".getBytes(US_ASCII);
    private static final int CHUNK_BYTES = 16 * 1024;

    private final Executor loop;
    private final Runnable onWritable;
    private final int replayBytes;
    private Flow.@Nullable Subscriber<? super ByteBuffer> client;
    private long demand;
    private boolean preambleSent;
    private byte @Nullable [] closeEvent;
    private boolean isTerminated;

    /**
     * Creates the stream.
     *
     * @param onWritable run on the event loop when more can be sent
     * @param replayBytes the size of the replay buffer for sent messages
     */
    EventStream(Executor loop, Runnable onWritable, int replayBytes) {
        this.loop = loop;
        this.onWritable = onWritable;
        this.replayBytes = replayBytes;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        loop.execute(
                () -> {
                    client = subscriber;
                    subscriber.onSubscribe(this);
                });
    }

    @Override
    public void request(long count) {
        loop.execute(
                () -> {
                    demand += count;
                    if (!preambleSent) {
                        preambleSent = true;
                        write(PREAMBLE);
                    }
                    tryFinish();
                    onWritable.run();
                });
    }

    /**
     * Stops the stream. The connection learns of the disconnect through the exchange's abort
     * callback.
     */
    @Override
    public void cancel() {
        loop.execute(() -> isTerminated = true);
    }

    @Override
    public boolean send(SequencedMessageQueue outbox) {
        while (demand > 0 && !outbox.isEmpty() && closeEvent == null && !isTerminated) {
            write(encodeEvents(outbox));
            outbox.trimReplayBuffer(replayBytes);
        }
        return true;
    }

    private static byte[] encodeEvents(SequencedMessageQueue outbox) {
        var chunk = new ByteArrayOutputStream();
        while (!outbox.isEmpty() && chunk.size() < CHUNK_BYTES) {
            byte[] message = outbox.take();
            String fields = "event: wamp\nid: " + outbox.lastSequence() + "\ndata: ";
            chunk.writeBytes(fields.getBytes(US_ASCII));
            put(chunk, message);
            chunk.writeBytes("\n\n".getBytes(US_ASCII));
        }
        return chunk.toByteArray();
    }

    /**
     * Writes a message with line breaks replaced by spaces. A line break would end the event's
     * data, and in a message it can only be whitespace.
     */
    private static void put(ByteArrayOutputStream chunk, byte[] message) {
        int from = 0;
        for (int position = 0; position < message.length; position++) {
            if (message[position] == '\n' || message[position] == '\r') {
                chunk.write(message, from, position - from);
                chunk.write(' ');
                from = position + 1;
            }
        }
        chunk.write(message, from, message.length - from);
    }

    private void write(byte[] chunk) {
        if (client != null && !isTerminated) {
            demand--;
            client.onNext(ByteBuffer.wrap(chunk));
        }
    }

    @Override
    public boolean onIdle() {
        if (demand > 0) {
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
        closeEvent = ("event: transport_error\ndata: " + reason + "\n\n").getBytes(US_ASCII);
        tryFinish();
    }

    /** Sends the pending close event and completes the stream once there is demand. */
    private void tryFinish() {
        if (client != null && closeEvent != null && demand > 0 && !isTerminated) {
            write(closeEvent);
            isTerminated = true;
            client.onComplete();
        }
    }

    /**
     * Stops the stream. The client recovers missed messages by reconnecting with {@code
     * Last-Event-ID}.
     */
    @Override
    public boolean onAborted(SequencedMessageQueue outbox) {
        isTerminated = true;
        return true;
    }
}
