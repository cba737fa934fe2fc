package io.patchbay.net.outbound;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.net.EventLoops;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.plugin.Providers;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.support.spec.SecretReferences;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the clients, reloads their files and secrets every second on a thread of its own, and
 * reports their problems and certificate expiry.
 */
@Component(
        immediate = true,
        service = {Outbound.class, MetricSource.class})
public final class OutboundService implements Outbound, MetricSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutboundService.class);

    private static final List<ProblemKind> PROBLEM_KINDS =
            List.of(
                    ProblemKind.CERTIFICATE_REJECTED,
                    ProblemKind.CERTIFICATE_EXPIRING,
                    ProblemKind.SECRET_UNAVAILABLE);

    private final EventLoops loops;
    private final Path base;
    private final SecretReferences secrets = new SecretReferences();
    private final ProblemReporter problems = new ProblemReporter();
    private final Set<LiveCredentials> open = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService reloader =
            new ScheduledThreadPoolExecutor(
                    1,
                    Threads.factory("patchbay-outbound"),
                    new ThreadPoolExecutor.DiscardPolicy());
    private final ExecutorService lookups =
            Executors.newCachedThreadPool(Threads.factory("patchbay-secrets"));

    @Activate
    public OutboundService(BundleContext bundle, @Reference EventLoops loops) {
        this(loops, LiveSettings.baseDirectory(bundle));
    }

    /**
     * @param base the directory against which relative paths are resolved
     */
    public OutboundService(EventLoops loops, Path base) {
        this.loops = loops;
        this.base = base;
        secrets.add(new FileSecretProvider(base.resolve("etc/secrets")), Providers.BUILT_IN);
        reloader.scheduleWithFixedDelay(this::reload, 0, 1, TimeUnit.SECONDS);
    }

    /** Returns the instance for code that runs without the OSGi framework. It is never closed. */
    public static Outbound standalone() {
        return Standalone.INSTANCE;
    }

    private static final class Standalone {
        static final Outbound INSTANCE =
                new OutboundService(new EventLoops(Map.of("io.threads", "1")), Path.of(""));
    }

    @Override
    public OutboundClient open(String name, ConnectionSettings settings) {
        var credentials = new LiveCredentials(name, settings, base, secrets, reloader);
        open.add(credentials);
        return new NettyOutboundClient(
                loops, settings, credentials, () -> open.remove(credentials));
    }

    @Override
    public ConnectionSettings validate(ConfigReader reader) {
        ConnectionSettings settings = ConnectionSettings.read(reader);
        reader.requireDurationUnit(ConnectionSettings.CONNECT_TIMEOUT);
        reader.requireDurationUnit(ConnectionSettings.TIMEOUT);
        try {
            ClientTls.load(settings, base);
        } catch (ClientTls.InvalidFileException e) {
            throw reader.invalid(e.key(), "a usable PEM file (" + e.getMessage() + ")");
        }
        return settings;
    }

    @Override
    public Optional<String> resolveSecrets(String text) {
        return secrets.resolve(text);
    }

    private void reload() {
        for (LiveCredentials credentials : open) {
            try {
                credentials.reload();
            } catch (RuntimeException e) {
                LOG.error("Failed to reload the outbound credentials of {}", credentials.name(), e);
            }
        }
        for (ProblemKind kind : PROBLEM_KINDS) {
            var messages = new HashMap<String, String>();
            open.forEach(it -> it.problem(kind).ifPresent(text -> messages.put(it.name(), text)));
            messages.forEach(
                    (name, message) -> {
                        if (problems.raise(kind, name, message)) {
                            LOG.warn("Outbound credentials need attention: {}", message);
                        }
                    });
            problems.replaceAll(kind, messages);
        }
    }

    @Override
    public void collect(Sink sink) {
        // Clients share a name while one replaces the other.
        var earliest = new HashMap<List<String>, Long>();
        for (LiveCredentials credentials : open) {
            for (var expiry : credentials.expiries().entrySet()) {
                List<String> labels = List.of(credentials.name(), expiry.getKey());
                earliest.merge(labels, expiry.getValue().getEpochSecond(), Math::min);
            }
        }
        earliest.forEach(
                (labels, seconds) ->
                        sink.gauge(
                                "patchbay_outbound_certificate_expiry_seconds",
                                "Expiry of the `client` certificate and of the last trusted `ca`"
                                        + " of an outbound connection, in seconds since the Unix epoch",
                                (double) seconds,
                                "connection",
                                labels.get(0),
                                "certificate",
                                labels.get(1)));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addSecrets(SecretProvider provider, Map<String, Object> properties) {
        secrets.add(provider, properties, plugin -> new IsolatedSecretProvider(plugin, lookups));
        reloader.execute(this::reload);
    }

    public void removeSecrets(SecretProvider provider) {
        secrets.remove(provider);
    }

    @Deactivate
    @Override
    public void close() {
        reloader.shutdownNow();
        lookups.shutdownNow();
        problems.close();
    }
}
