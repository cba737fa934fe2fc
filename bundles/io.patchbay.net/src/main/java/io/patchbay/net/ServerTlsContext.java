package io.patchbay.net;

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
import io.patchbay.support.reload.FileWatch;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The TLS context of a listener. A change to a certificate, key or client CA file replaces the
 * underlying context and with it the session ticket keys, so that no earlier session can be
 * resumed. Must be closed to free native memory. Thread-safe.
 */
final class ServerTlsContext implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTlsContext.class);

    /** The lifetime of a session. BoringSSL applies it only to TLS 1.2. */
    private static final long SESSION_TIMEOUT_S = 2 * 60 * 60;

    /** One version of the files. Each BoringSSL connection holds a reference to the context. */
    private record Generation(
            SslContext context, Instant expiry, List<X509Certificate> clientCas) {}

    private final String source;
    private final TlsSettings settings;
    private final FileWatch watch;

    /** Held while files are read, so event loops must never take it. */
    private final Object reloadLock = new Object();

    private volatile Generation current;
    private boolean closed;

    /**
     * Creates a context. Blocks while reading the PEM files.
     *
     * @param source the configuration file name, for error messages
     * @throws ConfigException if a file is invalid or the configured provider cannot be used
     */
    ServerTlsContext(String source, TlsSettings settings) {
        this.source = source;
        this.settings = settings;
        watch = TlsContext.watch(settings);
        current = load();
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
            if (!watch.hasChanged()) {
                return;
            }
            try {
                replace(load());
                LOG.info("{}: reloaded TLS certificates, valid until {}", source, expiry());
            } catch (ConfigException e) {
                LOG.error(
                        "Cannot reload TLS certificates: {}; keeping the previous ones",
                        e.getMessage());
            }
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

    /** Returns the earliest expiry of the server certificates. */
    Instant expiry() {
        return current.expiry;
    }

    /** Returns the earliest expiry of the client CAs; empty if there are none. */
    Optional<Instant> clientCaExpiry() {
        return current.clientCas.stream()
                .map(ca -> ca.getNotAfter().toInstant())
                .min(Instant::compareTo);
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
            ReferenceCountUtil.release(current.context);
        }
    }

    private Generation load() {
        TlsContext.checkFiles(source, settings);
        var keys = new SniCertificateSelector(source, settings.keys());
        List<X509Certificate> clientCas =
                settings.clientCa().map(file -> TlsContext.readCas(source, file)).orElse(List.of());
        try {
            if (!useBoringSsl(keys, clientCas)) {
                var builder = SslContextBuilder.forServer(keys).sslProvider(SslProvider.JDK);
                return new Generation(build(builder, clientCas), keys.expiry(), clientCas);
            }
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
            return new Generation(context, keys.expiry(), clientCas);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw TlsContext.invalid(source, "tls.certificate.file", settings.certificate(), e);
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
