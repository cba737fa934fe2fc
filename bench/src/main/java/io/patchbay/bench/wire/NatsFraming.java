package io.patchbay.bench.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The subset of the NATS client protocol needed to publish and to hold one subscription.
 *
 * <p>An outbound message is {@code subject [reply-to] size CRLF payload}, the arguments of PUB. An
 * inbound message is {@code [reply-to] size CRLF payload}, the rest of MSG after the subscription
 * ID. Sending a received request unchanged therefore returns its payload to the requester.
 */
public final class NatsFraming implements Framing {
    private static final byte[] PUB = "PUB ".getBytes(US_ASCII);
    private static final byte[] MSG = "MSG ".getBytes(US_ASCII);
    private static final byte[] PING = "PING".getBytes(US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(US_ASCII);
    private static final byte[] ERR = "-ERR".getBytes(US_ASCII);
    private static final byte[] CRLF = "\r\n".getBytes(US_ASCII);

    private final @Nullable String subscription;

    /**
     * @param subscription a subject, optionally followed by a queue group, or {@code null} for a
     *     connection that only publishes. The subscription is active when the handshake completes.
     */
    public NatsFraming(@Nullable String subscription) {
        this.subscription = subscription;
    }

    @Override
    public byte[] handshakeRequest() {
        String subscribe = subscription == null ? "" : "SUB " + subscription + " 1\r\n";
        return ("CONNECT {\"verbose\":false,\"pedantic\":false}\r\n" + subscribe + "PING\r\n")
                .getBytes(US_ASCII);
    }

    @Override
    public boolean hasPlaintextGreeting() {
        return true;
    }

    @Override
    public int readHandshakeResponse(byte[] data, int from, int to) {
        for (int line = from, next; (next = indexAfter('\n', data, line, to)) >= 0; line = next) {
            if (startsWith(PONG, data, line, next)) {
                return next;
            }
            if (startsWith(ERR, data, line, next)) {
                throw new WireProtocolException(
                        "NATS server rejected the connection: " + text(data, line, next));
            }
        }
        return -1;
    }

    @Override
    public void beginFrame(ByteArrayBuilder out, int length) {
        out.put(PUB);
    }

    @Override
    public void endFrame(ByteArrayBuilder out, int bodyStart) {
        out.put(CRLF);
    }

    @Override
    public void writePong(ByteArrayBuilder out, byte[] data, int from, int length) {
        out.put(PONG);
    }

    @Override
    public int readFrame(byte[] data, int from, int to, Sink sink) {
        int next = indexAfter('\n', data, from, to);
        if (next < 0) {
            return from;
        }
        if (startsWith(MSG, data, from, next)) {
            int end = next + payloadSize(data, next - CRLF.length);
            if (end + CRLF.length > to) {
                return from;
            }
            int subscriptionId = indexAfter(' ', data, from + MSG.length, next);
            int start = indexAfter(' ', data, subscriptionId, next);
            sink.onMessage(data, start, end - start);
            return end + CRLF.length;
        }
        if (startsWith(PING, data, from, next)) {
            sink.onPing(data, from, 0);
        } else if (startsWith(ERR, data, from, next)) {
            sink.onClose(text(data, from, next));
        }
        return next;
    }

    /** Parses the decimal number that ends at {@code end} and follows a space. */
    private static int payloadSize(byte[] data, int end) {
        int size = 0;
        for (int i = end - 1, weight = 1; data[i] != ' '; i--, weight *= 10) {
            size += (data[i] - '0') * weight;
        }
        return size;
    }

    private static int indexAfter(char character, byte[] data, int from, int to) {
        for (int i = from; i < to; i++) {
            if (data[i] == character) {
                return i + 1;
            }
        }
        return -1;
    }

    private static boolean startsWith(byte[] prefix, byte[] data, int from, int to) {
        return Arrays.equals(
                prefix, 0, prefix.length, data, from, Math.min(to, from + prefix.length));
    }

    private static String text(byte[] data, int from, int to) {
        return new String(data, from, to - from, US_ASCII).strip();
    }
}
