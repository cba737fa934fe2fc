package io.patchbay.cli.connection;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.pki.Pem;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The optional PEM files with the trusted CA certificates, the client certificate and its private
 * key.
 */
record ClientTlsFiles(
        Optional<Path> caCertificates, Optional<Path> certificate, Optional<Path> key) {
    private static final char[] NO_PASSWORD = {};

    /**
     * Loads the files, or returns empty if none is configured.
     *
     * @param settings the reader that reports invalid files
     */
    Optional<SSLContext> createContext(ConfigReader settings) {
        if (caCertificates.isEmpty() && certificate.isEmpty()) {
            return Optional.empty();
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManagers(), trustManagers(), null);
            return Optional.of(context);
        } catch (GeneralSecurityException | IOException e) {
            throw settings.error("has invalid PEM files: " + e.getMessage());
        }
    }

    /** Returns the trust managers, or {@code null} to use the JVM's default trust store. */
    private TrustManager @Nullable [] trustManagers() throws GeneralSecurityException, IOException {
        if (caCertificates.isEmpty()) {
            return null;
        }
        KeyStore store = emptyStore();
        int index = 0;
        for (Certificate caCertificate : Pem.readCertificates(caCertificates.get())) {
            store.setCertificateEntry("authority" + index++, caCertificate);
        }
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** Returns the key managers, or {@code null} if no client certificate is configured. */
    private KeyManager @Nullable [] keyManagers() throws GeneralSecurityException, IOException {
        if (certificate.isEmpty() || key.isEmpty()) {
            return null;
        }
        KeyStore store = emptyStore();
        X509Certificate[] chain = Pem.readCertificates(certificate.get());
        store.setKeyEntry("router", Pem.readPrivateKey(key.get(), chain[0]), NO_PASSWORD, chain);
        var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
