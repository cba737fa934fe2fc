package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.CountDownLatch;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A socket-based Paho network module for both MQTT versions.
 *
 * <p>Reads block until the first write, because Paho leaks a thread if the connection fails while
 * it is still starting its threads. This is safe because a broker never sends first.
 */
final class SocketNetworkModule
        implements org.eclipse.paho.client.mqttv3.internal.NetworkModule,
                org.eclipse.paho.mqttv5.client.internal.NetworkModule {
    private static final Logger LOG = LoggerFactory.getLogger(SocketNetworkModule.class);
    private static final int CONNECT_TIMEOUT_MS = 8000;

    private final MqttBrokerSettings broker;
    private final CountDownLatch firstWrite = new CountDownLatch(1);
    final BatchingOutputStream output = new BatchingOutputStream(firstWrite::countDown);
    private volatile @Nullable Socket socket;

    SocketNetworkModule(MqttBrokerSettings broker) {
        this.broker = broker;
    }

    @Override
    public void start() throws IOException {
        SSLSocketFactory tls = broker.tls();
        Socket newSocket = tls == null ? new Socket() : tls.createSocket();
        socket = newSocket;
        newSocket.setTcpNoDelay(true);
        URI uri = URI.create(broker.uri());
        newSocket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_TIMEOUT_MS);
        if (newSocket instanceof SSLSocket sslSocket) {
            SSLParameters parameters = sslSocket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            sslSocket.setSSLParameters(parameters);
            sslSocket.setSoTimeout(CONNECT_TIMEOUT_MS);
            sslSocket.startHandshake();
            sslSocket.setSoTimeout(0);
        }
    }

    private Socket socket() throws IOException {
        Socket current = socket;
        if (current == null) {
            throw new IOException("the MQTT socket is not connected");
        }
        return current;
    }

    /**
     * Returns a buffered stream, because Paho reads single bytes. Paho also calls {@code
     * available()} needlessly before each packet, so that call does not query the socket.
     */
    @Override
    public InputStream getInputStream() throws IOException {
        return new BufferedInputStream(
                new FilterInputStream(socket().getInputStream()) {
                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        awaitFirstWrite();
                        return super.read(bytes, offset, length);
                    }

                    @Override
                    public int available() {
                        return 0;
                    }
                });
    }

    private void awaitFirstWrite() throws IOException {
        try {
            firstWrite.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        output.attach(socket().getOutputStream());
        return output;
    }

    /** Closes the socket in any state. Paho then cleans up as after a lost connection. */
    @Override
    public void stop() {
        Socket current = socket;
        if (current != null) {
            try {
                current.close();
            } catch (IOException e) {
                LOG.debug("Failed to close the MQTT socket: {}", e.getMessage());
            }
        }
        firstWrite.countDown();
    }

    @Override
    public String getServerURI() {
        return broker.uri();
    }
}
