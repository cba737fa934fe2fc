package io.patchbay.itests.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.testsupport.Timeouts;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.HexFormat;

/** A TCP connection on which a test reads and writes raw bytes. */
final class RawConnection implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;

    RawConnection(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Timeouts.WAIT_MILLIS);
        in = new DataInputStream(socket.getInputStream());
    }

    /**
     * Parses a sequence of hexadecimal byte values and single-quoted strings, separated by spaces.
     */
    static byte[] bytes(String script) {
        var bytes = new ByteArrayOutputStream();
        String[] parts = script.split("'", -1);
        for (int i = 0; i < parts.length; i++) {
            bytes.writeBytes(
                    i % 2 == 1
                            ? parts[i].getBytes(UTF_8)
                            : HexFormat.of().parseHex(parts[i].replaceAll("\\s", "")));
        }
        return bytes.toByteArray();
    }

    RawConnection send(byte[]... parts) throws IOException {
        var buffer = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            buffer.writeBytes(part);
        }
        socket.getOutputStream().write(buffer.toByteArray());
        return this;
    }

    /** Sends each byte in a separate TCP segment. */
    void sendByteByByte(byte[] bytes) throws IOException {
        for (byte octet : bytes) {
            socket.getOutputStream().write(octet);
        }
    }

    byte[] read(int length) throws IOException {
        return in.readNBytes(length);
    }

    /** Reads the status line and headers of an HTTP response. */
    String readHead() throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        return head.toString();
    }

    /** Builds a RawSocket frame: a message, PING or PONG. */
    static byte[] frame(int type, byte[] payload) {
        return bytes("%02x%06x".formatted(type, payload.length), payload);
    }

    /** Reads the next RawSocket frame. */
    Frame readFrame() throws IOException {
        int head = in.readInt();
        return new Frame(head >>> 24, in.readNBytes(head & 0xff_ffff));
    }

    /** Builds a masked WebSocket client frame. */
    static byte[] masked(int firstByte, byte[] payload) {
        var mask = new byte[] {0x12, 0x34, 0x56, 0x78};
        var body = payload.clone();
        for (int i = 0; i < body.length; i++) {
            body[i] ^= mask[i % 4];
        }
        String length =
                payload.length < 126
                        ? "%02x".formatted(0x80 | payload.length)
                        : "fe%04x".formatted(payload.length);
        return bytes("%02x".formatted(firstByte) + length + HexFormat.of().formatHex(mask), body);
    }

    /** Reads the next WebSocket server frame. */
    Frame readWebSocketFrame() throws IOException {
        int firstByte = in.readUnsignedByte();
        int length = in.readUnsignedByte();
        return new Frame(firstByte, in.readNBytes(length == 126 ? in.readUnsignedShort() : length));
    }

    /**
     * A received frame.
     *
     * @param head the byte that precedes the length
     */
    record Frame(int head, byte[] payload) {
        String text() {
            return new String(payload, UTF_8);
        }
    }

    /** Waits for the router to close the connection, discarding any remaining input. */
    boolean isClosed() throws IOException {
        try {
            in.readAllBytes();
            return true;
        } catch (EOFException e) {
            return true;
        }
    }

    private static byte[] bytes(String hex, byte[] rest) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(bytes(hex));
        bytes.writeBytes(rest);
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
