package io.patchbay.transport.websocket;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.net.EventLoops;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Mounts the WebSocket endpoint on an HTTP listener. The service is registered programmatically
 * because the listener name is a setting that must be validated first. Thread-safe.
 */
@Component(
        name = WebSocketTransport.PID,
        configurationPid = WebSocketTransport.PID,
        immediate = true,
        service = {MetricSource.class, ReadyCheck.class})
@Designate(ocd = WebSocketTransport.Config.class)
public final class WebSocketTransport implements MetricSource, ReadyCheck {
    static final String PID = "io.patchbay.transport.websocket";

    private static final Logger LOG = LoggerFactory.getLogger(WebSocketTransport.class);

    @ObjectClassDefinition(name = "WebSocket endpoint")
    @interface Config {
        @AttributeDefinition(description = "HTTP listener that serves the endpoint.")
        String listener() default "public";

        @AttributeDefinition(
                description =
                        "Listener name that sources and session details use for this endpoint."
                                + " If empty, it is `http-<listener>`.")
        String listener_alias() default "";

        @AttributeDefinition(description = "URL path of the endpoint.")
        String path() default "/ws";

        @AttributeDefinition(
                description =
                        "Comma-separated origins of the web pages that may connect: `loopback`,"
                                + " `null`, `*`, or an origin with optional wildcards.")
        String origins() default "loopback";

        @AttributeDefinition(
                description = "Maximum size of an inbound message after decompression, in bytes.")
        int message_limit_bytes() default 16_777_216;

        @AttributeDefinition(description = "Maximum size of an inbound frame, in bytes.")
        int frame_limit_bytes() default 16_777_216;

        @AttributeDefinition(
                description =
                        "Timeout for receiving a complete message, in milliseconds. An"
                                + " authenticated client may continue while it sends 16 KiB per timeout.")
        int frame_timeout_ms() default 60_000;

        @AttributeDefinition(
                description = "Idle time before a ping is sent, in milliseconds. 0 disables pings.")
        int ping_interval_ms() default 30_000;

        @AttributeDefinition(
                description =
                        "Time to wait for the response to a ping before the connection is"
                                + " closed, in milliseconds.")
        int ping_timeout_ms() default 10_000;

        @AttributeDefinition(
                description = "Whether `permessage-deflate` is accepted when a client offers it.")
        boolean compression() default true;

        @AttributeDefinition(description = "Minimum size of a message for compression, in bytes.")
        int compression_threshold_bytes() default 1_024;

        @AttributeDefinition(
                description =
                        "Whether to keep the compression context between messages. This"
                                + " compresses better but uses 300 KiB per connection.")
        boolean compression_context_takeover() default false;
    }

    private final BundleContext bundle;
    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;

    private @Nullable WebSocketEndpoint endpoint;
    private @Nullable ServiceRegistration<HttpUpgrade> registration;
    private volatile @Nullable String configError;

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

    /**
     * Applies a configuration. If it is invalid, logs the error once and keeps the previous one.
     */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        try {
            apply(WebSocketSettings.of(properties));
        } catch (ConfigException e) {
            if (endpoint == null) {
                configError = "websocket: " + e.getMessage();
                LOG.error("Cannot start WebSocket transport: {}", e.getMessage());
            } else {
                LOG.error(
                        "Invalid WebSocket configuration: {}; keeping the previous configuration",
                        e.getMessage());
            }
        }
    }

    @Deactivate
    synchronized void deactivate() {
        unmount();
    }

    @Override
    public synchronized void collect(Sink sink) {
        if (endpoint != null) {
            endpoint.collect(sink);
        }
    }

    @Override
    public Optional<String> unmetCondition() {
        return Optional.ofNullable(configError);
    }

    private void apply(WebSocketSettings next) {
        configError = null;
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

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        WebSocketSettings.of(properties);
    }
}
