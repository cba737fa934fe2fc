package io.patchbay.transport.websocket;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.http.server.HttpListener;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.net.EventLoops;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

import java.lang.reflect.Proxy;
import java.net.SocketAddress;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;

/** The WebSocket endpoint on an HTTP listener with a free port and its own event loops. */
final class WebSocketTestServer implements AutoCloseable {
    private final EventLoops loops = new EventLoops(Map.of("io.threads", 2));
    private final HttpListener listener;
    private final WebSocketTransport transport;
    private final Map<String, Object> properties = new HashMap<>();

    /**
     * Starts the server.
     *
     * @param settings alternating keys and values; keys with the prefix {@code http.} configure the
     *     listener
     */
    WebSocketTestServer(ConnectionAcceptor acceptor, String... settings) {
        var http = new HashMap<String, Object>();
        http.put("patchbay.config.file", "file:/etc/io.patchbay.http-public.cfg");
        http.put("host", "127.0.0.1");
        http.put("port", "0");
        properties.put("patchbay.config.file", "file:/etc/io.patchbay.transport.websocket.cfg");
        // A default timeout must not close a connection that a test expects the server to close.
        http.putAll(Map.of("request.timeout", "1h", "idle.timeout", "1h"));
        properties.putAll(Map.of("frame.timeout", "1h", "ping.interval", "1h"));
        pairs(settings)
                .forEach(
                        (key, value) -> {
                            if (key.startsWith("http.")) {
                                http.put(key.substring("http.".length()), value);
                            } else {
                                properties.put(key, value);
                            }
                        });
        listener = new HttpListener(loops, http);
        transport = new WebSocketTransport(bundle(), loops, acceptor, properties);
    }

    HttpListener listener() {
        return listener;
    }

    WebSocketTransport transport() {
        return transport;
    }

    SocketAddress address() {
        return listener.addresses().getFirst();
    }

    /** Simulates a configuration update. */
    void modify(String... settings) {
        properties.putAll(pairs(settings));
        transport.modified(properties);
    }

    @Override
    public void close() {
        transport.deactivate();
        listener.deactivate();
        loops.close();
    }

    /** Returns the listener, which represents this server in the transport contract tests. */
    Transport asTransport() {
        return listener;
    }

    /** Returns a stub bundle context that mounts registered services on the listener. */
    private BundleContext bundle() {
        return proxy(
                BundleContext.class,
                (method, arguments) ->
                        mount((HttpUpgrade) arguments[1], (Dictionary<?, ?>) arguments[2]));
    }

    private ServiceRegistration<?> mount(HttpUpgrade upgrade, Dictionary<?, ?> properties) {
        listener.bindUpgrade(
                upgrade, Map.of(HttpRoute.LISTENER, properties.get(HttpRoute.LISTENER)));
        return proxy(
                ServiceRegistration.class,
                (method, arguments) -> {
                    listener.unbindUpgrade(upgrade);
                    return new Object();
                });
    }

    private static <T> T proxy(Class<T> type, Action action) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (self, method, arguments) -> {
                            Object result = action.invoke(method.getName(), arguments);
                            return method.getReturnType() == void.class ? null : result;
                        }));
    }

    private interface Action {
        Object invoke(String method, Object[] arguments);
    }

    private static Map<String, Object> pairs(String... settings) {
        var pairs = new HashMap<String, Object>();
        for (int i = 0; i < settings.length; i += 2) {
            pairs.put(settings[i], settings[i + 1]);
        }
        return pairs;
    }
}
