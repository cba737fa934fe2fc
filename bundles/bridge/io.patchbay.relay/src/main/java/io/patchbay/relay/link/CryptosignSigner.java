package io.patchbay.relay.link;

import io.patchbay.relay.spec.CryptosignKeySpec;
import io.patchbay.support.crypto.Ed25519;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Signs authentication challenges with the relay's Ed25519 key. Specification: Advanced Profile,
 * "Cryptosign-based Authentication".
 */
final class CryptosignSigner {

    private static final HexFormat HEX = HexFormat.of();

    private final byte[] key;

    /**
     * Loads the private key from its configured source.
     *
     * @throws IOException if the key is missing or invalid
     */
    CryptosignSigner(CryptosignKeySpec spec, Path base) throws IOException {
        key = HEX.parseHex(spec.loadKey(base));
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
        return HEX.formatHex(Ed25519.sign(key, HEX.parseHex(challenge))) + challenge;
    }
}
