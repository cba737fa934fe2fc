package io.patchbay.transport.http;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.net.EventLoops;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;

import java.util.Map;

/**
 * The shared implementation of WAMP transports based on HTTP requests (WAMP specification, "HTTP
 * Longpoll Transport"). Under one path it serves {@code open}, which returns a connection ID, and
 * {@code send}, {@code receive} and {@code close} under that ID. Transport components extend this
 * class. Thread-safe.
 *
 * @param <T> the settings record of the transport, which is also its strategy
 */
public class HttpTransport<T extends Record & DeliveryStrategy> implements MetricSource {
    private final RouteRegistrar registrar;
    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final LiveSettings<T> settings;
    private @Nullable HttpWampEndpoint endpoint;
    private @Nullable Runnable unregister;

    /** Adds routes to listeners. */
    @FunctionalInterface
    public interface RouteRegistrar {
        /**
         * Mounts a route on the named listener.
         *
         * @return an action that unmounts the route
         */
        Runnable mount(HttpRoute route, String listener);

        /** Returns a registrar that registers routes as OSGi services of the bundle. */
        static RouteRegistrar of(BundleContext bundle) {
            return (route, listener) -> {
                var properties = FrameworkUtil.asDictionary(Map.of(HttpRoute.LISTENER, listener));
                return bundle.registerService(HttpRoute.class, route, properties)::unregister;
            };
        }
    }

    /** Creates a transport, which is not mounted until {@link #configure} is called. */
    public HttpTransport(
            RouteRegistrar registrar,
            EventLoops loops,
            ConnectionAcceptor acceptor,
            Class<T> type) {
        this.registrar = registrar;
        this.loops = loops;
        this.acceptor = acceptor;
        this.settings = new LiveSettings<>(type);
    }

    /** Applies a configuration, or reports why it is rejected. */
    @Modified
    public final synchronized void configure(Map<String, Object> properties) {
        settings.update(properties, this::apply);
    }

    private void apply(T next) {
        if (!next.endpoint().enabled()) {
            unmount();
        } else if (endpoint != null && isSameMount(next, settings.get())) {
            endpoint.configure(next);
        } else {
            unmount();
            endpoint = new HttpWampEndpoint(loops, acceptor, next);
            unregister = registrar.mount(endpoint, next.endpoint().listener());
        }
    }

    private boolean isSameMount(T first, T second) {
        return first.path().equals(second.path())
                && first.endpoint().listener().equals(second.endpoint().listener());
    }

    /** Closes all sessions and unmounts the route. Blocks. Must not be called on an event loop. */
    @Deactivate
    public final synchronized void close() {
        settings.close();
        unmount();
    }

    private void unmount() {
        if (endpoint != null) {
            endpoint.close();
            endpoint = null;
        }
        if (unregister != null) {
            unregister.run();
            unregister = null;
        }
    }

    /** Reports the transport's metrics, if it is mounted. */
    @Override
    public final synchronized void collect(Sink sink) {
        if (endpoint != null) {
            endpoint.collect(sink);
        }
    }
}
