package io.patchbay.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate and its private key, generated with the JDK's {@code keytool}.
 *
 * @param certificate the certificate file in PEM format
 * @param key the PKCS#8 private key file in PEM format
 */
public record TestCertificate(Path certificate, Path key, KeyStore store) {
    private static final String PASSWORD = "for-tests-only";
    private static final int TIMEOUT_S = 60;
    private static final int PEM_LINE_LENGTH = 64;

    /**
     * Generates a certificate for {@code localhost}.
     *
     * @param directory the output directory
     * @param name the common name, also used as the base name of the files
     */
    public static TestCertificate create(Path directory, String name) throws Exception {
        return create(directory, name, "localhost");
    }

    /**
     * Generates a certificate for a host name or a wildcard such as {@code *.example.com}.
     *
     * @param directory the output directory
     * @param name the common name, also used as the base name of the files
     */
    public static TestCertificate create(Path directory, String name, String host)
            throws Exception {
        return create(directory, name, host, "EC");
    }

    /**
     * Generates a certificate with the given type of key.
     *
     * @param algorithm a {@code keytool} key algorithm, such as {@code RSA} or {@code Ed25519}
     */
    public static TestCertificate create(Path directory, String name, String host, String algorithm)
            throws Exception {
        Path file = directory.resolve(name + ".p12");
        Files.deleteIfExists(file);
        generate(file, name, host, algorithm);
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, PASSWORD.toCharArray());
        }
        var certificate = store.getCertificate(name).getEncoded();
        var key = store.getKey(name, PASSWORD.toCharArray()).getEncoded();
        return new TestCertificate(
                writePem(directory.resolve(name + ".crt"), "CERTIFICATE", certificate),
                writePem(directory.resolve(name + ".key"), "PRIVATE KEY", key),
                store);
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

    private static void generate(Path file, String name, String host, String algorithm)
            throws Exception {
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        Process process =
                new ProcessBuilder(
                                keytool.toString(),
                                // These options more than halve the run time.
                                "-J-XX:TieredStopAtLevel=1",
                                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                                "-J-Djdk.security.defaultKeySize=RSA:2048",
                                "-genkeypair",
                                "-alias",
                                name,
                                "-keyalg",
                                algorithm,
                                "-dname",
                                "CN=" + name,
                                "-ext",
                                "san=dns:" + host + ",ip:127.0.0.1",
                                "-ext",
                                "bc:critical=ca:true",
                                "-validity",
                                "30",
                                "-storetype",
                                "PKCS12",
                                "-keystore",
                                file.toString(),
                                "-storepass",
                                PASSWORD)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException("keytool failed");
        }
    }

    private static Path writePem(Path file, String label, byte[] content) throws IOException {
        var base64 =
                Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(
                file,
                "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n");
    }
}
