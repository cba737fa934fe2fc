package io.patchbay.bridge.mqtt;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.crypto.Pem;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The optional PEM files with the trusted CA certificates, the client certificate and its private
 * key.
 */
record MqttTlsFiles(Optional<Path> caCertificates, Optional<Path> certificate, Optional<Path> key) {
    private static final char[] NO_PASSWORD = {};

    static MqttTlsFiles of(ConfigReader settings) {
        Optional<Path> caCertificates = file(settings, "tls_ca_file");
        Optional<Path> certificate = file(settings, "tls_certificate_file");
        Optional<Path> key = file(settings, "tls_key_file");
        if (certificate.isPresent() != key.isPresent()) {
            throw settings.invalid(
                    "tls_key_file", "both tls_certificate_file and tls_key_file, or neither");
        }
        return new MqttTlsFiles(caCertificates, certificate, key);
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
    TrustManager @Nullable [] trustManagers() throws GeneralSecurityException, IOException {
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
    KeyManager @Nullable [] keyManagers() throws GeneralSecurityException, IOException {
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
