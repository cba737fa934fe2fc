package io.patchbay.testsupport;

import io.patchbay.pki.CertificateRequest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate and its private key.
 *
 * @param certificate the certificate file in PEM format
 * @param key the PKCS#8 private key file in PEM format
 */
public record TestCertificate(Path certificate, Path key, KeyStore store) {
    private static final String PASSWORD = "for-tests-only";
    private static final int PEM_LINE_LENGTH = 64;

    /**
     * Generates a certificate for {@code localhost}.
     *
     * @param directory the output directory
     * @param name the common name, also used as the base name of the files
     */
    public static TestCertificate create(Path directory, String name) {
        return create(directory, name, "localhost");
    }

    /**
     * Generates a certificate for a host name or a wildcard such as {@code *.example.com}.
     *
     * @param directory the output directory
     * @param name the common name, also used as the base name of the files
     */
    public static TestCertificate create(Path directory, String name, String host) {
        return create(directory, name, host, "EC");
    }

    /**
     * Generates a certificate with the given type of key.
     *
     * @param algorithm a key algorithm, such as {@code RSA} or {@code Ed25519}
     */
    public static TestCertificate create(
            Path directory, String name, String host, String algorithm) {
        return create(directory, name, host, algorithm, Instant.now().minus(Duration.ofHours(1)));
    }

    /** Generates a certificate for {@code localhost} whose 30 days of validity start as given. */
    public static TestCertificate validFrom(Path directory, String name, Instant start) {
        return create(directory, name, "localhost", "EC", start);
    }

    private static TestCertificate create(
            Path directory, String name, String host, String algorithm, Instant start) {
        try {
            Files.createDirectories(directory);
            var generator = KeyPairGenerator.getInstance(algorithm);
            if (algorithm.equals("RSA")) {
                generator.initialize(2048); // the default size takes seconds
            }
            KeyPair keys = generator.generateKeyPair();
            Instant end = start.plus(Duration.ofDays(30));
            Certificate certificate =
                    new CertificateRequest(
                                    name, keys.getPublic(), start, end, List.of(host, "127.0.0.1"))
                            .selfSigned(keys.getPrivate());
            return write(directory, name, keys, certificate);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("Cannot generate the certificate " + name, e);
        }
    }

    /** Issues a certificate for {@code localhost} that is valid for as long as this one. */
    public TestCertificate issue(Path directory, String name) {
        try {
            String alias = store.aliases().nextElement();
            var issuer = (X509Certificate) store.getCertificate(alias);
            KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
            Certificate issued =
                    new CertificateRequest(
                                    name,
                                    keys.getPublic(),
                                    issuer.getNotBefore().toInstant(),
                                    issuer.getNotAfter().toInstant(),
                                    List.of("localhost", "127.0.0.1"))
                            .signedBy(
                                    issuer,
                                    (PrivateKey) store.getKey(alias, PASSWORD.toCharArray()));
            return write(directory, name, keys, issued);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("Cannot generate the certificate " + name, e);
        }
    }

    private static TestCertificate write(
            Path directory, String name, KeyPair keys, Certificate certificate)
            throws IOException, GeneralSecurityException {
        // PKCS12 would derive a key with 10,000 iterations for every use of the entry.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry(
                name, keys.getPrivate(), PASSWORD.toCharArray(), new Certificate[] {certificate});
        return new TestCertificate(
                writePem(directory.resolve(name + ".crt"), "CERTIFICATE", certificate.getEncoded()),
                writePem(
                        directory.resolve(name + ".key"),
                        "PRIVATE KEY",
                        keys.getPrivate().getEncoded()),
                store);
    }

    /** Returns the lines of a {@code .cfg} file with which a listener presents this certificate. */
    public String settings() {
        return "tls.certificate.file = " + certificate + "\ntls.key.file = " + key + "\n";
    }

    /**
     * Returns a client context that presents this certificate and trusts the given server
     * certificate.
     */
    public SSLContext trusting(TestCertificate server) throws GeneralSecurityException {
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        try {
            trusted.load(null, null);
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
        trusted.setCertificateEntry(
                "server", server.store.getCertificate(server.store.aliases().nextElement()));
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** Returns key managers that present this certificate. */
    public KeyManager[] keyManagers() throws GeneralSecurityException {
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        return keys.getKeyManagers();
    }

    private static Path writePem(Path file, String label, byte[] content) throws IOException {
        var base64 =
                Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(
                file,
                "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n");
    }
}
