package io.patchbay.transport.http.longpoll;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.http.server.HttpListener;
import io.patchbay.net.EventLoops;
import io.patchbay.transport.http.HttpTransport;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;

/** The long-poll transport on an HTTP listener with a free port and its own event loops. */
final class LongPollTestServer implements AutoCloseable {
    private final EventLoops loops = new EventLoops(Map.of("io.threads", 2));
    private final HttpListener listener;
    private final HttpTransport<?> transport;
    private HttpRoute route;

    /**
     * Starts the server.
     *
     * @param settings alternating keys and values
     */
    LongPollTestServer(ConnectionAcceptor acceptor, String... settings) {
        this(Map.of(), acceptor, settings);
    }

    /**
     * Starts the server.
     *
     * @param http the settings of the HTTP listener
     */
    LongPollTestServer(Map<String, Object> http, ConnectionAcceptor acceptor, String... settings) {
        var listenerProperties = new HashMap<>(http);
        listenerProperties.put("patchbay.config.file", "file:/etc/io.patchbay.http-public.cfg");
        listenerProperties.put("host", "127.0.0.1");
        listenerProperties.put("port", "0");
        listener = new HttpListener(loops, listenerProperties);
        transport =
                new HttpTransport<>(this::mount, loops, acceptor, LongPollDeliveryStrategy.class);
        configure(settings);
    }

    private Runnable mount(HttpRoute added, String name) {
        route = added;
        listener.bindRoute(added, Map.of(HttpRoute.LISTENER, name));
        return () -> listener.unbindRoute(added);
    }

    void configure(String... settings) {
        var properties = new HashMap<String, Object>();
        for (int i = 0; i < settings.length; i += 2) {
            properties.put(settings[i], settings[i + 1]);
        }
        transport.configure(properties);
    }

    HttpRoute route() {
        return route;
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
