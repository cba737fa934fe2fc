package io.patchbay.jwt;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;

import io.patchbay.support.crypto.Ed25519;

import java.security.Key;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A JWS key selector that also supports Ed25519 keys. Thread-safe. */
final class VerificationKeySelector extends JWSVerificationKeySelector<SecurityContext> {
    private final JWKSource<SecurityContext> source;

    VerificationKeySelector(Set<JWSAlgorithm> algorithms, JWKSource<SecurityContext> source) {
        super(algorithms, source);
        this.source = source;
    }

    @Override
    public List<Key> selectJWSKeys(JWSHeader header, SecurityContext context)
            throws KeySourceException {
        if (!JWSAlgorithm.Family.ED.contains(header.getAlgorithm())) {
            return super.selectJWSKeys(header, context);
        }
        JWKMatcher matcher = createJWKMatcher(header);
        return matcher == null
                ? List.of()
                : source.get(new JWKSelector(matcher), context).stream()
                        .map(VerificationKeySelector::ed25519Key)
                        .flatMap(Optional::stream)
                        .toList();
    }

    private static Optional<Key> ed25519Key(JWK jwk) {
        return jwk instanceof OctetKeyPair pair && pair.getCurve().equals(Curve.Ed25519)
                ? Ed25519.decodeKey(pair.getDecodedX()).map(Key.class::cast)
                : Optional.empty();
    }
}
