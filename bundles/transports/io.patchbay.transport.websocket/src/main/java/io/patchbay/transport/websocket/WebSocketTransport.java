package io.patchbay.transport.websocket;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.net.EventLoops;
import io.patchbay.support.reload.LiveSettings;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

import java.util.Map;

/**
 * Mounts the WebSocket endpoint on an HTTP listener. The service is registered programmatically
 * because the listener name is a setting that must be validated first. Thread-safe.
 */
@Component(
        name = WebSocketTransport.PID,
        configurationPid = WebSocketTransport.PID,
        immediate = true,
        service = MetricSource.class)
public final class WebSocketTransport implements MetricSource {
    static final String PID = "io.patchbay.transport.websocket";

    private final BundleContext bundle;
    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final LiveSettings<WebSocketSettings> settings =
            new LiveSettings<>(WebSocketSettings.class);

    private @Nullable WebSocketEndpoint endpoint;
    private @Nullable ServiceRegistration<HttpUpgrade> registration;

    @Activate
    public WebSocketTransport(
            BundleContext bundle,
            @Reference EventLoops loops,
            @Reference ConnectionAcceptor acceptor,
            Map<String, Object> properties) {
        this.bundle = bundle;
        this.loops = loops;
        this.acceptor = acceptor;
        modified(properties);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        settings.update(properties, this::apply);
    }

    @Deactivate
    synchronized void deactivate() {
        settings.close();
        unmount();
    }

    @Override
    public synchronized void collect(Sink sink) {
        if (endpoint != null) {
            endpoint.collect(sink);
        }
    }

    private void apply(WebSocketSettings next) {
        if (endpoint != null && next.isSameMount(endpoint.settings())) {
            endpoint.configure(next);
            return;
        }
        unmount();
        endpoint = new WebSocketEndpoint(loops, acceptor, next);
        var properties =
                FrameworkUtil.asDictionary(
                        Map.of(
                                HttpRoute.LISTENER,
                                next.listener(),
                                HttpRoute.ENDPOINT,
                                "websocket"));
        registration = bundle.registerService(HttpUpgrade.class, endpoint, properties);
    }

    private void unmount() {
        if (registration != null) {
            registration.unregister();
            registration = null;
        }
        if (endpoint != null) {
            endpoint.close();
            endpoint = null;
        }
    }
}
