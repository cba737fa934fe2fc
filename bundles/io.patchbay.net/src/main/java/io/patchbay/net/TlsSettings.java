package io.patchbay.net;

import io.netty.handler.ssl.ClientAuth;
import io.patchbay.api.config.ConfigReader;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The {@code tls.*} settings of a listener.
 *
 * @param keys one or more certificates with their keys, selected by SNI; the first is the default
 * @param clientCa the PEM file with the CAs trusted for client certificates
 * @param protocols the enabled TLS versions
 * @param applicationProtocols the ALPN protocol names (RFC 7301); empty to disable ALPN
 * @param provider the TLS implementation of the listener
 */
public record TlsSettings(
        List<CertificateKeyFiles> keys,
        Optional<Path> clientCa,
        ClientAuth clientAuth,
        List<String> protocols,
        List<String> applicationProtocols,
        TlsProvider provider) {

    private static final String CERTIFICATE = "tls.certificate.file";
    private static final String KEY = "tls.key.file";
    private static final String CLIENT_CA = "tls.client.ca.file";
    private static final String CLIENT_AUTH = "tls.client.auth";
    private static final String PROTOCOLS = "tls.protocols";

    /** Creates settings with one certificate, no ALPN and automatic provider selection. */
    public TlsSettings(
            Path certificate,
            Path key,
            Optional<Path> clientCa,
            ClientAuth clientAuth,
            List<String> protocols) {
        this(
                List.of(new CertificateKeyFiles(certificate, key)),
                clientCa,
                clientAuth,
                protocols,
                List.of(),
                TlsProvider.AUTO);
    }

    /** Returns the path of the first certificate. */
    public Path certificate() {
        return keys.get(0).certificate();
    }

    /** Returns the path of the first certificate's private key. */
    public Path key() {
        return keys.get(0).key();
    }

    /** Returns a copy that offers the given protocols through ALPN (RFC 7301). */
    TlsSettings withAlpnProtocols(List<String> names) {
        return new TlsSettings(keys, clientCa, clientAuth, protocols, names, provider);
    }

    /**
     * Parses the settings and resolves relative paths against the parent of {@code etc/}. Returns
     * empty if neither a certificate nor a key is configured.
     */
    static Optional<TlsSettings> of(ConfigReader settings) {
        List<Path> certificates = paths(settings, CERTIFICATE);
        List<Path> keys = paths(settings, KEY);
        if (certificates.isEmpty() && keys.isEmpty()) {
            rejectOptionsWithoutCertificate(settings);
            return Optional.empty();
        }
        if (certificates.isEmpty()) {
            throw settings.invalid(CERTIFICATE, "a PEM file, because " + KEY + " is set");
        }
        if (certificates.size() != keys.size()) {
            throw settings.invalid(KEY, "a PEM file for each entry of " + CERTIFICATE);
        }
        List<CertificateKeyFiles> pairs =
                IntStream.range(0, keys.size())
                        .mapToObj(i -> new CertificateKeyFiles(certificates.get(i), keys.get(i)))
                        .toList();
        Optional<Path> ca = settings.getPath(CLIENT_CA).map(baseDirectory()::resolve);
        String name = settings.getChoice("tls.provider", "auto", "boringssl", "jdk");
        TlsProvider provider = TlsProvider.valueOf(name.toUpperCase(Locale.ROOT));
        var tls =
                new TlsSettings(
                        pairs, ca, clientAuth(settings), protocols(settings), List.of(), provider);
        return Optional.of(tls);
    }

    private static void rejectOptionsWithoutCertificate(ConfigReader settings) {
        String expected = "a PEM file, because %s is set";
        if (!settings.getString(CLIENT_AUTH, "none").equals("none")) {
            throw settings.invalid(CERTIFICATE, expected.formatted(CLIENT_AUTH));
        }
        if (settings.getPath(CLIENT_CA).isPresent()) {
            throw settings.invalid(CERTIFICATE, expected.formatted(CLIENT_CA));
        }
        List<String> protocols = settings.getStringList(PROTOCOLS);
        if (!protocols.isEmpty() && !Set.copyOf(protocols).equals(Set.of("TLSv1.3", "TLSv1.2"))) {
            throw settings.invalid(CERTIFICATE, expected.formatted(PROTOCOLS));
        }
    }

    /** Returns the parent of {@code etc/}, which is not the router's working directory. */
    private static Path baseDirectory() {
        return Path.of(System.getProperty("patchbay.base", ""));
    }

    private static List<Path> paths(ConfigReader settings, String key) {
        try {
            return settings.getStringList(key).stream().map(baseDirectory()::resolve).toList();
        } catch (InvalidPathException e) {
            throw settings.invalid(key, "paths (" + e.getReason() + ")");
        }
    }

    private static ClientAuth clientAuth(ConfigReader settings) {
        ClientAuth auth =
                switch (settings.getChoice(CLIENT_AUTH, "none", "want", "need")) {
                    case "want" -> ClientAuth.OPTIONAL;
                    case "need" -> ClientAuth.REQUIRE;
                    default -> ClientAuth.NONE;
                };
        if (auth != ClientAuth.NONE && settings.getPath(CLIENT_CA).isEmpty()) {
            throw settings.invalid(CLIENT_CA, "a PEM file, because " + CLIENT_AUTH + " is enabled");
        }
        return auth;
    }

    private static List<String> protocols(ConfigReader settings) {
        List<String> protocols = settings.getStringList(PROTOCOLS);
        if (protocols.isEmpty() || !List.of("TLSv1.3", "TLSv1.2").containsAll(protocols)) {
            throw settings.invalid(PROTOCOLS, "TLSv1.3, TLSv1.2 or both");
        }
        return protocols;
    }
}
