package io.patchbay.bridge.mqtt;

import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The optional PEM files with the trusted CA certificates, the client certificate and its private
 * key.
 */
record PemFiles(Optional<Path> caCertificates, Optional<Path> certificate, Optional<Path> key) {
    private static final char[] NO_PASSWORD = {};

    static PemFiles of(ConfigReader settings) {
        var files =
                new PemFiles(
                        file(settings, "tls_ca_file"),
                        file(settings, "tls_certificate_file"),
                        file(settings, "tls_key_file"));
        if (files.certificate.isPresent() != files.key.isPresent()) {
            throw settings.invalid(
                    "tls_key_file", "both tls_certificate_file and tls_key_file, or neither");
        }
        return files;
    }

    private static Optional<Path> file(ConfigReader settings, String key) {
        Optional<Path> file = settings.findString(key).map(Path::of);
        if (file.isPresent() && !Files.isReadable(file.get())) {
            throw settings.invalid(key, "a readable PEM file");
        }
        return file;
    }

    boolean isConfigured() {
        return caCertificates.isPresent() || certificate.isPresent();
    }

    /** Returns the trust managers, or {@code null} to use the JVM's default trust store. */
    @Nullable TrustManagerFactory trustManagerFactory()
            throws GeneralSecurityException, IOException {
        if (caCertificates.isEmpty()) {
            return null;
        }
        KeyStore store = emptyStore();
        int index = 0;
        for (Certificate caCertificate : readCertificates(caCertificates.get())) {
            store.setCertificateEntry("authority" + index++, caCertificate);
        }
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory;
    }

    /** Returns the key managers, or {@code null} if no client certificate is configured. */
    @Nullable KeyManagerFactory keyManagerFactory() throws GeneralSecurityException, IOException {
        if (certificate.isEmpty() || key.isEmpty()) {
            return null;
        }
        KeyStore store = emptyStore();
        store.setKeyEntry(
                "router",
                readPrivateKey(key.get()),
                NO_PASSWORD,
                readCertificates(certificate.get()).toArray(new Certificate[0]));
        var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Collection<? extends Certificate> readCertificates(Path file)
            throws GeneralSecurityException, IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in);
        }
    }

    private static PrivateKey readPrivateKey(Path file)
            throws GeneralSecurityException, IOException {
        String base64 = Files.readString(file).replaceAll("-----[^-]+-----", "");
        var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64));
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (InvalidKeySpecException e) {
                // Try the next algorithm.
            }
        }
        throw new InvalidKeySpecException(file + " does not contain a PKCS#8 private key");
    }
}
