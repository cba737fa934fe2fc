package io.patchbay.itests.client;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;

import javax.net.ssl.SSLContext;

/** A client connection over WAMP RawSocket. */
public final class RawSocketClientConnection implements ClientConnection {
    private static final int MAGIC = 0x7f;
    private static final int MAX_LENGTH_EXPONENT = 15;
    private static final int MESSAGE = 0;
    private static final int PING = 1;
    private static final int PONG = 2;

    private final ReentrantLock writeLock = new ReentrantLock();
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    private RawSocketClientConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = socket.getOutputStream();
    }

    /**
     * Connects to a loopback port and performs the handshake.
     *
     * @throws HandshakeFailedException with the router's handshake error code
     * @throws java.net.ConnectException if the port is closed
     */
    public static RawSocketClientConnection connect(int port, Format format) throws IOException {
        return connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), format);
    }

    /** Connects to the given address and performs the handshake. */
    public static RawSocketClientConnection connect(InetSocketAddress address, Format format)
            throws IOException {
        return connect(address, format.rawSocketId());
    }

    /** Connects and performs the handshake with the given serializer ID. */
    public static RawSocketClientConnection connect(InetSocketAddress address, int serializer)
            throws IOException {
        RawSocketClientConnection connection = open(address);
        try {
            connection.handshake(serializer);
        } catch (IOException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    /** Connects to a loopback port with TLS and performs the handshake. */
    public static RawSocketClientConnection connect(SSLContext tls, int port, Format format)
            throws IOException {
        Socket socket =
                tls.getSocketFactory().createSocket(open(port).socket, "localhost", port, true);
        var connection = new RawSocketClientConnection(socket);
        connection.handshake(format.rawSocketId());
        return connection;
    }

    /** Opens a TCP connection without starting the handshake. */
    public static RawSocketClientConnection open(int port) throws IOException {
        return open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    private static RawSocketClientConnection open(InetSocketAddress address) throws IOException {
        var socket = new Socket();
        socket.connect(address, TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        return new RawSocketClientConnection(socket);
    }

    private void handshake(int serializer) throws IOException {
        out.write(new byte[] {MAGIC, (byte) (MAX_LENGTH_EXPONENT << 4 | serializer), 0, 0});
        int response;
        try {
            response = in.readInt();
        } catch (EOFException | SocketException e) {
            throw new HandshakeFailedException(0);
        }
        if ((response >>> 16 & 0xf) == 0) {
            throw new HandshakeFailedException(response >>> 20 & 0xf);
        }
    }

    @Override
    public void send(byte[] message) throws IOException {
        writeFrame(MESSAGE, message);
    }

    private void writeFrame(int type, byte[] body) throws IOException {
        byte[] frame =
                ByteBuffer.allocate(Integer.BYTES + body.length)
                        .putInt(type << 24 | body.length)
                        .put(body)
                        .array();
        writeLock.lock();
        try {
            out.write(frame);
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public byte[] receive() throws IOException {
        while (true) {
            int header;
            try {
                header = in.readInt();
            } catch (EOFException | SocketException e) {
                return null;
            }
            byte[] body = in.readNBytes(header & 0xff_ffff);
            if (header >>> 24 == PING) {
                writeFrame(PONG, body);
            } else if (header >>> 24 == MESSAGE) {
                return body;
            }
        }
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
