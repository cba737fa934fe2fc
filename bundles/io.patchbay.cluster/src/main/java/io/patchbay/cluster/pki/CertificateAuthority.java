package io.patchbay.cluster.pki;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The certificate authority of a cluster. Generates certificates with the JDK's {@code keytool} in
 * a temporary key store.
 */
final class CertificateAuthority {
    private static final String ALIAS = "authority";
    private static final String PASSWORD_VARIABLE = "PATCHBAY_KEYTOOL_PASSWORD";
    private static final String CA_VALIDITY_DAYS = "3650";
    private static final String NODE_VALIDITY_DAYS = "730";

    private final KeyPairFiles files;
    private final String password = UUID.randomUUID().toString();

    CertificateAuthority(KeyPairFiles files) {
        this.files = files;
    }

    /** Generates the CA key and its self-signed certificate. */
    void create() throws IOException {
        var extensions =
                List.of("-ext", "bc:critical=ca:true", "-ext", "ku:critical=keyCertSign,cRLSign");
        generate(ALIAS, "Patchbay cluster authority", CA_VALIDITY_DAYS, extensions, files);
    }

    /** Issues a certificate for the named node. */
    void issue(String name, KeyPairFiles target) throws IOException {
        var options = new ArrayList<>(List.of("-signer", ALIAS));
        options.addAll(List.of("-ext", "ku:critical=digitalSignature"));
        options.addAll(List.of("-ext", "eku=serverAuth,clientAuth"));
        generate("node", name, NODE_VALIDITY_DAYS, options, target);
    }

    /** Generates a key pair in a temporary key store and exports it. */
    private void generate(
            String alias, String name, String days, List<String> options, KeyPairFiles target)
            throws IOException {
        Path directory = Files.createTempDirectory("patchbay");
        Path store = directory.resolve("keys.p12");
        try {
            if (!alias.equals(ALIAS)) {
                importAuthority(store);
            }
            runKeytool(store, alias, name, days, options);
            export(store, alias, target);
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to generate the certificate: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(store);
            Files.delete(directory);
        }
    }

    /** Writes a key store with the CA key, which signs a node certificate. */
    private void importAuthority(Path store) throws IOException, GeneralSecurityException {
        var keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        Certificate[] chain = {files.readCertificate()};
        keys.setKeyEntry(ALIAS, files.readKey(), password.toCharArray(), chain);
        try (OutputStream out = Files.newOutputStream(store)) {
            keys.store(out, password.toCharArray());
        }
    }

    private void runKeytool(
            Path store, String alias, String name, String days, List<String> options)
            throws IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-alias", alias, "-dname", "CN=" + name));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-validity", days));
        // A node whose clock is behind would reject a certificate that starts now.
        command.addAll(List.of("-startdate", "-1d"));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString()));
        command.addAll(List.of("-storepass:env", PASSWORD_VARIABLE));
        command.addAll(options);
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put(PASSWORD_VARIABLE, password);
        Process keytool = builder.start();
        try (InputStream output = keytool.getInputStream()) {
            String outputText = new String(output.readAllBytes(), StandardCharsets.UTF_8);
            if (keytool.waitFor() != 0) {
                throw new IOException("keytool failed: " + outputText.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for keytool", e);
        }
    }

    private void export(Path store, String alias, KeyPairFiles target)
            throws IOException, GeneralSecurityException {
        var keys = KeyStore.getInstance(store.toFile(), password.toCharArray());
        target.write(
                (X509Certificate) keys.getCertificate(alias),
                (PrivateKey) keys.getKey(alias, password.toCharArray()));
    }
}
