package io.patchbay.bridge.mqtt;

import io.patchbay.api.outbound.OutboundClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/** MQTT over TCP, optionally with TLS. */
final class SocketTransport implements MqttTransport {
    private static final Logger LOG = LoggerFactory.getLogger(SocketTransport.class);

    private final MqttEndpoint endpoint;
    private final OutboundClient client;

    /** Closed directly, because closing a TLS socket waits for a blocked writer. */
    private final Socket tcp = new Socket();

    private volatile Socket socket = tcp;

    /** Whether the broker has sent anything after the TLS handshake. */
    private volatile boolean hasReceived;

    SocketTransport(MqttEndpoint endpoint, OutboundClient client) {
        this.endpoint = endpoint;
        this.client = client;
    }

    @Override
    public void connect() throws IOException {
        tcp.setTcpNoDelay(true);
        socket =
                client.connect(tcp, endpoint.uri().getHost(), endpoint.port(), endpoint.isSecure());
    }

    @Override
    public InputStream input() throws IOException {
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

    @Override
    public OutputStream output() throws IOException {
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

    @Override
    public void close() {
        try {
            tcp.close();
        } catch (IOException e) {
            LOG.debug("Failed to close the MQTT socket: {}", e.getMessage());
        }
    }
}
