package io.patchbay.net;

import io.netty.handler.ssl.SslContextBuilder;
import io.patchbay.api.config.ConfigException;
import io.patchbay.pki.Pem;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager that selects the server certificate by SNI (RFC 6066 section 3), defaulting to the
 * first one. Immutable.
 */
final class SniCertificateSelector extends X509ExtendedKeyManager {
    private static final int DNS_NAME = 2;

    private record Entry(
            String alias, Path file, List<String> names, X509Certificate[] chain, PrivateKey key) {
        String keyType() {
            return chain[0].getPublicKey().getAlgorithm();
        }

        boolean matchesHost(String host) {
            int dot = host.indexOf('.');
            String wildcard = dot < 0 ? host : "*" + host.substring(dot);
            return names.contains(host) || names.contains(wildcard);
        }
    }

    private final String source;
    private final List<Entry> entries;

    /**
     * Loads the certificates and keys.
     *
     * @param source the configuration file name, for error messages
     * @throws ConfigException if a file is unreadable or invalid
     */
    SniCertificateSelector(String source, List<CertificateKeyFiles> files) {
        this.source = source;
        var loaded = new ArrayList<Entry>();
        for (CertificateKeyFiles keyFiles : files) {
            loaded.add(read(keyFiles, String.valueOf(loaded.size())));
        }
        this.entries = List.copyOf(loaded);
    }

    /** Returns the server certificates without their chains. */
    List<X509Certificate> certificates() {
        return entries.stream().map(entry -> entry.chain[0]).toList();
    }

    /** Returns the certificates that follow the server certificates in their chains. */
    List<X509Certificate> intermediates() {
        return entries.stream().flatMap(entry -> Stream.of(entry.chain).skip(1)).toList();
    }

    /** Makes a client context present the first certificate. */
    void useDefaultCertificate(SslContextBuilder builder) {
        builder.keyManager(entries.getFirst().key, entries.getFirst().chain);
    }

    /** Returns whether a host name has certificates with different key types. */
    boolean hasAlternativeKeyTypes() {
        return entries.stream()
                .flatMap(entry -> entry.names.stream())
                .anyMatch(host -> matching(host).map(Entry::keyType).distinct().count() > 1);
    }

    private Stream<Entry> matching(String host) {
        return entries.stream().filter(entry -> entry.matchesHost(host));
    }

    /** Returns whether all server certificates are expired or not yet valid. */
    private boolean isUnusable(Instant now) {
        return entries.stream().noneMatch(entry -> isValid(entry.chain[0], now));
    }

    /**
     * Rejects certificates that are expired or not yet valid. Those that are already in use are
     * tolerated, so that they do not block the renewal of the others.
     *
     * @throws ConfigException if these certificates must not replace those in use
     */
    void checkReplaces(SniCertificateSelector inUse, Instant now) {
        if (inUse.isUnusable(now)) {
            return;
        }
        List<X509Certificate> known =
                inUse.entries.stream().flatMap(entry -> Stream.of(entry.chain)).toList();
        for (Entry entry : entries) {
            for (X509Certificate certificate : entry.chain) {
                if (!isValid(certificate, now) && !known.contains(certificate)) {
                    String expected =
                            "a certificate that is valid now (%s is valid from %s to %s)"
                                    .formatted(
                                            certificate.getSubjectX500Principal(),
                                            certificate.getNotBefore().toInstant(),
                                            certificate.getNotAfter().toInstant());
                    throw new ConfigException(source, TlsFiles.CERTIFICATE, entry.file, expected);
                }
            }
        }
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    private Entry read(CertificateKeyFiles keyFiles, String alias) {
        X509Certificate[] chain;
        try {
            chain = Pem.readCertificates(keyFiles.certificate());
        } catch (IOException | GeneralSecurityException e) {
            throw invalidFile(source, TlsFiles.CERTIFICATE, keyFiles.certificate(), e);
        }
        try {
            PrivateKey key = Pem.readPrivateKey(keyFiles.key(), chain[0]);
            return new Entry(alias, keyFiles.certificate(), names(chain[0]), chain, key);
        } catch (IOException | GeneralSecurityException e) {
            throw invalidFile(source, TlsFiles.KEY, keyFiles.key(), e);
        }
    }

    static ConfigException invalidFile(String source, String key, Path file, Exception cause) {
        String expected =
                Files.isReadable(file)
                        ? "valid PEM (" + cause.getMessage() + ")"
                        : "a readable PEM file";
        return new ConfigException(source, key, file, expected);
    }

    private static List<String> names(X509Certificate certificate)
            throws CertificateParsingException {
        var names = new ArrayList<String>();
        var alternatives = certificate.getSubjectAlternativeNames();
        for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
            if (alternative.get(0).equals(DNS_NAME)) {
                names.add(alternative.get(1).toString().toLowerCase(Locale.ROOT));
            }
        }
        return List.copyOf(names);
    }

    private Optional<Entry> entry(@Nullable String alias) {
        return entries.stream().filter(entry -> entry.alias.equals(alias)).findFirst();
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
        List<Entry> matching = matching(host(engine)).toList();
        return (matching.isEmpty() ? entries.subList(0, 1) : matching)
                .stream()
                        .filter(entry -> hasKeyType(keyType, entry))
                        .map(Entry::alias)
                        .findFirst()
                        .orElse(null);
    }

    private static boolean hasKeyType(String keyType, Entry entry) {
        String algorithm = entry.keyType();
        return keyType.equals(algorithm) || keyType.startsWith(algorithm + "_");
    }

    private static String host(SSLEngine engine) {
        if (engine.getHandshakeSession() instanceof ExtendedSSLSession session) {
            for (SNIServerName name : session.getRequestedServerNames()) {
                if (name instanceof SNIHostName host) {
                    return host.getAsciiName().toLowerCase(Locale.ROOT);
                }
            }
        }
        return "";
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return entry(alias).map(found -> found.chain.clone()).orElse(null);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return entry(alias).map(Entry::key).orElse(null);
    }

    @Override
    public @Nullable String chooseServerAlias(
            String keyType, Principal @Nullable [] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return entries.stream().map(Entry::alias).toArray(String[]::new);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
        return null;
    }
}
