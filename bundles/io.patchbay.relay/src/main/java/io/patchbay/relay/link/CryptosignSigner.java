package io.patchbay.relay.link;

import io.patchbay.relay.spec.CryptosignKeySpec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;

/**
 * Signs authentication challenges with the relay's Ed25519 key. Specification: Advanced Profile,
 * "Cryptosign-based Authentication".
 */
final class CryptosignSigner {
    /** The PKCS#8 encoding that precedes the 32-byte private key (RFC 8410). */
    private static final String PKCS8_PREFIX = "302e020100300506032b657004220420";

    private static final HexFormat HEX = HexFormat.of();

    private final PrivateKey key;

    /**
     * Loads the private key from its configured source.
     *
     * @throws IOException if the key is missing or invalid
     */
    CryptosignSigner(CryptosignKeySpec spec, Path base) throws IOException {
        var encoded = new PKCS8EncodedKeySpec(HEX.parseHex(PKCS8_PREFIX + spec.loadKey(base)));
        try {
            key = KeyFactory.getInstance("Ed25519").generatePrivate(encoded);
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to load the Ed25519 private key", e);
        }
    }

    /**
     * Returns the hex-encoded signature of {@code CHALLENGE.extra.challenge}, followed by the
     * challenge.
     *
     * @throws InvalidOptionException if the challenge is missing or malformed
     */
    String signChallenge(Dict extra) {
        String challenge = extra.string("challenge", "");
        if (!CryptosignKeySpec.isKey(challenge)) {
            throw new InvalidOptionException("challenge", challenge, CryptosignKeySpec.KEY_FORMAT);
        }
        try {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(key);
            signature.update(HEX.parseHex(challenge));
            return HEX.formatHex(signature.sign()) + challenge;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to sign the cryptosign challenge", e);
        }
    }
}
