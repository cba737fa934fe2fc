package io.patchbay.net;

import static io.patchbay.pki.CertificateExpiry.earliest;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.pki.CertificateExpiry;
import io.patchbay.pki.Pem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.reload.FileWatch;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;

/**
 * The TLS context of a listener. A change to a certificate, key or client CA file replaces the
 * underlying context and with it the session ticket keys, so that no earlier session can be
 * resumed. Unusable files and expiring certificates are reported as problems of the node. Must be
 * closed to free native memory. Thread-safe.
 */
final class ServerTlsContext implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTlsContext.class);

    /** The lifetime of a session. BoringSSL applies it only to TLS 1.2. */
    private static final long SESSION_TIMEOUT_S = 2 * 60 * 60;

    /** The interval between checks of the files. */
    private static final int REFRESH_S = 2;

    /** One version of the files. Each BoringSSL connection holds a reference to the context. */
    private record Generation(
            SslContext context, SniCertificateSelector keys, List<X509Certificate> clientCas) {
        /** Returns the earliest expiry of each kind of certificate that is present. */
        Map<String, Instant> expiries() {
            var expiries = new TreeMap<String, Instant>();
            earliest(keys.certificates()).ifPresent(it -> expiries.put("server", it));
            earliest(keys.intermediates()).ifPresent(it -> expiries.put("intermediate", it));
            earliest(clientCas).ifPresent(it -> expiries.put("ca", it));
            return expiries;
        }
    }

    private final String listener;
    private final String source;
    private final TlsSettings settings;
    private final FileWatch watch;
    private final ProblemReporter problems = new ProblemReporter();

    /** Held while files are read, so event loops must never take it. Guards the next two fields. */
    private final Object reloadLock = new Object();

    /** Rejected files are retried, because time or a change of permissions can make them usable. */
    private boolean isRejected;

    private @Nullable TlsContext clientContext;

    private volatile Generation current;
    private @Nullable Future<?> refreshTask;
    private boolean closed;

    /**
     * Creates a context. Blocks while reading the PEM files.
     *
     * @param source the configuration file name, for error messages
     * @param predecessor the context that this one is to replace
     * @throws ConfigException if a file is invalid or the configured provider cannot be used
     */
    ServerTlsContext(
            String listener,
            String source,
            TlsSettings settings,
            Optional<ServerTlsContext> predecessor) {
        this.listener = listener;
        this.source = source;
        this.settings = settings;
        Stream<Path> keyFiles =
                settings.keys().stream().flatMap(pair -> Stream.of(pair.certificate(), pair.key()));
        watch = new FileWatch(Stream.concat(keyFiles, settings.clientCa().stream()).toList());
        watch.hasChanged(); // records the state before the files are read
        current = load(predecessor.map(context -> context.current));
        checkExpiry();
    }

    /** Calls {@link #refresh} periodically on a virtual thread, until this context is closed. */
    synchronized void watchFiles(EventLoops loops) {
        Runnable task = () -> Thread.startVirtualThread(this::refresh);
        refreshTask =
                loops.workers()
                        .scheduleWithFixedDelay(task, REFRESH_S, REFRESH_S, TimeUnit.SECONDS);
    }

    /** Adds TLS to a new channel. Returns false, without any change, if this context is closed. */
    boolean install(Channel channel) {
        Generation generation;
        synchronized (this) {
            if (closed) {
                return false;
            }
            generation = current;
            ReferenceCountUtil.retain(generation.context);
        }
        try {
            TlsContext.install(channel, generation.context.newHandler(channel.alloc()));
            return true;
        } finally {
            ReferenceCountUtil.release(generation.context);
        }
    }

    /** Reloads the files if they changed, keeping the current ones on failure. Blocks. */
    void refresh() {
        synchronized (reloadLock) {
            if (watch.hasChanged() || isRejected) {
                reload();
            }
            checkExpiry();
        }
    }

    private void reload() {
        try {
            replace(load(Optional.of(current)));
            clientContext = null;
            isRejected = false;
            problems.clear(ProblemKind.CERTIFICATE_REJECTED, listener);
            LOG.info(
                    "{}: reloaded TLS certificates, valid until {}",
                    source,
                    current.expiries().get("server"));
        } catch (ConfigException e) {
            isRejected = true;
            if (problems.raise(ProblemKind.CERTIFICATE_REJECTED, listener, e.getMessage())) {
                LOG.error(
                        "Cannot reload TLS certificates: {}; keeping the previous ones",
                        e.getMessage());
            }
        }
    }

    /**
     * Established connections outlive a certificate, so its expiry could otherwise go unnoticed.
     */
    private void checkExpiry() {
        Map.Entry<String, Instant> first =
                Collections.min(current.expiries().entrySet(), Map.Entry.comparingByValue());
        if (!CertificateExpiry.isNear(first.getValue())) {
            problems.clear(ProblemKind.CERTIFICATE_EXPIRING, listener);
            return;
        }
        String message =
                "the %s certificate of listener %s %s at %s"
                        .formatted(
                                first.getKey(),
                                listener,
                                first.getValue().isBefore(Instant.now()) ? "expired" : "expires",
                                first.getValue());
        if (problems.raise(ProblemKind.CERTIFICATE_EXPIRING, listener, message)) {
            LOG.warn("TLS: {}; replace the file, which is reloaded without a restart", message);
        }
    }

    private synchronized void replace(Generation next) {
        if (closed) {
            ReferenceCountUtil.release(next.context);
        } else {
            ReferenceCountUtil.release(current.context);
            current = next;
        }
    }

    void collect(Sink sink) {
        for (Map.Entry<String, Instant> expiry : current.expiries().entrySet()) {
            sink.gauge(
                    "patchbay_listener_certificate_expiry_seconds",
                    "Earliest expiry of the `server`, `intermediate` and trusted `ca`"
                            + " certificates, in seconds since the Unix epoch",
                    (double) expiry.getValue().getEpochSecond(),
                    "listener",
                    listener,
                    "certificate",
                    expiry.getKey());
        }
    }

    /** See {@link SocketListener#clientContext}. */
    TlsContext clientContext() {
        synchronized (reloadLock) {
            if (clientContext == null) {
                SslContextBuilder builder =
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .protocols(settings.protocols())
                                .trustManager(current.clientCas)
                                .endpointIdentificationAlgorithm(null);
                current.keys.useDefaultCertificate(builder);
                try {
                    clientContext = new TlsContext(builder.build());
                } catch (SSLException e) {
                    throw new UncheckedIOException(e); // the server context has accepted the files
                }
            }
            return clientContext;
        }
    }

    /** Returns the Netty context that new connections use. */
    SslContext context() {
        return current.context;
    }

    /** Releases the context. Its native memory is freed when the last connection has closed. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            if (refreshTask != null) {
                refreshTask.cancel(false);
            }
            problems.close();
            ReferenceCountUtil.release(current.context);
        }
    }

    private Generation load(Optional<Generation> inUse) {
        var keys = new SniCertificateSelector(source, settings.keys());
        inUse.ifPresent(generation -> keys.checkReplaces(generation.keys, Instant.now()));
        List<X509Certificate> clientCas = settings.clientCa().map(this::readCas).orElse(List.of());
        try {
            if (!useBoringSsl(keys, clientCas)) {
                var builder = SslContextBuilder.forServer(keys).sslProvider(SslProvider.JDK);
                return new Generation(build(builder, clientCas), keys, clientCas);
            }
            NodeMemory.SHARED.setNativeLimit(MemoryPolicy.nativeBytes(HostLimits.memoryBytes()));
            // Without the cache, Netty would encode and parse the key for every handshake.
            var cached =
                    new OpenSslCachingX509KeyManagerFactory(new KeyManagerFactoryWrapper(keys));
            SslContextBuilder builder =
                    SslContextBuilder.forServer(cached)
                            .sslProvider(SslProvider.OPENSSL_REFCNT)
                            .option(OpenSslContextOption.USE_TASKS, false);
            var context = (ReferenceCountedOpenSslContext) build(builder, clientCas);
            // Resume only through tickets with generated keys, which cost no memory per client.
            context.sessionContext().setTicketKeys();
            context.sessionContext().setSessionCacheEnabled(false);
            return new Generation(context, keys, clientCas);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            Path file = settings.keys().getFirst().certificate();
            throw SniCertificateSelector.invalidFile(source, TlsFiles.CERTIFICATE, file, e);
        }
    }

    private List<X509Certificate> readCas(Path file) {
        try {
            return List.of(Pem.readCertificates(file));
        } catch (IOException | GeneralSecurityException e) {
            throw SniCertificateSelector.invalidFile(source, TlsFiles.CLIENT_CA, file, e);
        }
    }

    private boolean useBoringSsl(SniCertificateSelector keys, List<X509Certificate> clientCas) {
        if (settings.provider() == TlsProvider.JDK) {
            return false;
        }
        Optional<String> unsupported = BoringSsl.unsupportedFeature(keys, clientCas);
        if (unsupported.isEmpty() && BoringSsl.isAvailable()) {
            LOG.info("{}: using the BoringSSL TLS provider", source);
            return true;
        }
        if (settings.provider() == TlsProvider.BORINGSSL) {
            String reason = unsupported.map("does not support "::concat).orElse("is unavailable");
            throw new ConfigException(
                    source,
                    "tls.provider",
                    "boringssl",
                    "auto or jdk, because BoringSSL " + reason);
        }
        unsupported.ifPresent(
                feature ->
                        LOG.info(
                                "{}: using the JDK TLS provider; BoringSSL does not support {}",
                                source,
                                feature));
        return false;
    }

    private SslContext build(SslContextBuilder builder, List<X509Certificate> clientCas)
            throws IOException, GeneralSecurityException {
        if (!clientCas.isEmpty()) {
            builder.trustManager(new RevalidatingTrustManager(clientCas));
        }
        if (!settings.applicationProtocols().isEmpty()) {
            // A client without a matching protocol falls back to the default one.
            builder.applicationProtocolConfig(
                    new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            settings.applicationProtocols()));
        }
        return builder.clientAuth(settings.clientAuth())
                .protocols(settings.protocols())
                .sessionTimeout(SESSION_TIMEOUT_S)
                .build();
    }
}
