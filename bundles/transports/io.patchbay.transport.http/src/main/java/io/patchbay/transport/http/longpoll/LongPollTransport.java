package io.patchbay.transport.http.longpoll;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.net.EventLoops;
import io.patchbay.transport.http.HttpTransport;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.Map;

/** The component that mounts the long-poll transport on an HTTP listener. Thread-safe. */
@Component(
        name = LongPollTransport.PID,
        configurationPid = LongPollTransport.PID,
        immediate = true,
        service = MetricSource.class)
public final class LongPollTransport extends HttpTransport<LongPollDeliveryStrategy> {
    static final String PID = "io.patchbay.transport.longpoll";

    @Activate
    public LongPollTransport(
            BundleContext bundle,
            @Reference EventLoops loops,
            @Reference ConnectionAcceptor acceptor,
            Map<String, Object> properties) {
        super(RouteRegistrar.of(bundle), loops, acceptor, LongPollDeliveryStrategy.class);
        configure(properties);
    }
}
