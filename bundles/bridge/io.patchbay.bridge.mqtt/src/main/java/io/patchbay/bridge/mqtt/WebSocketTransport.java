package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.api.outbound.OutboundException;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * MQTT over WebSocket (MQTT 5, section 6; RFC 6455) on top of another transport. Frames are
 * streamed, so no length that the broker declares causes an allocation. The available clients lack
 * this property: Paho's and Netty's buffer whole frames, and the JDK's buffers the body of a
 * rejected handshake.
 */
final class WebSocketTransport implements MqttTransport {
    private static final String ACCEPT_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");
    private static final Pattern ACCEPT_HEADER =
            Pattern.compile("\r\nSec-WebSocket-Accept:[ \t]*(\\S+)", Pattern.CASE_INSENSITIVE);
    private static final int MAX_HANDSHAKE_BYTES = 32 << 10;
    private static final int MAX_CONTROL_BYTES = 125;
    private static final int MAX_HEADER_BYTES = 14;
    private static final int WRITE_BUFFER_BYTES = 16 << 10;
    private static final SecureRandom RANDOM = new SecureRandom();

    // The first two bytes of a frame.
    private static final int FIN = 0x80;
    private static final int CONTINUATION = 0x0;
    private static final int BINARY = 0x2;
    private static final int CLOSE = 0x8;
    private static final int PING = 0x9;
    private static final int PONG = 0xA;
    private static final int MASKED = 0x80;
    private static final int LENGTH_16_BIT = 126;
    private static final int LENGTH_64_BIT = 127;

    private final MqttTransport socket;
    private final URI uri;
    private final Supplier<CompletableFuture<Map<String, String>>> headers;
    private final ReentrantLock writeLock = new ReentrantLock();

    /** The payload of the latest ping that has not been answered. */
    private final AtomicReference<byte @Nullable []> pendingPong = new AtomicReference<>();

    /**
     * Creates a transport that is not connected yet.
     *
     * @param headers supplies further headers of the handshake by lower-case name, without control
     *     characters
     */
    WebSocketTransport(
            MqttTransport socket,
            URI uri,
            Supplier<CompletableFuture<Map<String, String>>> headers) {
        this.socket = socket;
        this.uri = URI.create(uri.toASCIIString());
        this.headers = headers;
    }

    @Override
    public void connect() throws IOException {
        Map<String, String> fields = awaitHeaders();
        socket.connect();
        String key = Base64.getEncoder().encodeToString(randomBytes(16));
        socket.output().write(handshakeRequest(key, fields).getBytes(ISO_8859_1));
        String response = readHandshakeResponse(socket.input());
        Matcher status = STATUS_LINE.matcher(response);
        if (!status.lookingAt()) {
            throw notUpgraded("its answer is not HTTP");
        }
        if (!status.group(1).equals("101")) {
            throw notUpgraded("HTTP status " + status.group(1));
        }
        Matcher accept = ACCEPT_HEADER.matcher(response);
        if (!accept.find() || !accept.group(1).equals(acceptValue(key))) {
            throw notUpgraded("invalid Sec-WebSocket-Accept header");
        }
    }

    private Map<String, String> awaitHeaders() throws IOException {
        try {
            var fields = new HashMap<>(headers.get().join());
            fields.putIfAbsent("host", uri.getRawAuthority());
            return fields;
        } catch (CompletionException e) {
            throw OutboundException.of(e);
        }
    }

    private String handshakeRequest(String key, Map<String, String> fields) {
        var request = new StringBuilder("GET ");
        request.append(uri.getRawPath().isEmpty() ? "/" : uri.getRawPath());
        if (uri.getRawQuery() != null) {
            request.append('?').append(uri.getRawQuery());
        }
        request.append(" HTTP/1.1\r\nHost: ").append(fields.remove("host"));
        request.append("\r\nUpgrade: websocket\r\nConnection: Upgrade");
        request.append("\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: mqtt");
        request.append("\r\nSec-WebSocket-Key: ").append(key);
        fields.forEach((name, value) -> request.append("\r\n" + name + ": " + value));
        return request.append("\r\n\r\n").toString();
    }

    /** Reads up to the empty line, and never a body or the first frame. */
    private static String readHandshakeResponse(InputStream input) throws IOException {
        var response = new StringBuilder();
        while (response.indexOf("\r\n\r\n", response.length() - 4) < 0) {
            if (response.length() == MAX_HANDSHAKE_BYTES) {
                throw notUpgraded("its answer is too long");
            }
            int next = input.read();
            if (next < 0) {
                throw notUpgraded("it closed the connection");
            }
            response.append((char) next);
        }
        return response.toString();
    }

