package io.patchbay.transport.sse;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.http.wamp.HttpTransport;
import io.patchbay.net.EventLoops;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

import java.nio.file.Path;
import java.util.Map;

/** The component that mounts the server-sent events transport on an HTTP listener. Thread-safe. */
@Component(
        name = SseTransport.PID,
        configurationPid = SseTransport.PID,
        immediate = true,
        service = {MetricSource.class, ReadyCheck.class})
@Designate(ocd = SseTransport.Config.class)
public final class SseTransport extends HttpTransport {
    static final String PID = "io.patchbay.transport.sse";

    @ObjectClassDefinition(name = "SSE transport")
    @interface Config {
        @AttributeDefinition(description = "Name of the HTTP listener")
        String listener() default "public";

        @AttributeDefinition(description = "Path prefix of the transport's requests")
        String path() default "/wamp/sse";

        @AttributeDefinition(
                description = "Allowed origins: *, loopback, null or origins with wildcards")
        String origins() default "loopback";

        @AttributeDefinition(description = "Maximum concurrent connections; 0 = no limit")
        int connections_max() default 10_000;

        @AttributeDefinition(description = "Maximum body size of a send request")
        int message_limit_bytes() default 16_777_216;

        @AttributeDefinition(description = "Interval between keep-alive comments for proxies")
        int heartbeat_ms() default 20_000;

        @AttributeDefinition(description = "Size of the replay buffer for reconnecting clients")
        int replay_limit_bytes() default 16_384;

        @AttributeDefinition(
                description = "Time allowed for reconnecting before the session is closed")
        int reconnect_timeout_ms() default 20_000;
    }

    @Activate
    public SseTransport(
            BundleContext bundle,
            @Reference EventLoops loops,
            @Reference ConnectionAcceptor acceptor,
            Map<String, Object> properties) {
        super(RouteRegistrar.of(bundle), loops, acceptor, SseDeliveryStrategy::of);
        modified(properties);
    }

    static ConfigReader settings(Map<String, Object> properties) {
        return ComponentConfig.read(PID, Config.class, properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        configure(() -> settings(properties));
    }

    @Deactivate
    void deactivate() {
        close();
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        validate(settings(properties), SseDeliveryStrategy::of);
    }
}
