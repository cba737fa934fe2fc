package io.patchbay.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.StringWriter;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.time.Instant;
import java.util.List;

class PrivateKeysTest {
    @ParameterizedTest
    @CsvSource({
        "RSA, 2048, RSA PRIVATE KEY",
        "EC, 256, EC PRIVATE KEY",
        "Ed25519, 255, PRIVATE KEY"
    })
    void parsesTraditionalFormatAndPkcs8(String algorithm, int bits, String label)
            throws Exception {
        var generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair keys = generator.generateKeyPair();
        var request =
                new CertificateRequest(
                        "a", keys.getPublic(), Instant.EPOCH, Instant.EPOCH, List.of());
        String certificate = pem(request.selfSigned(keys.getPrivate()));
        String traditional = pem(withCurve(keys.getPrivate()));
        assertThat(traditional).startsWith("-----BEGIN " + label);

        for (String text :
                List.of(traditional, pem(new JcaPKCS8Generator(keys.getPrivate(), null)))) {
            PrivateKey parsed =
                    KeyFactory.getInstance(algorithm)
                            .generatePrivate(PrivateKeys.parse(certificate + text));

            X509Certificate signed = request.selfSigned(parsed);
            signed.verify(keys.getPublic());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', no private key found",
        "PRIVATE KEY, AAAA, the private key is malformed",
        "RSA PRIVATE KEY, ?, the private key is malformed",
        "ENCRYPTED PRIVATE KEY, MAgwAwYBKgQBAA==, the private key is encrypted"
    })
    void rejectsUnusableKey(String label, String content, String message) {
        String text =
                label.isEmpty()
                        ? ""
                        : "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                                .formatted(label, content);

        assertThatThrownBy(() -> PrivateKeys.parse(text))
                .isInstanceOf(InvalidKeySpecException.class)
                .hasMessage(message);
    }

    @Test
    void acceptsKeyAsEditorsAndTemplatesLeaveIt() throws Exception {
        PrivateKey key = KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate();
        String text = pem(new JcaPKCS8Generator(key, null));
        String byteOrderMark = "\u00ef\u00bb\u00bf";
        String unknownBlock = pem(new PemObject("DH PARAMETERS", new byte[8]));

        for (String variant :
                List.of(
                        byteOrderMark + text,
                        text.indent(2),
                        text.replaceAll("\\R", " "),
                        unknownBlock + text)) {
            assertThat(PrivateKeys.parse(variant).getEncoded()).isEqualTo(key.getEncoded());
        }
    }

    /** The JDK omits the curve from the inner SEC1 structure, where OpenSSL includes it. */
    private static Object withCurve(PrivateKey key) throws IOException {
        if (!(key instanceof java.security.interfaces.ECPrivateKey ec)) {
            return key;
        }
        var sec1 = new ECPrivateKey(256, ec.getS(), SECObjectIdentifiers.secp256r1);
        return new PemObject("EC PRIVATE KEY", sec1.getEncoded());
    }

    private static String pem(Object content) throws IOException {
        var text = new StringWriter();
        try (var writer = new JcaPEMWriter(text)) {
            writer.writeObject(content);
        }
        return text.toString();
    }
}
