package io.patchbay.security.key;

import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;

/** Parses PEM-encoded P-256 private keys in PKCS #8 or SEC 1 format (RFC 7468, RFC 5915). */
final class P256KeyParser {

    private P256KeyParser() {}

    /**
     * Returns the private scalar of a key.
     *
     * @throws IOException if the text is not a P-256 private key; the message contains no key
     *     material
     */
    static BigInteger read(String text) throws IOException {
        try (var reader = new PemReader(new StringReader(text))) {
            PemObject pem = reader.readPemObject();
            if (pem == null) {
                throw new IOException("not PEM-encoded");
            }
            return switch (pem.getType()) {
                case "PRIVATE KEY" -> pkcs8(PrivateKeyInfo.getInstance(pem.getContent()));
                case "EC PRIVATE KEY" -> sec1(ECPrivateKey.getInstance(pem.getContent()));
                default -> throw new IOException("not a private key");
            };
        } catch (RuntimeException e) {
            throw new IOException("malformed key encoding");
        }
    }

    private static BigInteger pkcs8(PrivateKeyInfo info) throws IOException {
        var algorithm = info.getPrivateKeyAlgorithm();
        if (!algorithm.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)) {
            throw new IOException("not an elliptic curve key");
        }
        checkCurve(algorithm.getParameters());
        return ECPrivateKey.getInstance(info.parsePrivateKey()).getKey();
    }

    private static BigInteger sec1(ECPrivateKey key) throws IOException {
        checkCurve(key.getParametersObject());
        return key.getKey();
    }

    private static void checkCurve(Object parameters) throws IOException {
        if (!(parameters instanceof ASN1ObjectIdentifier curve)
                || !curve.equals(SECObjectIdentifiers.secp256r1)) {
            throw new IOException("the curve is not P-256");
        }
    }
}
