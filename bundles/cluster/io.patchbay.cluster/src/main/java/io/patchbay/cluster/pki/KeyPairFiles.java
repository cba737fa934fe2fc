package io.patchbay.cluster.pki;

import io.patchbay.pki.Pem;
import io.patchbay.support.disk.PrivateFiles;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/**
 * The PEM files of a certificate and its private key.
 *
 * @param key the PKCS#8 key file, readable only by its owner
 */
record KeyPairFiles(Path certificate, Path key) {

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
        return Pem.readCertificates(certificate)[0];
    }

    PrivateKey readKey() throws IOException, GeneralSecurityException {
        return Pem.readPrivateKey(key, readCertificate());
    }

    void write(X509Certificate newCertificate, PrivateKey privateKey)
            throws IOException, GeneralSecurityException {
        Files.writeString(PrivateFiles.createFile(key), Pem.encode(privateKey));
        Files.writeString(certificate, Pem.encode(newCertificate));
    }
}
