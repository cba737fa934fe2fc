package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** MQTT over TCP, optionally with TLS. */
final class SocketTransport implements MqttTransport {
    private static final Logger LOG = LoggerFactory.getLogger(SocketTransport.class);

    private final MqttEndpoint endpoint;
    private final @Nullable SSLContext tls;

    /** Closed directly, because closing a TLS socket waits for a blocked writer. */
    private final Socket tcp = new Socket();

    private volatile Socket socket = tcp;

    /** Creates a transport that uses TLS unless the context is {@code null}. */
    SocketTransport(MqttEndpoint endpoint, @Nullable SSLContext tls) {
        this.endpoint = endpoint;
        this.tls = tls;
    }

    @Override
    public void connect() throws IOException {
        int timeoutMs = (int) CONNECT_TIMEOUT.toMillis();
        var address = new InetSocketAddress(endpoint.uri().getHost(), endpoint.port());
        tcp.setTcpNoDelay(true);
        tcp.connect(address, timeoutMs);
        if (tls != null) {
            var secure =
                    (SSLSocket)
                            tls.getSocketFactory()
                                    .createSocket(
                                            tcp, address.getHostString(), endpoint.port(), true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
            secure.setSoTimeout(timeoutMs);
            try {
                secure.startHandshake();
            } catch (SSLException | SocketException e) {
                throw new IOException(
                        "the TLS handshake failed (check that the port uses TLS, and the certificates): "
                                + e.getMessage());
            }
            secure.setSoTimeout(0);
            socket = secure;
        }
    }

    @Override
    public InputStream input() throws IOException {
        return socket.getInputStream();
    }

    @Override
    public OutputStream output() throws IOException {
        return socket.getOutputStream();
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
