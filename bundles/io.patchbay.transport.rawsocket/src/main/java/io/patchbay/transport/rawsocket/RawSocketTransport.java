package io.patchbay.transport.rawsocket;

import io.netty.channel.Channel;
import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.net.EventLoops;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TransportCounters;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.metatype.annotations.Option;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The RawSocket transport component. Each configuration of the factory PID creates one listener.
 */
@Component(
        name = RawSocketTransport.PID,
        configurationPid = RawSocketTransport.PID,
        configurationPolicy = ConfigurationPolicy.OPTIONAL,
        immediate = true,
        service = {Transport.class, MetricSource.class, ReadyCheck.class})
@Designate(ocd = RawSocketTransport.Config.class, factory = true)
public final class RawSocketTransport implements Transport, MetricSource, ReadyCheck {
    static final String PID = "io.patchbay.transport.rawsocket";

    private static final Logger LOG = LoggerFactory.getLogger(RawSocketTransport.class);

    /** The time allowed for sessions to end when the listener closes. */
    private static final Duration SHUTDOWN_GRACE_PERIOD = Duration.ofSeconds(2);

    @ObjectClassDefinition(name = "Raw socket listener")
    @interface Config {
        @AttributeDefinition(description = "Address to listen on.")
        String host() default "0.0.0.0";

        @AttributeDefinition(
                description = "TCP port. 0 selects a free port, which is logged; -1 disables TCP.")
        int port() default 18082;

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

        @AttributeDefinition(
                description =
                        "Maximum size of an inbound message, in bytes: a power of two from 512"
                                + " to 16777216. It is announced in the handshake.")
        int message_limit_bytes() default 16_777_216;

        @AttributeDefinition(description = "Timeout for the RawSocket handshake, in milliseconds.")
        int handshake_timeout_ms() default 5_000;

        @AttributeDefinition(
                description =
                        "Timeout for receiving a complete message, in milliseconds. An"
                                + " authenticated client may continue while it sends 16 KiB per timeout.")
        int frame_timeout_ms() default 60_000;

        @AttributeDefinition(
                description = "Idle time before a ping is sent, in milliseconds. 0 disables pings.")
        int ping_interval_ms() default 0;

        @AttributeDefinition(
                description =
                        "Time to wait for the response to a ping before the connection is"
                                + " closed, in milliseconds.")
        int ping_timeout_ms() default 10_000;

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

        @AttributeDefinition(
                description =
                        "Comma-separated addresses and CIDR ranges of the proxies that may"
                                + " report a client's address. `unix` trusts all peers of the Unix domain"
                                + " socket.")
        String proxy_trusted() default "";

        @AttributeDefinition(
                description =
                        "Whether every connection must come from a trusted proxy and start with"
                                + " a PROXY protocol header (version 1 or 2).")
        boolean proxy_protocol() default false;
    }

    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final TransportCounters counters;
    private long droppedByEarlierListeners;
    private volatile String name = "";
    private volatile @Nullable SocketListener listener;
    private volatile @Nullable RawSocketSettings settings;
    private volatile String configError = "";

    /**
     * Activates the component. With an invalid configuration, the listener stays closed until it is
     * corrected. No exception is thrown, because activation would fail and be logged again on every
     * service lookup.
     */
    @Activate
    public RawSocketTransport(
            @Reference EventLoops loops,
            @Reference ConnectionAcceptor acceptor,
            Map<String, Object> properties) {
        this.loops = loops;
        this.acceptor = acceptor;
        this.counters = new TransportCounters(loops, "rawsocket", HandshakeError.values());
        modified(properties);
    }

    /**
     * Applies a configuration. If it is invalid, logs the error once and keeps the previous one.
     */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        RawSocketSettings previous = settings;
        // The instance started without a configuration is reused for the first one.
        name = "rawsocket-" + ComponentConfig.instanceName(PID, properties);
        try {
            ConfigReader config = ComponentConfig.read(PID, Config.class, properties);
            ListenerSettings socketSettings = ListenerSettings.of(name, config);
            settings = RawSocketSettings.of(config);
            if (!bind(socketSettings) && !Objects.equals(settings, previous)) {
                LOG.info("Updated the limits and timeouts of {} for new connections", name);
            }
            configError = "";
        } catch (ConfigException e) {
            settings = previous;
            String suffix = listener == null ? "" : "; keeping the previous configuration";
            LOG.error("Invalid RawSocket configuration: {}{}", e.getMessage(), suffix);
            configError = e.getMessage();
        }
    }

    /**
     * Opens a listener and closes the current one with its sessions. Returns false, without any
     * change, if the current one has these settings.
     */
    private boolean bind(ListenerSettings next) {
        SocketListener old = listener;
        if (old == null) {
            listener = SocketListener.open(loops, next, this::accept);
        } else if (!next.equals(old.settings())) {
            listener = old.openReplacement(next);
            droppedByEarlierListeners += old.dropped();
            old.close(WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD);
        }
        return listener != old;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result of closing is irrelevant
    private void accept(SocketListener acceptedBy, Channel channel, boolean overLimit) {
        counters.accepted();
        NettyLoop loop = loops.loop(channel.eventLoop());
        RawSocketSettings current = settings;
        if (current == null) {
            channel.close();
            return;
        }
        if (acceptedBy.settings().tls().isEmpty()) {
            channel.config().setRecvByteBufAllocator(loop.readBuffers());
        }
        var handshake =
                new ServerHandshake(loop, current, counters, acceptor, acceptedBy, overLimit);
        channel.pipeline().addLast(handshake);
    }

    @Deactivate
    synchronized void deactivate() {
        SocketListener activeListener = listener;
        if (activeListener != null) {
            activeListener.close(WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<SocketAddress> addresses() {
        SocketListener activeListener = listener;
        return activeListener == null ? List.of() : activeListener.addresses();
    }

    @Override
    public Map<String, String> urls() {
        return Optional.ofNullable(listener)
                .flatMap(active -> active.url("rs"))
                .map(url -> Map.of(url, "rawsocket"))
                .orElse(Map.of());
    }

    @Override
    public void stopAccepting() {
        SocketListener activeListener = listener;
        if (activeListener != null) {
            activeListener.stopAccepting();
        }
    }

    @Override
    public synchronized void collect(Sink sink) {
        SocketListener activeListener = listener;
        if (activeListener != null) {
            long dropped = droppedByEarlierListeners + activeListener.dropped();
            counters.collect(
                    sink, activeListener.settings().name(), activeListener.connections(), dropped);
        }
    }

    /**
     * Reports ready while the listener is bound, even if the last configuration update was invalid.
     */
    @Override
    public Optional<String> unmetCondition() {
        return addresses().isEmpty()
                ? Optional.of(
                        name + " to listen" + (configError.isEmpty() ? "" : ": " + configError))
                : Optional.empty();
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        ConfigReader config = ComponentConfig.read(PID, Config.class, properties);
        ListenerSettings.of(PID, config);
        RawSocketSettings.of(config);
    }
}
