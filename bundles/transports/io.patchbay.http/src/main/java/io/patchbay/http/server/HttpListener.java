package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.Transport;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.http.stream.RequestBodyBudget;
import io.patchbay.net.EventLoops;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.ReadLimiter;
import io.patchbay.net.SocketListener;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An HTTP listener. Each configuration of the factory PID creates one, named after its file. The
 * socket is open while at least one route or upgrade is mounted, and stays open during a
 * deployment. Thread-safe.
 */
@Component(
        name = HttpListener.PID,
        configurationPid = HttpListener.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = {Transport.class, MetricSource.class, ReadyCheck.class})
public final class HttpListener implements Transport, MetricSource, ReadyCheck {
    static final String PID = "io.patchbay.http";

    /** A route or upgrade that has the property {@link HttpRoute#ENDPOINT}. */
    private record Endpoint(String kind, String scheme, String path) {}

    private final EventLoops loops;
    private final String name;
    private final RouteTable routeTable = new RouteTable();
    private final Map<Object, Endpoint> endpoints = new ConcurrentHashMap<>();
    private final HttpCounters counters = new HttpCounters();
    private final RequestBodyBudget budget = new RequestBodyBudget(0);
    private final LiveSettings<HttpSettings> settings =
            new LiveSettings<>(HttpSettings.class, ListenerSettings.baseDirectory());
    private final SocketListener listener;
    private volatile @Nullable ConnectionSettings connectionSettings;

    @Activate
    public HttpListener(@Reference EventLoops loops, Map<String, Object> properties) {
        this.loops = loops;
        this.name = ComponentConfig.instanceName(PID, properties);
        this.listener = new SocketListener(loops, this::accept);
        modified(properties);
    }

    @Modified
    public synchronized void modified(Map<String, Object> properties) {
        settings.update(properties, next -> apply(next, ComponentConfig.source(PID, properties)));
        openOrClose();
    }

    private void apply(HttpSettings next, String source) {
        ListenerSettings socket = next.socketSettings(name(), source);
        listener.configure(socket);
        connectionSettings = next.connectionSettings(socket);
        budget.setLimit(next.bodyMemoryLimitBytes());
    }

    @Deactivate
    public void deactivate() {
        listener.close();
        settings.close();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindRoute(HttpRoute route, Map<String, Object> properties) {
        if (targetsThisListener(properties)) {
            routeTable.add(route, properties);
            if (properties.get(HttpRoute.ENDPOINT) instanceof String kind) {
                endpoints.put(route, new Endpoint(kind, "http", route.path().replace("*", "")));
            }
            openOrClose();
        }
    }

    public void unbindRoute(HttpRoute route) {
        endpoints.remove(route);
        routeTable.remove(route);
        openOrClose();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindUpgrade(HttpUpgrade upgrade, Map<String, Object> properties) {
        if (targetsThisListener(properties)) {
            routeTable.add(upgrade, properties);
            if (properties.get(HttpRoute.ENDPOINT) instanceof String kind) {
                endpoints.put(upgrade, new Endpoint(kind, "ws", upgrade.path()));
            }
            openOrClose();
        }
    }

    public void unbindUpgrade(HttpUpgrade upgrade) {
        endpoints.remove(upgrade);
        routeTable.remove(upgrade);
        openOrClose();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindDeployment(Deployment deployment) {
        routeTable.deploymentStarted(deployment);
    }

    public void unbindDeployment(Deployment deployment) {
        routeTable.deploymentEnded(deployment);
        if (routeTable.isEmpty()) {
            openOrClose();
        }
    }

    @Override
    public String name() {
        return "http-" + name;
    }

    @Override
    public List<SocketAddress> addresses() {
        return listener.addresses();
    }

    @Override
    public Map<String, String> urls() {
        var urls = new HashMap<String, String>();
        for (Endpoint endpoint : endpoints.values()) {
            listener.url(endpoint.scheme)
                    .ifPresent(url -> urls.put(url + endpoint.path, endpoint.kind));
        }
        return urls;
    }

    @Override
    public void stopAccepting() {
        // Shutdown removes the routes while connections remain, which must get 503 instead of 404.
        routeTable.deploymentStarted(() -> "io.patchbay.http");
        listener.stopAccepting();
    }

    @Override
    public Optional<String> unmetCondition() {
        return routeTable.isEmpty()
                ? Optional.empty()
                : listener.unmetCondition(name(), settings.error());
    }

    @Override
    public void collect(Sink sink) {
        listener.collect(sink);
        counters.collect(sink, name(), listener.connections(), budget);
    }

    private boolean targetsThisListener(Map<String, Object> properties) {
        Object target = properties.get(HttpRoute.LISTENER);
        return switch (target) {
            case null -> false;
            case Object[] names -> Arrays.asList(names).contains(name);
            case Collection<?> names -> names.contains(name);
            default -> target.equals(name);
        };
    }

    private synchronized void openOrClose() {
        if (!routeTable.isEmpty()) {
            listener.openOrReport();
        } else if (!routeTable.isDeploying()) {
            listener.disconnect();
        }
    }

    /**
     * Initializes an accepted channel with the current settings. Later changes do not affect it.
     */
    private void accept(SocketListener acceptedBy, Channel channel, boolean overLimit) {
        loops.loop(channel.eventLoop()).configureReads(channel);
        ReadLimiter.attach(channel, HttpServerConnection.INITIAL_READ_LIMIT);
        boolean isBoundToLoopback =
                channel.parent().localAddress() instanceof InetSocketAddress bound
                        && bound.getAddress().isLoopbackAddress();
        var listenerContext =
                new ListenerContext(
                        loops,
                        routeTable,
                        counters,
                        budget,
                        Objects.requireNonNull(connectionSettings),
                        overLimit,
                        isBoundToLoopback,
                        () -> acceptedBy.connectionInfo(channel, "http"));
        ProtocolNegotiator.install(channel, listenerContext);
    }
}
