package io.patchbay.itests.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.locks.ReentrantLock;

/** A client connection over WebSocket. */
public final class WebSocketClientConnection implements ClientConnection {
    public static final int TEXT = 1;
    public static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int SWITCHING_PROTOCOLS = 101;

    private final ReentrantLock writeLock = new ReentrantLock();
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final boolean text;

    private WebSocketClientConnection(Socket socket, boolean text) throws IOException {
        this.socket = socket;
        this.text = text;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = socket.getOutputStream();
    }

    /**
     * Connects to a loopback port and performs the upgrade.
     *
     * @throws HandshakeFailedException with the HTTP status, or 0 if no subprotocol was negotiated
     * @throws java.net.ConnectException if the port is closed
     */
    public static WebSocketClientConnection connect(int port, Format format) throws IOException {
        return connect(port, format.subprotocol(), format.isText());
    }

    /** Connects and performs the upgrade with the given subprotocol. */
    public static WebSocketClientConnection connect(int port, String subprotocol, boolean isText)
            throws IOException {
        WebSocketClientConnection connection = open(port, isText);
        try {
            connection.upgrade(subprotocol);
        } catch (IOException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    /** Opens a TCP connection without starting the handshake. */
    public static WebSocketClientConnection open(int port, Format format) throws IOException {
        return open(port, format.isText());
    }

    private static WebSocketClientConnection open(int port, boolean isText) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        return new WebSocketClientConnection(socket, isText);
    }

    /** Returns the HTTP upgrade request. */
    public static byte[] upgradeRequest(Format format) {
        return upgradeRequest(format.subprotocol());
    }

    private static byte[] upgradeRequest(String subprotocol) {
        return """
        GET /ws HTTP/1.1\r
        Host: localhost\r
        Upgrade: websocket\r
        Connection: Upgrade\r
        Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Protocol: %s\r
        \r
        """
                .formatted(subprotocol)
                .getBytes(US_ASCII);
    }

    private void upgrade(String subprotocol) throws IOException {
        out.write(upgradeRequest(subprotocol));
        String status = line();
        if (status.isEmpty()) {
            throw new HandshakeFailedException(0);
        }
        boolean negotiated = false;
        for (String header = line(); !header.isEmpty(); header = line()) {
            negotiated |= header.equalsIgnoreCase("Sec-WebSocket-Protocol: " + subprotocol);
        }
        int code = Integer.parseInt(status.split(" ")[1]);
        if (code != SWITCHING_PROTOCOLS || !negotiated) {
            throw new HandshakeFailedException(code == SWITCHING_PROTOCOLS ? 0 : code);
        }
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        for (int octet = in.read(); octet >= 0 && octet != '\n'; octet = in.read()) {
            line.write(octet);
        }
        return line.toString(US_ASCII).stripTrailing();
    }

    @Override
    public void send(byte[] message) throws IOException {
        writeFrame(FINAL | (text ? TEXT : BINARY), message);
    }

    private void writeFrame(int firstByte, byte[] body) throws IOException {
        byte[] frame = frameOf(firstByte, body);
        writeLock.lock();
        try {
            out.write(frame);
        } finally {
            writeLock.unlock();
        }
    }

    /** Builds a frame with the given first byte and an all-zero masking key. */
    public static byte[] frameOf(int firstByte, byte[] body) {
        var bytes = new ByteArrayOutputStream();
        try (var frame = new DataOutputStream(bytes)) {
            frame.writeByte(firstByte);
            if (body.length < 126) {
                frame.writeByte(MASKED | body.length);
            } else if (body.length <= 0xffff) {
                frame.writeByte(MASKED | 126);
                frame.writeShort(body.length);
            } else {
                frame.writeByte(MASKED | 127);
                frame.writeLong(body.length);
            }
            frame.writeInt(0);
            frame.write(body);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return bytes.toByteArray();
    }

    /** {@inheritDoc} Fragments are not expected: the router sends none. */
    @Override
    public byte[] receive() throws IOException {
        while (true) {
            int opcode;
            byte[] body;
            try {
                opcode = in.readUnsignedByte() & 0xf;
                body = in.readNBytes(length());
            } catch (EOFException | SocketException e) {
                return null;
            }
            switch (opcode) {
                case TEXT, BINARY -> {
                    return body;
                }
                case PING -> writeFrame(FINAL | PONG, body);
                case CLOSE -> {
                    writeFrame(FINAL | CLOSE, body);
                    return null;
                }
                default -> {}
            }
        }
    }

    private int length() throws IOException {
        int length = in.readUnsignedByte();
        return switch (length) {
            case 126 -> in.readUnsignedShort();
            case 127 -> (int) in.readLong();
            default -> length;
        };
    }

    @Override
    public Socket socket() {
        return socket;
    }

    @Override
    public boolean ready() throws IOException {
        return in.available() > 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