    private static IOException notUpgraded(String reason) {
        return new IOException(
                "the server did not upgrade to WebSocket (%s); check the port, path and credentials"
                        .formatted(reason));
    }

    private static String acceptValue(String key) throws IOException {
        try {
            byte[] text = (key + ACCEPT_GUID).getBytes(ISO_8859_1);
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("WebSocket requires SHA-1", e);
        }
    }

    private static byte[] randomBytes(int count) {
        var bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    @Override
    public InputStream input() throws IOException {
        return new PayloadStream(new DataInputStream(new BufferedInputStream(socket.input())));
    }

    /** Concatenates the payloads of the data frames, because MQTT ignores their boundaries. */
    private final class PayloadStream extends InputStream {
        private final DataInputStream frames;
        private long remainingInFrame;

        PayloadStream(DataInputStream frames) {
            this.frames = frames;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (remainingInFrame == 0) {
                readFrameHeader();
            }
            int count = frames.read(bytes, offset, (int) Math.min(length, remainingInFrame));
            if (count < 0) {
                throw new EOFException("the connection ended within a WebSocket frame");
            }
            remainingInFrame -= count;
            return count;
        }

        /** Reads the header of a data frame, or a whole control frame. */
        private void readFrameHeader() throws IOException {
            int opcode = frames.readUnsignedByte() & ~FIN;
            long length = readLength();
            switch (opcode) {
                case BINARY, CONTINUATION -> remainingInFrame = length;
                case PING -> {
                    pendingPong.set(readControlPayload(length));
                    sendPendingPong();
                }
                case PONG -> readControlPayload(length);
                case CLOSE -> {
                    ByteBuffer payload = ByteBuffer.wrap(readControlPayload(length));
                    String status = length < 2 ? "" : " with status " + (int) payload.getChar();
                    throw new IOException("the broker closed the WebSocket" + status);
                }
                default -> throw new IOException("the broker sent a non-binary WebSocket frame");
            }
        }

        private long readLength() throws IOException {
            int first = frames.readUnsignedByte();
            long length =
                    switch (first) {
                        case LENGTH_16_BIT -> frames.readUnsignedShort();
                        case LENGTH_64_BIT -> frames.readLong();
                        default -> first;
                    };
            if ((first & MASKED) != 0 || length < 0) {
                throw new IOException("the broker sent a malformed WebSocket frame");
            }
            return length;
        }

        private byte[] readControlPayload(long length) throws IOException {
            if (length > MAX_CONTROL_BYTES) {
                throw new IOException("the broker sent an oversized WebSocket control frame");
            }
            var payload = new byte[(int) length];
            frames.readFully(payload);
            return payload;
        }
    }

    @Override
    public OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (length == 0) {
                    return;
                }
                writeLock.lock();
                try {
                    writeFrame(BINARY, bytes, offset, length);
                } finally {
                    writeLock.unlock();
                }
                sendPendingPong();
            }
        };
    }

    /**
     * Answers the latest ping, or leaves it to a thread that is writing. The reader must not wait
     * for that thread, because the broker may in turn be waiting for the reader.
     */
    private void sendPendingPong() throws IOException {
        while (pendingPong.get() != null && writeLock.tryLock()) {
            try {
                byte[] payload = pendingPong.getAndSet(null);
                if (payload != null) {
                    writeFrame(PONG, payload, 0, payload.length);
                }
            } finally {
                writeLock.unlock();
            }
        }
    }

    private void writeFrame(int opcode, byte[] payload, int offset, int length) throws IOException {
        var buffer = ByteBuffer.allocate(MAX_HEADER_BYTES + Math.min(length, WRITE_BUFFER_BYTES));
        buffer.put((byte) (FIN | opcode));
        if (length < LENGTH_16_BIT) {
            buffer.put((byte) (MASKED | length));
        } else if (length <= Character.MAX_VALUE) {
            buffer.put((byte) (MASKED | LENGTH_16_BIT)).putChar((char) length);
        } else {
            buffer.put((byte) (MASKED | LENGTH_64_BIT)).putLong(length);
        }
        byte[] mask = randomBytes(4);
        buffer.put(mask);
        OutputStream output = socket.output();
        for (int i = 0; i < length; i++) {
            if (!buffer.hasRemaining()) {
                output.write(buffer.array());
                buffer.clear();
            }
            buffer.put((byte) (payload[offset + i] ^ mask[i % mask.length]));
        }
        output.write(buffer.array(), 0, buffer.position());
    }

    @Override
    public void close() {
        socket.close();
    }
}
