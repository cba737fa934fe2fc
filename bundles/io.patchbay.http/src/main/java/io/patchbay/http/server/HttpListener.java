package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.Transport;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.http.stream.RequestBodyBudget;
import io.patchbay.net.EventLoops;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.SocketListener;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.metatype.annotations.Option;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
@Designate(ocd = HttpListener.Config.class, factory = true)
public final class HttpListener implements Transport, MetricSource, ReadyCheck {
    static final String PID = "io.patchbay.http";

    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

    /** The time allowed for requests and sessions to finish when the listener closes. */
    private static final Duration SHUTDOWN_GRACE_PERIOD = Duration.ofSeconds(2);

    @ObjectClassDefinition(name = "HTTP listener")
    @interface Config {
        @AttributeDefinition(description = "Address to listen on.")
        String host() default "127.0.0.1";

        @AttributeDefinition(
                description = "TCP port. 0 selects a free port, which is logged; -1 disables TCP.")
        int port() default 18080;

        @AttributeDefinition(description = "Path of an additional Unix domain socket (Linux only).")
        String unix_path() default "";

        @AttributeDefinition(description = "File permissions of the Unix domain socket.")
        String unix_permissions() default "rw-rw----";

        @AttributeDefinition(
                description =
                        "Maximum length of the accept queue. Linux caps it at"
                                + " `net.core.somaxconn`.")
        int backlog() default 65535;

        @AttributeDefinition(description = "Maximum number of open connections. 0 means no limit.")
        int connections_max() default 100_000;

        @AttributeDefinition(
                description =
                        "Maximum number of connections per client address or IPv6 /64 network."
                                + " Trusted proxies are exempt. 0 means no limit.")
        int connections_per_address_max() default 0;

        @AttributeDefinition(description = "Maximum length of the request line, in bytes.")
        int url_limit_bytes() default 8_192;

        @AttributeDefinition(description = "Maximum total size of the request headers, in bytes.")
        int header_limit_bytes() default 16_384;

        @AttributeDefinition(description = "Maximum number of headers per request.")
        int headers_max() default 100;

        @AttributeDefinition(description = "Maximum size of a request body, in bytes.")
        int body_limit_bytes() default 1_048_576;

        @AttributeDefinition(
                description =
                        "Memory for all buffered request bodies, in bytes, separately for"
                                + " authenticated and unauthenticated requests. An unauthenticated body of"
                                + " up to 1/1024 of this is limited only by `unauthenticated.limit`.")
        long body_memory_limit_bytes() default 67_108_864;

        @AttributeDefinition(
                description =
                        "Timeout for receiving a complete request, in milliseconds. It restarts"
                                + " with every 16 KiB of the body.")
        int request_timeout_ms() default 10_000;

        @AttributeDefinition(
                description =
                        "Timeout for a route to respond, and for the client to read the next 32"
                                + " KiB of the response, in milliseconds.")
        int response_timeout_ms() default 60_000;

        @AttributeDefinition(
                description =
                        "Time after which a connection without a request is closed, in"
                                + " milliseconds.")
        int idle_timeout_ms() default 60_000;

        @AttributeDefinition(
                description =
                        "Number of requests after which a connection is closed. 0 means no"
                                + " limit.")
        int requests_max() default 0;

        @AttributeDefinition(
                description =
                        "Maximum number of concurrent streams per HTTP/2 connection. 0 disables"
                                + " HTTP/2.")
        int http2_streams_max() default 100;

        @AttributeDefinition(
                description =
                        "Minimum size of a text response for gzip compression, in bytes. 0"
                                + " disables compression.")
        int compression_min_bytes() default 0;

        @AttributeDefinition(
                description =
                        "Comma-separated addresses and CIDR ranges of the proxies that may"
                                + " report a client's address. `unix` trusts all peers of the Unix domain"
                                + " socket.")
        String proxy_trusted() default "";

        @AttributeDefinition(
                description =
                        "Comma-separated domain names that clients on the same machine may request without TLS,"
                                + " such as `example.com`, `*.example.com` or `*`. IP addresses,"
                                + " `localhost` and names without a dot are always allowed.")
        String allowed_hosts() default "";

