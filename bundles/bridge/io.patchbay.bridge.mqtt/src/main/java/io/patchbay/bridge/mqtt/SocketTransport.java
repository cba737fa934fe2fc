package io.patchbay.bridge.mqtt;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** A connection to a broker over TCP, optionally with TLS and WebSocket. It connects once. */
final class SocketTransport {
    private static final Logger LOG = LoggerFactory.getLogger(SocketTransport.class);

    private final MqttEndpoint endpoint;
    private final OutboundClient client;

    /** Closed directly, because closing a TLS socket waits for a blocked writer. */
    private volatile Socket tcp = new Socket();

    private volatile boolean isClosed;

    private volatile InputStream input = InputStream.nullInputStream();
    private volatile OutputStream output = OutputStream.nullOutputStream();

    /** Whether the broker has sent anything after the TLS handshake. */
    private volatile boolean hasReceived;

    SocketTransport(MqttEndpoint endpoint, OutboundClient client) {
        this.endpoint = endpoint;
        this.client = client;
    }

    /** Blocks until connected, including any TLS and WebSocket handshake. */
    void connect() throws IOException {
        Map<String, String> headers = endpoint.isWebSocket() ? awaitHeaders() : Map.of();

        Socket socket =
                client.connect(
                        this::newSocket,
                        endpoint.uri().getHost(),
                        endpoint.port(),
                        endpoint.isSecure());
        tcp.setTcpNoDelay(true);
        if (endpoint.isWebSocket()) {
            var webSocket = new PahoWebSocket(outputOf(socket));
            input = webSocket.open(inputOf(socket), endpoint, headers);
            output = webSocket;
        } else {
            input = inputOf(socket);
            output = outputOf(socket);
        }
    }

    private Socket newSocket() {
        tcp = new Socket();
        if (isClosed) {
            close();
        }
        return tcp;
    }

    private Map<String, String> awaitHeaders() throws OutboundException {
        try {
            return client.headers().join();
        } catch (CompletionException e) {
            throw OutboundException.of(e);
        }
    }

    InputStream input() {
        return input;
    }

    /** Returns an unbuffered stream. */
    OutputStream output() {
        return output;
    }

    private InputStream inputOf(Socket socket) throws IOException {
        return new FilterInputStream(socket.getInputStream()) {
            @Override
            public int read() throws IOException {
                var next = new byte[1];
                return read(next, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(next[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                try {
                    int count = in.read(bytes, offset, length);
                    if (count < 0 && !hasReceived) {
                        throw new EOFException(
                                "the server closed the connection without an answer; check the port, and whether it requires TLS");
                    }
                    hasReceived = true;
                    return count;
                } catch (IOException e) {
                    throw explain(e);
                }
            }
        };
    }

    private OutputStream outputOf(Socket socket) throws IOException {
        return new FilterOutputStream(socket.getOutputStream()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try {
                    out.write(bytes, offset, length);
                } catch (IOException e) {
                    throw explain(e);
                }
            }
        };
    }

    /** With TLS 1.3, a broker rejects the client certificate only after the handshake. */
    private IOException explain(IOException failure) {
        return hasReceived || !endpoint.isSecure() ? failure : client.explain(failure);
    }

    /** Closes the connection in any state and unblocks its streams. Called from any thread. */
    void close() {
        isClosed = true;
        try {
            tcp.close();
        } catch (IOException e) {
            LOG.debug("Failed to close the MQTT socket: {}", e.getMessage());
        }
    }
}
