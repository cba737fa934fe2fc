package io.patchbay.bridge.mqtt;

import io.patchbay.api.outbound.OutboundException;

import org.eclipse.paho.mqttv5.client.websocket.WebSocketFrame;
import org.eclipse.paho.mqttv5.client.websocket.WebSocketHandshake;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Opens a WebSocket and writes to it with Paho's classes, for both MQTT versions. Thread-safe. */
final class PahoWebSocket extends OutputStream {
    private static final byte BINARY = 0x2;
    private static final byte PONG = 0xA;
    private static final int MAX_HANDSHAKE_BYTES = 32 << 10;

    /** Limits the copies that Paho makes of a frame. An MQTT packet may span frames. */
    private static final int MAX_FRAME_BYTES = 64 << 10;

    /** Guards the static Base64 encoder of Paho's handshake. Not held while awaiting a server. */
    private static final ReentrantLock HANDSHAKE_LOCK = new ReentrantLock();

    private final OutputStream socket;
    private final ReentrantLock writeLock = new ReentrantLock();

    PahoWebSocket(OutputStream socket) {
        this.socket = socket;
    }

    /** Performs the opening handshake and returns the stream of the broker's MQTT packets. */
    InputStream open(InputStream input, MqttEndpoint endpoint, Map<String, String> headers)
            throws IOException {
        URI uri = endpoint.uri();
        // Paho would replace an empty path and its query with /mqtt.
        String target = uri.toASCIIString().replaceFirst("(://[^/?]+)/?", "$1/");
        var response = new HandshakeResponse(input);
        HANDSHAKE_LOCK.lock();
        try {
            new WebSocketHandshake(
                            response, socket, target, uri.getHost(), endpoint.port(), headers)
                    .execute();
            response.read(); // Paho stops at the CR of the final CRLF
        } catch (OutboundException e) {
            throw e;
        } catch (IOException | RuntimeException e) { // Paho's parser assumes well-formed HTTP
            throw new IOException(
                    "the server did not upgrade to WebSocket (%s); check the port, path and credentials"
                            .formatted(response.describe(e)));
        } finally {
            HANDSHAKE_LOCK.unlock();
        }
        // The reader must not wait for a writer, because the broker may be waiting for the reader.
        return new WebSocketPayloadStream(
                input, ping -> Thread.startVirtualThread(() -> sendPong(ping)));
    }

    private void sendPong(byte[] payload) {
        try {
            send(PONG, payload);
        } catch (IOException e) {
            // The reader reports the lost connection.
        }
    }

    @Override
    public void write(int b) throws IOException {
        send(BINARY, new byte[] {(byte) b});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int end = offset + length;
        for (int start = offset; start < end; start += MAX_FRAME_BYTES) {
            send(BINARY, Arrays.copyOfRange(bytes, start, Math.min(end, start + MAX_FRAME_BYTES)));
        }
    }

    private void send(byte opcode, byte[] payload) throws IOException {
        writeLock.lock();
        try {
            socket.write(new WebSocketFrame(opcode, true, payload).encodeFrame());
        } finally {
            writeLock.unlock();
        }
    }

    /** Limits the answer of a wrong port, and keeps the HTTP status, which Paho does not report. */
    private static final class HandshakeResponse extends InputStream {
        private final InputStream input;
        private final StringBuilder text = new StringBuilder();

        HandshakeResponse(InputStream input) {
            this.input = input;
        }

        @Override
        public int read() throws IOException {
            // Paho fails on a header without a space after its colon.
            int next = !text.isEmpty() && text.charAt(text.length() - 1) == ':' ? ' ' : receive();
            if (next < 0 || text.append((char) next).length() > MAX_HANDSHAKE_BYTES) {
                throw new IOException("its answer is incomplete or too long");
            }
            return next;
        }

        private int receive() throws IOException {
            HANDSHAKE_LOCK.unlock();
            try {
                return input.read();
            } finally {
                HANDSHAKE_LOCK.lock();
            }
        }

        /** Reads one byte, so that Paho's buffer takes nothing of the first frame. */
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            bytes[offset] = (byte) read();
            return 1;
        }

        String describe(Exception failure) {
            if (text.isEmpty() || text.indexOf("HTTP/1.1 101") == 0) {
                return String.valueOf(failure.getMessage());
            }
            return text.toString().matches("(?s)HTTP/1\\.[01] [0-9]{3}.*")
                    ? "HTTP status " + text.substring(9, 12)
                    : "its answer is not HTTP";
        }
    }
}
