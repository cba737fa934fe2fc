package io.patchbay.transport.http.sse;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.http.server.HttpListener;
import io.patchbay.net.EventLoops;
import io.patchbay.transport.http.HttpTransport;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;

/** The SSE transport on an HTTP listener with a free port and its own event loops. */
final class SseTestServer implements AutoCloseable {
    private final EventLoops loops = new EventLoops(Map.of("io.threads", 2));
    private final HttpListener listener =
            new HttpListener(
                    loops,
                    Map.of(
                            "patchbay.config.file", "file:/etc/io.patchbay.http-public.cfg",
                            "host", "127.0.0.1",
                            "port", "0"));
    private final HttpTransport<?> transport;

    /**
     * Starts the server.
     *
     * @param settings alternating keys and values
     */
    SseTestServer(ConnectionAcceptor acceptor, String... settings) {
        transport = new HttpTransport<>(this::mount, loops, acceptor, SseDeliveryStrategy.class);
        configure(settings);
    }

    private Runnable mount(HttpRoute route, String name) {
        listener.bindRoute(route, Map.of(HttpRoute.LISTENER, name));
        return () -> listener.unbindRoute(route);
    }

    void configure(String... settings) {
        var properties = new HashMap<String, Object>();
        for (int i = 0; i < settings.length; i += 2) {
            properties.put(settings[i], settings[i + 1]);
        }
        transport.configure(properties);
    }

    HttpTransport<?> transport() {
        return transport;
    }

    HttpListener listener() {
        return listener;
    }

    SocketAddress address() {
        return listener.addresses().getFirst();
    }

    @Override
    public void close() {
        transport.close();
        listener.deactivate();
        loops.close();
    }
}
