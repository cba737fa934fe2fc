package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.transport.ConnectOptions;
import io.patchbay.support.crypto.Pem;
import io.patchbay.support.reload.FileWatch;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** The TLS context of outbound connections, which use the JDK provider. Thread-safe. */
public final class TlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);
    private static final CloseNotifyHandler CLOSE_NOTIFY_HANDLER = new CloseNotifyHandler();

    /** The interval between checks for changed certificate files. */
    private static final int REFRESH_S = 2;

    /** The destination for SNI and host name verification, or null if there is none. */
    private final @Nullable ConnectOptions server;

    /** The files to reload, or null if the context never changes. */
    private final @Nullable WatchedFiles files;

    private volatile SslContext context;

    private record WatchedFiles(String source, TlsSettings settings, FileWatch watch) {}

    private TlsContext(
            SslContext context, @Nullable ConnectOptions server, @Nullable WatchedFiles files) {
        this.context = context;
        this.server = server;
        this.files = files;
    }

    /**
     * Creates a client context for mutual TLS that presents the configured certificate and trusts
     * the client CAs. Host name verification is disabled, so the caller must check the server's
     * identity. Blocks while reading the PEM files; {@link #refresh} reads them again.
     *
     * @param source the configuration file name, for error messages
     * @throws ConfigException if a file is unreadable or invalid
     */
    public static TlsContext forClient(String source, TlsSettings settings) {
        var files = new WatchedFiles(source, settings, watch(settings));
        return new TlsContext(load(source, settings), null, files);
    }

    /**
     * Reloads the files of a context from {@link #forClient} if they changed, keeping the current
     * ones on failure. Affects only new connections. Blocks.
     */
    public synchronized void refresh() {
        if (files != null && files.watch.hasChanged()) {
            try {
                context = load(files.source, files.settings);
            } catch (ConfigException e) {
                LOG.error(
                        "Cannot reload TLS certificates for outbound connections: {}; keeping the"
                                + " previous ones",
                        e.getMessage());
            }
        }
    }

    /** Calls {@link #refresh} periodically until the returned task is cancelled. */
    public Future<?> scheduleRefresh(EventLoops loops) {
        return scheduleRefresh(loops, this::refresh);
    }

    /** Runs a blocking reload periodically on a virtual thread, off the event loop. */
    static Future<?> scheduleRefresh(EventLoops loops, Runnable refresh) {
        return loops.workers()
                .scheduleWithFixedDelay(
                        () -> Thread.startVirtualThread(refresh),
                        REFRESH_S,
                        REFRESH_S,
                        TimeUnit.SECONDS);
    }

    /** Returns a watch that reports changes to the certificate, key and CA files from now on. */
    static FileWatch watch(TlsSettings settings) {
        Stream<Path> keyFiles =
                settings.keys().stream().flatMap(pair -> Stream.of(pair.certificate(), pair.key()));
        var watch = new FileWatch(Stream.concat(keyFiles, settings.clientCa().stream()).toList());
        watch.hasChanged();
        return watch;
    }

    /**
     * Creates a client context for a connection to the given host. Blocks while reading the PEM
     * files.
     *
     * @throws SSLException if a file is unreadable or invalid
     */
    public static TlsContext forDestination(ConnectOptions server, ConnectOptions.Tls settings)
            throws SSLException {
        SslContextBuilder builder =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .protocols(settings.versions());
        try {
            settings.trustedCertificates().ifPresent(ca -> builder.trustManager(ca.toFile()));
            if (settings.certificate().isPresent() && settings.key().isPresent()) {
                X509Certificate[] chain = Pem.readCertificates(settings.certificate().get());
                builder.keyManager(Pem.readPrivateKey(settings.key().get(), chain[0]), chain);
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new SSLException(
                    "Cannot load a PEM file of the TLS client (" + e.getMessage() + ")", e);
        }
        if (!settings.verifyPeer()) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
            builder.endpointIdentificationAlgorithm(null);
        }
        return new TlsContext(builder.build(), server, null);
    }

    static void checkFiles(String source, TlsSettings settings) {
        for (CertificateKeyFiles files : settings.keys()) {
            requireReadable(source, "tls.certificate.file", files.certificate());
            requireReadable(source, "tls.key.file", files.key());
        }
        settings.clientCa().ifPresent(ca -> requireReadable(source, "tls.client.ca.file", ca));
    }

    /** Validates the files as a listener does, so that both directions accept the same ones. */
    private static SslContext load(String source, TlsSettings settings) {
        checkFiles(source, settings);
        SslContextBuilder builder = SslContextBuilder.forClient();
        new SniCertificateSelector(source, settings.keys()).useDefaultCertificate(builder);
        settings.clientCa().ifPresent(ca -> builder.trustManager(readCas(source, ca)));
        builder.endpointIdentificationAlgorithm(null);
        try {
            return builder.sslProvider(SslProvider.JDK).protocols(settings.protocols()).build();
        } catch (SSLException | IllegalArgumentException e) {
            throw invalid(source, "tls.certificate.file", settings.certificate(), e);
        }
    }

    static List<X509Certificate> readCas(String source, Path file) {
        try {
            return List.of(Pem.readCertificates(file));
        } catch (IOException | GeneralSecurityException e) {
            throw invalid(source, "tls.client.ca.file", file, e);
        }
    }

    /** Adds TLS to a new outbound channel. */
    void install(Channel channel) {
        install(
                channel,
                server == null
                        ? context.newHandler(channel.alloc())
                        : context.newHandler(channel.alloc(), server.host(), server.port()));
    }

    /**
     * Adds TLS to the pipeline, ahead of the transport's handlers, with a ten-second handshake
     * timeout. A {@code close_notify} closes the channel like a TCP half-close, because the peer
     * may be waiting for ours.
     */
    static void install(Channel channel, SslHandler handler) {
        channel.pipeline().addLast(handler, CLOSE_NOTIFY_HANDLER);
    }

    @Sharable
    private static final class CloseNotifyHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event)
                throws Exception {
            if (event instanceof SslCloseCompletionEvent) {
                context.close();
            }
            super.userEventTriggered(context, event);
        }
    }

    /** Returns the peer's certificate chain; empty if it presented none or TLS is not used. */
    static List<X509Certificate> peerCertificates(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return List.of();
        }
        try {
            Certificate[] chain = handler.engine().getSession().getPeerCertificates();
            return Stream.of(chain).map(X509Certificate.class::cast).toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    private static void requireReadable(String source, String key, Path file) {
        if (!Files.isReadable(file)) {
            throw new ConfigException(source, key, file, "a readable PEM file");
        }
    }

    static ConfigException invalid(String source, String key, Path file, Exception error) {
        Throwable cause = error.getCause() == null ? error : error.getCause();
        return new ConfigException(source, key, file, "valid PEM (" + cause.getMessage() + ")");
    }
}
