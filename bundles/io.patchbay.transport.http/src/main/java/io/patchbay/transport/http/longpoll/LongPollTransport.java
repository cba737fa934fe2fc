package io.patchbay.transport.http.longpoll;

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

/** The component that mounts the long-poll transport on an HTTP listener. Thread-safe. */
@Component(
        name = LongPollTransport.PID,
        configurationPid = LongPollTransport.PID,
        immediate = true,
        service = {MetricSource.class, ReadyCheck.class})
@Designate(ocd = LongPollTransport.Config.class)
public final class LongPollTransport extends HttpTransport {
    static final String PID = "io.patchbay.transport.longpoll";

    @ObjectClassDefinition(name = "Long-poll transport")
    @interface Config {
        @AttributeDefinition(description = "Whether the transport is served.")
        boolean enabled() default true;

        @AttributeDefinition(description = "HTTP listener that serves the endpoint.")
        String listener() default "public";

        @AttributeDefinition(description = "Path prefix of the transport's requests.")
        String path() default "/wamp/longpoll";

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
                description = "Maximum time that a poll waits for a message, in milliseconds.")
        int poll_timeout_ms() default 10_000;

        @AttributeDefinition(
                description =
                        "Maximum time between polls before the session is closed, in"
                                + " milliseconds.")
        int reconnect_timeout_ms() default 30_000;

        @AttributeDefinition(
                description =
                        "HTTP status of a successful send or close: 202, or 204 for AutobahnJS.")
        int success_status() default 202;
    }

    @Activate
    public LongPollTransport(
            BundleContext bundle,
            @Reference EventLoops loops,
            @Reference ConnectionAcceptor acceptor,
            Map<String, Object> properties) {
        super(RouteRegistrar.of(bundle), loops, acceptor, LongPollDeliveryStrategy::of);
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
        validate(settings(properties), LongPollDeliveryStrategy::of);
    }
}