        @AttributeDefinition(
                description =
                        "Whether every connection must come from a trusted proxy and start with"
                                + " a PROXY protocol header (version 1 or 2).")
        boolean proxy_protocol() default false;

        @AttributeDefinition(
                description =
                        "Headers in which trusted proxies report the client's address:"
                                + " `x-forwarded` or `forwarded`.",
                options = {
                    @Option(label = "x-forwarded", value = "x-forwarded"),
                    @Option(label = "forwarded", value = "forwarded")
                })
        String proxy_headers() default "x-forwarded";

        @AttributeDefinition(
                description =
                        "`X-Frame-Options` header of responses that do not set it. If empty,"
                                + " the header is omitted.")
        String header_x_frame_options() default "SAMEORIGIN";

        @AttributeDefinition(
                description =
                        "`Content-Security-Policy` header of responses that do not set it. If"
                                + " empty, the header is omitted.")
        String header_content_security_policy() default "";

        @AttributeDefinition(
                description =
                        "`max-age` of the `Strict-Transport-Security` header on TLS listeners,"
                                + " in seconds. Browsers apply it to all ports of the host. 0 omits the"
                                + " header.")
        int header_strict_transport_security_s() default 0;

        @AttributeDefinition(
                description =
                        "`Server` header of responses that do not set it. If empty, the header"
                                + " is omitted.")
        String header_server() default "";

        @AttributeDefinition(
                description =
                        "Comma-separated PEM files with certificate chains. If set, the"
                                + " listener accepts only TLS. A client gets the certificate for the host"
                                + " that it requests (SNI), or else the first.")
        String tls_certificate_file() default "";

        @AttributeDefinition(
                description =
                        "Comma-separated PEM files with the private keys, in PKCS#8 format and"
                                + " in the order of the certificates.")
        String tls_key_file() default "";

        @AttributeDefinition(
                description = "PEM file with the CAs that are trusted for client certificates.")
        String tls_client_ca_file() default "";

        @AttributeDefinition(
                description =
                        "Client certificate authentication: `none`, `want` (optional) or `need`"
                                + " (required).",
                options = {
                    @Option(label = "none", value = "none"),
                    @Option(label = "want", value = "want"),
                    @Option(label = "need", value = "need")
                })
        String tls_client_auth() default "none";

        @AttributeDefinition(description = "Comma-separated TLS versions to enable.")
        String tls_protocols() default "TLSv1.3,TLSv1.2";

        @AttributeDefinition(
                description =
                        "TLS implementation: `boringssl`, `jdk`, or `auto` for BoringSSL where"
                                + " it is usable.",
                options = {
                    @Option(label = "auto", value = "auto"),
                    @Option(label = "boringssl", value = "boringssl"),
                    @Option(label = "jdk", value = "jdk")
                })
        String tls_provider() default "auto";
    }

    /** A route or upgrade that has the property {@link HttpRoute#ENDPOINT}. */
    private record Endpoint(String kind, String scheme, String path) {}

    private final EventLoops loops;
    private final String name;
    private final RouteTable routeTable = new RouteTable();
    private final Map<Object, Endpoint> endpoints = new ConcurrentHashMap<>();
    private final HttpCounters counters = new HttpCounters();
    private final RequestBodyBudget budget = new RequestBodyBudget(0);
    private volatile @Nullable HttpSettings settings;
    private volatile @Nullable SocketListener listener;
    private volatile @Nullable String configError;
    private volatile boolean stopped;

    @Activate
    public HttpListener(@Reference EventLoops loops, Map<String, Object> properties) {
        this.loops = loops;
        this.name = HttpSettings.name(properties);
        try {
            applySettings(HttpSettings.of(properties));
        } catch (ConfigException e) {
            reportConfigError(e);
        }
    }

