package io.patchbay.transport.http.sse;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.net.EventLoops;
import io.patchbay.transport.http.HttpTransport;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.Map;

/** The component that mounts the server-sent events transport on an HTTP listener. Thread-safe. */
@Component(
        name = SseTransport.PID,
        configurationPid = SseTransport.PID,
        immediate = true,
        service = MetricSource.class)
public final class SseTransport extends HttpTransport<SseDeliveryStrategy> {
    static final String PID = "io.patchbay.transport.sse";

    @Activate
    public SseTransport(
            BundleContext bundle,
            @Reference EventLoops loops,
            @Reference ConnectionAcceptor acceptor,
            Map<String, Object> properties) {
        super(RouteRegistrar.of(bundle), loops, acceptor, SseDeliveryStrategy.class);
        configure(properties);
    }
}
