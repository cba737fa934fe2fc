package io.patchbay.net.outbound;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.patchbay.api.internal.NodePaths;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.pki.Pem;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;

/** One version of a client's PEM files, with its TLS contexts. Thread-safe. */
final class ClientTls {
    private static final int MAX_CAUSES = 20;

    /** A file that cannot be used. The message contains nothing of its content. */
    static final class InvalidFileException extends Exception {
        private static final long serialVersionUID = 1;

        private final String key;

        InvalidFileException(String key, String message) {
            super(message);
            this.key = key;
        }

        String key() {
            return key;
        }
    }

    private interface Parser<T> {
        T parse(Path file) throws IOException, GeneralSecurityException;
    }

    private final List<X509Certificate> authorities;
    private final List<X509Certificate> chain;
    private final @Nullable PrivateKey key;
    private final Map<Trust, SSLContext> contexts = new ConcurrentHashMap<>();

    /** The JDK reports the server's alert only as text, and a connection reset may hide it. */
    private volatile boolean isCertificateRequested;

    private ClientTls(
            List<X509Certificate> authorities,
            List<X509Certificate> chain,
            @Nullable PrivateKey key) {
        this.authorities = authorities;
        this.chain = chain;
        this.key = key;
    }

    /** Reads the files. Blocks. */
    static ClientTls load(ConnectionSettings settings, Path base) throws InvalidFileException {
        List<X509Certificate> authorities =
                certificates(
                        ConnectionSettings.CA_FILE,
                        settings.caFile().map(file -> NodePaths.resolve(base, file)));
        List<X509Certificate> chain =
                certificates(
                        ConnectionSettings.CERTIFICATE_FILE,
                        settings.certificateFile().map(file -> NodePaths.resolve(base, file)));
        if (settings.keyFile().isEmpty()) {
            return new ClientTls(authorities, chain, null);
        }
        PrivateKey key =
                read(
                        ConnectionSettings.KEY_FILE,
                        NodePaths.resolve(base, settings.keyFile().get()),
                        file -> Pem.readPrivateKey(file, chain.getFirst()));
        return new ClientTls(authorities, chain, key);
    }

    private static List<X509Certificate> certificates(String key, Optional<Path> file)
            throws InvalidFileException {
        return file.isEmpty() ? List.of() : List.of(read(key, file.get(), Pem::readCertificates));
    }

    private static <T> T read(String key, Path file, Parser<T> parser) throws InvalidFileException {
        // Reading a pipe or device could stop the reloading of all clients.
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new InvalidFileException(key, "the file is missing or unreadable");
        }
        try {
            return parser.parse(file);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            boolean isKey = key.equals(ConnectionSettings.KEY_FILE);
            throw new InvalidFileException(
                    key, isKey ? String.valueOf(e.getMessage()) : "no valid certificate found");
        }
    }

    /**
     * Returns the expiry of the {@code client} chain and of the last {@code ca}. An earlier CA is
     * no cause for alarm, because files keep old CAs during a rollover.
     */
    Map<String, Instant> expiries() {
        var expiries = new HashMap<String, Instant>();
        notAfter(chain).min(Comparator.naturalOrder()).ifPresent(it -> expiries.put("client", it));
        notAfter(authorities)
                .max(Comparator.naturalOrder())
                .ifPresent(it -> expiries.put("ca", it));
        return expiries;
    }

    private static Stream<Instant> notAfter(List<X509Certificate> certificates) {
        return certificates.stream().map(certificate -> certificate.getNotAfter().toInstant());
    }

    /** Returns whether the client certificate and at least one CA are valid now. */
    boolean isCurrent() {
        return chain.stream().allMatch(ServerVerifier::isCurrent)
                && (authorities.isEmpty()
                        || authorities.stream().anyMatch(ServerVerifier::isCurrent));
    }

    /** Returns a context. May block while the JVM's trust store is loaded. */
    SSLContext context(Trust trust) {
        return contexts.computeIfAbsent(trust, this::createContext);
    }

    private SSLContext createContext(Trust trust) {
        try {
            TrustManager[] verifiers =
                    trust == Trust.ANY
                            ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers()
                            : new TrustManager[] {
                                new ServerVerifier(authorities, trust == Trust.CONFIGURED_AND_JVM)
                            };
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {new SingleKeyManager()}, verifiers, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the JVM's TLS configuration is invalid: " + e, e);
        }
    }

    /**
     * Names the cause of a TLS connection that failed before the server's first message.
     *
     * @param isHandshake whether the handshake is known to be incomplete
     */
    OutboundException explain(Throwable failure, boolean isHandshake) {
        OutboundException known = OutboundException.of(failure);
        if (known.reason() != Reason.CLOSED) {
            return known;
        }
        boolean isPlainText = hasCause(failure, NotSslRecordException.class);
        if (isCertificateRequested && !isPlainText) {
            String message = "the server asked for a client certificate and ended the connection; ";
            return new OutboundException(
                    Reason.CLIENT_CERTIFICATE, message + certificateAdvice(), failure, isHandshake);
        }
        boolean isAlert =
                hasCause(failure, SSLHandshakeException.class)
                        && !hasCause(failure, EOFException.class)
                        && !hasCause(failure, SocketException.class);
        if (isHandshake && !isAlert) {
            String message = "the TLS handshake failed; check that the port uses TLS";
            return new OutboundException(Reason.WRONG_PROTOCOL, message, failure, true);
        }
        if (hasCause(failure, SSLException.class)) {
            String message = "the TLS handshake failed: " + known.getMessage();
            return new OutboundException(Reason.TLS, message, failure, isHandshake);
        }
        return known;
    }

    private String certificateAdvice() {
        if (chain.isEmpty()) {
            return "set tls_certificate_file and tls_key_file";
        }
        return chain.stream().allMatch(ServerVerifier::isCurrent)
                ? "check that it trusts the issuer of tls_certificate_file"
                : "tls_certificate_file has expired or is not yet valid";
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(type::isInstance);
    }

    /** Presents the client certificate, if there is one, and notes that the server asked for it. */
    private final class SingleKeyManager extends X509ExtendedKeyManager {
        private @Nullable String choose(String[] keyTypes) {
            isCertificateRequested = true;
            return key != null && List.of(keyTypes).contains(key.getAlgorithm()) ? "client" : null;
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] keyTypes, Principal[] issuers, Socket socket) {
            return choose(keyTypes);
        }

        @Override
        public @Nullable String chooseEngineClientAlias(
                String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return choose(keyTypes);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain.toArray(X509Certificate[]::new);
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(
                String keyType, Principal[] issuers, Socket socket) {
            return null;
        }
    }
}
