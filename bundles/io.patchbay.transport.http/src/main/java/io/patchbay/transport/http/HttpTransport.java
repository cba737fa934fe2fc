package io.patchbay.transport.http;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.net.EventLoops;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The shared implementation of WAMP transports based on HTTP requests (WAMP specification, "HTTP
 * Longpoll Transport"). Under one path it serves {@code open}, which returns a connection ID, and
 * {@code send}, {@code receive} and {@code close} under that ID. Transport components extend this
 * class. Thread-safe.
 *
 * <p>It reads the settings {@code enabled}, {@code listener}, {@code path}, {@code origins}, {@code
 * connections.max}, {@code message.limit.bytes} and {@code reconnect.timeout.ms}, in addition to
 * those of the {@link DeliveryStrategy}.
 */
public class HttpTransport implements MetricSource, ReadyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(HttpTransport.class);

    private final RouteRegistrar registrar;
    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final Function<ConfigReader, DeliveryStrategy> deliveryModeFactory;
    private @Nullable EndpointSettings settings;
    private @Nullable HttpWampEndpoint endpoint;
    private @Nullable Runnable unmount;
    private volatile @Nullable String configError;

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

    /**
     * Creates a transport, which is not mounted until {@link #configure} is called.
     *
     * @param deliveryModeFactory creates the delivery mode from the settings; throws {@link
     *     ConfigException} if they are invalid
     */
    public HttpTransport(
            RouteRegistrar registrar,
            EventLoops loops,
            ConnectionAcceptor acceptor,
            Function<ConfigReader, DeliveryStrategy> deliveryModeFactory) {
        this.registrar = registrar;
        this.loops = loops;
        this.acceptor = acceptor;
        this.deliveryModeFactory = deliveryModeFactory;
    }

    /**
     * Applies a configuration. If it is invalid, logs the error once and keeps the previous one.
     */
    public final synchronized void configure(Supplier<ConfigReader> configuration) {
        try {
            ConfigReader next = configuration.get();
            apply(EndpointSettings.of(next), deliveryModeFactory.apply(next));
        } catch (ConfigException e) {
            if (settings == null) {
                configError = e.getMessage();
                LOG.error("Cannot start WAMP-over-HTTP transport: {}", e.getMessage());
            } else {
                LOG.error(
                        "Invalid transport configuration: {}; keeping the previous configuration",
                        e.getMessage());
            }
        }
    }

    private void apply(EndpointSettings next, DeliveryStrategy deliveryMode) {
        if (!next.enabled()) {
            close();
        } else if (endpoint != null && settings != null && next.isSameMount(settings)) {
            endpoint.configure(next, deliveryMode);
        } else {
            close();
            endpoint = new HttpWampEndpoint(loops, acceptor, next, deliveryMode);
            unmount = registrar.mount(endpoint, next.listener());
        }
        settings = next;
        configError = null;
    }

    /** Closes all sessions and unmounts the route. Blocks. Must not be called on an event loop. */
    public final synchronized void close() {
        if (endpoint != null) {
            endpoint.close();
            endpoint = null;
        }
        if (unmount != null) {
            unmount.run();
            unmount = null;
        }
    }

    /** Returns the configuration error that prevents the transport from starting, if any. */
    @Override
    public final Optional<String> unmetCondition() {
        return Optional.ofNullable(configError);
    }

    /** Reports the transport's metrics, if it is mounted. */
    @Override
    public final synchronized void collect(Sink sink) {
        if (endpoint != null) {
            endpoint.collect(sink);
        }
    }

    /**
     * Validates a configuration without applying it.
     *
     * @throws ConfigException if it is invalid
     */
    protected static void validate(
            ConfigReader configuration, Consumer<ConfigReader> strategyValidator) {
        EndpointSettings.of(configuration);
        strategyValidator.accept(configuration);
    }
}
