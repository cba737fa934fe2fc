package io.patchbay.cli.wamp;

import io.patchbay.cli.command.CommandException;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** The client side of WAMP over RawSocket. */
final class RawSocketTransport implements WampTransport {
    /** The magic byte, the largest maximum message length and the JSON serializer. */
    private static final int HANDSHAKE = 0x7FF10000;

    private static final int HANDSHAKE_MASK = 0xFF0F0000;
    private static final int LENGTH_BITS = 24;
    private static final int MESSAGE = 0;
    private static final int PING = 1;
    private static final int PONG = 2;

    private final Socket socket;
    private final DataInputStream in;
    private final int maxSendBytes;

    RawSocketTransport(URI url, Optional<SSLContext> tls) throws IOException {
        if (url.getPort() < 0) {
            throw CommandException.usage(url + ": a RawSocket URL needs a port");
        }
        var plain = new Socket();
        try {
            plain.connect(
                    new InetSocketAddress(url.getHost(), url.getPort()),
                    (int) CONNECT_TIMEOUT.toMillis());
            plain.setTcpNoDelay(true);
            plain.setSoTimeout((int) CONNECT_TIMEOUT.toMillis());
            socket = tls.isPresent() ? secure(plain, url, tls.get()) : plain;
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES).putInt(HANDSHAKE).array());
            int response = in.readInt();
            if ((response & HANDSHAKE_MASK) != (HANDSHAKE & HANDSHAKE_MASK)) {
                throw new IOException(
                        "the RawSocket handshake was rejected with 0x"
                                + Integer.toHexString(response));
            }
            maxSendBytes = Math.min(1 << (9 + ((response >> 20) & 0xF)), MAX_MESSAGE_BYTES - 1);
            socket.setSoTimeout(0);
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private static Socket secure(Socket plain, URI url, SSLContext tls) throws IOException {
        var socket =
                (SSLSocket)
                        tls.getSocketFactory()
                                .createSocket(plain, url.getHost(), url.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    @Override
    public void send(byte[] message) throws IOException {
        if (message.length > maxSendBytes) {
            throw new IOException(
                    "the message exceeds the router's limit of " + maxSendBytes + " bytes");
        }
        send(MESSAGE, message);
    }

    private synchronized void send(int type, byte[] payload) throws IOException {
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + payload.length)
                                .putInt((type << LENGTH_BITS) | payload.length)
                                .put(payload)
                                .array());
    }

    @Override
    public byte[] receive() throws IOException {
        while (true) {
            int header = in.readInt();
            byte[] payload = new byte[header & (MAX_MESSAGE_BYTES - 1)];
            in.readFully(payload);
            switch (header >>> LENGTH_BITS) {
                case MESSAGE -> {
                    return payload;
                }
                case PING -> send(PONG, payload);
                case PONG -> {}
                default -> throw new IOException("unsupported RawSocket frame type");
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
