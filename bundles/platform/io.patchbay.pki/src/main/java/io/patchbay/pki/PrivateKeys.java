package io.patchbay.pki;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;

import java.io.IOException;
import java.io.StringReader;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses private keys in PEM format. Thread-safe. */
final class PrivateKeys {
    private static final Pattern KEY_BLOCK =
            Pattern.compile(
                    "(-----BEGIN [A-Z ]*PRIVATE KEY-----)(.*?)(-----END [A-Z ]*PRIVATE KEY-----)",
                    Pattern.DOTALL);

    private PrivateKeys() {}

    /**
     * Returns the first PKCS#8, PKCS#1 or SEC1 key in a text. Everything around it is ignored, and
     * so are indentation and missing line breaks.
     *
     * @throws InvalidKeySpecException if there is none, or it is malformed or encrypted; the
     *     message contains no key material
     */
    static PKCS8EncodedKeySpec parse(String pem) throws InvalidKeySpecException {
        Matcher found = KEY_BLOCK.matcher(pem);
        if (!found.find()) {
            throw new InvalidKeySpecException("no private key found");
        }
        // The parser expects each boundary at the start of a line, and fails on unknown blocks.
        String lines = String.join("\n", found.group(1), found.group(2).strip(), found.group(3));
        try (var parser = new PEMParser(new StringReader(lines))) {
            Object block = parser.readObject();
            if (block instanceof PrivateKeyInfo key) {
                return new PKCS8EncodedKeySpec(key.getEncoded());
            }
            if (block instanceof PEMKeyPair pair) {
                return new PKCS8EncodedKeySpec(pair.getPrivateKeyInfo().getEncoded());
            }
            if (block instanceof PEMEncryptedKeyPair
                    || block instanceof PKCS8EncryptedPrivateKeyInfo) {
                throw new InvalidKeySpecException("the private key is encrypted");
            }
        } catch (IOException | RuntimeException e) {
            throw new InvalidKeySpecException("the private key is malformed", e);
        }
        throw new InvalidKeySpecException("the private key is malformed");
    }
}
