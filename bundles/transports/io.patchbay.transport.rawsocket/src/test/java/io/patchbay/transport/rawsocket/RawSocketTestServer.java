package io.patchbay.transport.rawsocket;

import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.net.EventLoops;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;

/** The RawSocket transport on a free port, with its own event loops. */
final class RawSocketTestServer implements AutoCloseable {
    private final EventLoops loops;
    private final RawSocketTransport transport;
    private final Map<String, Object> properties;

    /**
     * Starts the server.
     *
     * @param settings alternating keys and values; {@code io.transport} configures the event loops
     */
    RawSocketTestServer(ConnectionAcceptor acceptor, String... settings) {
        properties = properties(settings);
        String io = properties.getOrDefault("io.transport", "auto").toString();
        properties.remove("io.transport");
        loops = new EventLoops(Map.of("io.threads", 2, "io.transport", io));
        transport = new RawSocketTransport(loops, acceptor, properties);
    }

    /** Returns the error that prevents the transport from listening with these settings. */
    static String startupError(ConnectionAcceptor acceptor, String... settings) {
        try (var server = new RawSocketTestServer(acceptor, settings)) {
            return server.transport().unmetCondition().orElseThrow();
        }
    }

    RawSocketTransport transport() {
        return transport;
    }

    SocketAddress address() {
        return transport.addresses().getFirst();
    }

    /** Simulates a configuration update. */
    void modify(String... settings) {
        properties.putAll(pairs(settings));
        transport.modified(properties);
    }

    @Override
    public void close() {
        transport.deactivate();
        loops.close();
    }

    private static Map<String, Object> properties(String... settings) {
        var properties = new HashMap<String, Object>();
        properties.put("host", "127.0.0.1");
        properties.put("port", "0");
        // A default timeout must not close a connection that a test expects the server to close.
        properties.putAll(Map.of("handshake.timeout", "1h", "frame.timeout", "1h"));
        properties.put(
                "patchbay.config.file", "file:/etc/io.patchbay.transport.rawsocket-test.cfg");
        properties.putAll(pairs(settings));
        return properties;
    }

    private static Map<String, Object> pairs(String... settings) {
        var pairs = new HashMap<String, Object>();
        for (int i = 0; i < settings.length; i += 2) {
            pairs.put(settings[i], settings[i + 1]);
        }
        return pairs;
    }
}
