package io.patchbay.transport.http.sse;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.net.EventLoops;
import io.patchbay.transport.http.HttpTransport;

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
        @AttributeDefinition(description = "Whether the transport is served.")
        boolean enabled() default true;

        @AttributeDefinition(description = "HTTP listener that serves the endpoint.")
        String listener() default "public";

        @AttributeDefinition(description = "Path prefix of the transport's requests.")
        String path() default "/wamp/sse";

        @AttributeDefinition(
                description =
                        "Comma-separated origins of the web pages that may connect: `loopback`,"
                                + " `null`, `*`, or an origin with optional wildcards.")
        String origins() default "loopback";

        @AttributeDefinition(
                description =
                        "Maximum number of open connections; further clients get status 503. 0"
                                + " means no limit.")
        int connections_max() default 10_000;

        @AttributeDefinition(description = "Maximum body size of a send request, in bytes.")
        int message_limit_bytes() default 16_777_216;

        @AttributeDefinition(
                description = "Idle time before a keep-alive comment is sent, in milliseconds.")
        int heartbeat_ms() default 20_000;

        @AttributeDefinition(
                description =
                        "Size of the buffer of sent messages for a client that reconnects, in"
                                + " bytes.")
        int replay_limit_bytes() default 16_384;

        @AttributeDefinition(
                description =
                        "Time allowed for reconnecting before the session is closed, in"
                                + " milliseconds.")
        int reconnect_timeout_ms() default 15_000;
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