    /**
     * Applies a configuration. If it is invalid, logs the error once and keeps the previous one.
     */
    @Modified
    public synchronized void modified(Map<String, Object> properties) {
        HttpSettings previous = settings;
        try {
            HttpSettings next = HttpSettings.of(properties);
            if (previous != null) {
                rebind(next.listener());
            }
            applySettings(next);
        } catch (ConfigException e) {
            LOG.error(
                    "Invalid HTTP listener configuration: {}{}",
                    e.getMessage(),
                    previous == null ? "" : "; keeping the previous configuration");
        }
        openOrClose();
    }

    @Deactivate
    public synchronized void deactivate() {
        stopped = true;
        close();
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
        routeTable.deploymentStarted();
    }

    public void unbindDeployment(Deployment deployment) {
        routeTable.deploymentEnded();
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
        SocketListener activeListener = listener;
        return activeListener == null ? List.of() : activeListener.addresses();
    }

    @Override
    public Map<String, String> urls() {
        var urls = new HashMap<String, String>();
        SocketListener activeListener = listener;
        if (activeListener != null) {
            for (Endpoint endpoint : endpoints.values()) {
                activeListener
                        .url(endpoint.scheme)
                        .ifPresent(url -> urls.put(url + endpoint.path, endpoint.kind));
            }
        }
        return urls;
    }

    @Override
    public void stopAccepting() {
        stopped = true;
        SocketListener activeListener = listener;
        if (activeListener != null) {
            activeListener.stopAccepting();
        }
    }

    @Override
    public Optional<String> unmetCondition() {
        String error = configError;
        if (error != null) {
            return Optional.of(error);
        }
        return routeTable.isEmpty() || !addresses().isEmpty()
                ? Optional.empty()
                : Optional.of(name() + " to listen");
    }

    @Override
    public void collect(Sink sink) {
        counters.collect(sink, name(), listener, budget);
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

    private void applySettings(HttpSettings newSettings) {
        settings = newSettings;
        configError = null;
        budget.setLimit(newSettings.bodyMemoryLimitBytes());
    }

    private synchronized void openOrClose() {
        HttpSettings currentSettings = settings;
        if (routeTable.isEmpty()) {
            if (!routeTable.isDeploying()) {
                close();
            }
        } else if (listener == null && currentSettings != null && !stopped) {
            open(currentSettings);
        }
    }

    private void close() {
        SocketListener activeListener = listener;
        listener = null;
        if (activeListener != null) {
            activeListener.close(WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD);
        }
    }

    private void open(HttpSettings currentSettings) {
        try {
            listener = SocketListener.open(loops, currentSettings.listener(), this::accept);
            configError = null;
        } catch (ConfigException e) {
            reportConfigError(e);
        }
    }

    private void reportConfigError(ConfigException e) {
        configError = name() + ": " + e.getMessage();
        LOG.error("Cannot start HTTP listener: {}", e.getMessage());
    }

    /**
     * Applies new listener settings, reopening the sockets if necessary.
     *
     * @throws ConfigException if the new sockets cannot be opened; the old listener then stays
     *     active
     */
    private void rebind(ListenerSettings next) {
        SocketListener old = listener;
        if (old == null || stopped || old.tryUpdateSettings(next)) {
            return;
        }
        listener = old.openReplacement(next);
        old.close(WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD);
    }

    /**
     * Initializes an accepted channel with the current settings. Later changes do not affect it.
     */
    private void accept(SocketListener acceptedBy, Channel channel, boolean overLimit) {
        HttpSettings currentSettings = settings;
        if (currentSettings == null) {
            channel.close();
            return;
        }
        if (acceptedBy.settings().tls().isEmpty()) {
            channel.config().setRecvByteBufAllocator(loops.loop(channel.eventLoop()).readBuffers());
        }
        boolean isBoundToLoopback =
                channel.parent().localAddress() instanceof InetSocketAddress bound
                        && bound.getAddress().isLoopbackAddress();
        var listenerContext =
                new ListenerContext(
                        loops,
                        routeTable,
                        counters,
                        budget,
                        currentSettings,
                        overLimit,
                        isBoundToLoopback,
                        () -> acceptedBy.connectionInfo(channel, "http"));
        ProtocolNegotiator.install(channel, listenerContext);
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        HttpSettings.of(properties);
    }
}
