package io.patchbay.cluster.pki;

import io.patchbay.support.io.PrivateFiles;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;

/**
 * The PEM files of a certificate and its private key.
 *
 * @param key the PKCS#8 key file, readable only by its owner
 */
record KeyPairFiles(Path certificate, Path key) {
    private static final int PEM_LINE_LENGTH = 64;

    static KeyPairFiles in(Path directory, String name) {
        return new KeyPairFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    }

    /**
     * Protects files that may be in use from being overwritten.
     *
     * @throws IOException if either file exists
     */
    void requireAbsent() throws IOException {
        for (Path file : new Path[] {certificate, key}) {
            if (Files.exists(file)) {
                throw new FileAlreadyExistsException(
                        file + " already exists; remove it first if it is no longer needed");
            }
        }
    }

    X509Certificate readCertificate() throws IOException, GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(Files.readAllBytes(certificate)));
    }

    PrivateKey readKey() throws IOException, GeneralSecurityException {
        String base64 = Files.readString(key).replaceAll("-----[^-]*-----", "");
        var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64));
        String algorithm = readCertificate().getPublicKey().getAlgorithm();
        return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
    }

    void write(X509Certificate newCertificate, PrivateKey privateKey)
            throws IOException, GeneralSecurityException {
        Files.writeString(
                PrivateFiles.createFile(key), pem("PRIVATE KEY", privateKey.getEncoded()));
        Files.writeString(certificate, pem("CERTIFICATE", newCertificate.getEncoded()));
    }

    private static String pem(String label, byte[] content) {
        var base64 =
                Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
    }
}
