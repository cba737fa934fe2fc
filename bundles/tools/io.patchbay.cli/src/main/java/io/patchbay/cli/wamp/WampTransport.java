package io.patchbay.cli.wamp;

import io.patchbay.cli.connection.Connection;

import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * A connection that carries WAMP messages in JSON. One thread may send while another one receives.
 */
interface WampTransport extends Closeable {
    /** The largest message that the client accepts, which is the maximum of RawSocket. */
    int MAX_MESSAGE_BYTES = 1 << 24;

    Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** Connects with the transport that the URL's scheme selects. */
    static WampTransport connect(URI url, Optional<SSLContext> tls) throws InterruptedException {
        try {
            return url.getScheme().startsWith("ws")
                    ? new WebSocketTransport(url, tls)
                    : new RawSocketTransport(url, tls);
        } catch (IOException e) {
            throw Connection.unreachable(url, e);
        }
    }

    void send(byte[] message) throws IOException;

    /** Blocks until the next message arrives, and throws if the connection closes. */
    byte[] receive() throws IOException, InterruptedException;
}
