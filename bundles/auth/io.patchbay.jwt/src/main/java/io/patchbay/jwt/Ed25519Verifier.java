package io.patchbay.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.proc.JWSVerifierFactory;
import com.nimbusds.jose.util.Base64URL;

import io.patchbay.support.crypto.Ed25519;

import java.security.Key;
import java.security.PublicKey;
import java.security.interfaces.EdECPublicKey;
import java.util.Set;

/**
 * An Ed25519 JWS verifier (RFC 8037) based on the JDK; the Nimbus verifier would require an
 * additional library. Not thread-safe.
 */
final class Ed25519Verifier extends BaseJWSProvider implements JWSVerifier {
    private static final Set<JWSAlgorithm> ALGORITHMS =
            Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519);

    private final PublicKey key;

    private Ed25519Verifier(PublicKey key) {
        super(ALGORITHMS);
        this.key = key;
    }

    /** Returns a verifier factory that supports Ed25519 in addition to the default key types. */
    static JWSVerifierFactory factory() {
        return new DefaultJWSVerifierFactory() {
            @Override
            public JWSVerifier createJWSVerifier(JWSHeader header, Key key) throws JOSEException {
                return key instanceof EdECPublicKey edKey
                        ? new Ed25519Verifier(edKey)
                        : super.createJWSVerifier(header, key);
            }
        };
    }

    /** Verifies the signature. Rejects headers with critical parameters, as none are supported. */
    @Override
    public boolean verify(JWSHeader header, byte[] signingInput, Base64URL signature) {
        return header.getCriticalParams() == null
                && ALGORITHMS.contains(header.getAlgorithm())
                && Ed25519.verify(key, signingInput, signature.decode());
    }
}
