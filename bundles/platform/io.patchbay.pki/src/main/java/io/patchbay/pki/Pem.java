package io.patchbay.pki;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.KeySpec;
import java.util.Base64;
import java.util.regex.Pattern;

/** Reads and writes certificates and private keys in PEM format (RFC 7468). Reading blocks. */
public final class Pem {
    private static final Base64.Encoder BASE64_LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    /** The blocks that a combined file has besides its certificates. */
    private static final Pattern KEY_MATERIAL =
            Pattern.compile(
                    "(?s)-----BEGIN ([A-Z ]*(?:PRIVATE KEY|PARAMETERS))-----.*?-----END \\1-----");

    private Pem() {}

    /** Encodes a private key as unencrypted PKCS#8. */
    public static String encode(PrivateKey key) {
        return encode("PRIVATE KEY", key.getEncoded());
    }

    /** Encodes a certificate. */
    public static String encode(X509Certificate certificate) throws GeneralSecurityException {
        return encode("CERTIFICATE", certificate.getEncoded());
    }

    private static String encode(String label, byte[] der) {
        String base64 = BASE64_LINES.encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
    }

    /**
     * Reads all certificates of a file, in order. The file may also contain their key.
     *
     * @throws GeneralSecurityException if there is none or one is malformed
     */
    public static X509Certificate[] readCertificates(Path file)
            throws IOException, GeneralSecurityException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        byte[] withoutKey =
                KEY_MATERIAL.matcher(text).replaceAll("").getBytes(StandardCharsets.ISO_8859_1);
        X509Certificate[] chain =
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(withoutKey))
                        .stream()
                        .map(X509Certificate.class::cast)
                        .toArray(X509Certificate[]::new);
        if (chain.length == 0) {
            throw new GeneralSecurityException("no certificate found");
        }
        return chain;
    }

    /**
     * Reads the unencrypted PKCS#8, PKCS#1 or SEC1 private key that belongs to a certificate.
     *
     * @throws GeneralSecurityException if the key is invalid or does not match the certificate
     */
    public static PrivateKey readPrivateKey(Path file, X509Certificate certificate)
            throws IOException, GeneralSecurityException {
        PublicKey publicKey = certificate.getPublicKey();
        KeySpec encoded = PrivateKeys.parse(Files.readString(file, StandardCharsets.ISO_8859_1));
        PrivateKey privateKey =
                KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(encoded);
        if (!isKeyPair(publicKey, privateKey)) {
            throw new GeneralSecurityException("the private key does not match the certificate");
        }
        return privateKey;
    }

    private static boolean isKeyPair(PublicKey publicKey, PrivateKey key)
            throws GeneralSecurityException {
        Signature signature =
                Signature.getInstance(
                        switch (publicKey.getAlgorithm()) {
                            case "RSA" -> "SHA256withRSA";
                            case "EC" -> "SHA256withECDSA";
                            default -> publicKey.getAlgorithm();
                        });
        byte[] sample = {1};
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(sample);
        return signature.verify(signed);
    }
}
