package io.patchbay.identity.oidcclient;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Set;

/**
 * Validates ID tokens (OpenID Connect Core, section 3.1.3.7).
 *
 * @param nonce the nonce sent in the authentication request
 * @param keys the provider's JSON Web Key Set
 */
record IdTokenValidator(OidcProvider provider, String nonce, Map<String, Object> keys) {
    private static final int CLOCK_SKEW_S = 30;
    private static final Set<JWSAlgorithm> ALGORITHMS =
            Set.of(
                    JWSAlgorithm.RS256,
                    JWSAlgorithm.RS384,
                    JWSAlgorithm.RS512,
                    JWSAlgorithm.PS256,
                    JWSAlgorithm.PS384,
                    JWSAlgorithm.PS512,
                    JWSAlgorithm.ES256,
                    JWSAlgorithm.ES384,
                    JWSAlgorithm.ES512);

    /**
     * Validates an ID token and returns its claims.
     *
     * @throws OidcLoginException if the token is invalid
     */
    Map<String, Object> validate(String text) {
        try {
            SignedJWT token = SignedJWT.parse(text);
            JWTClaimsSet claims = token.getJWTClaimsSet();
            if (hasValidSignature(token) && hasValidClaims(claims)) {
                return claims.toJSONObject();
            }
        } catch (ParseException | JOSEException e) {
            throw new OidcLoginException(
                    502, "The identity provider returned an invalid ID token", e);
        }
        throw new OidcLoginException(502, "The identity provider returned an invalid ID token");
    }

    private boolean hasValidSignature(SignedJWT token) throws ParseException, JOSEException {
        JWSHeader header = token.getHeader();
        if (!ALGORITHMS.contains(header.getAlgorithm())) {
            return false;
        }
        var selector = new JWKSelector(JWKMatcher.forJWSHeader(header));
        for (JWK key : selector.select(JWKSet.parse(keys))) {
            if (key instanceof AsymmetricJWK pair
                    && token.verify(
                            new DefaultJWSVerifierFactory()
                                    .createJWSVerifier(header, pair.toPublicKey()))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasValidClaims(JWTClaimsSet claims) throws ParseException {
        Date expiry = claims.getExpirationTime();
        String authorizedParty = claims.getStringClaim("azp");
        return provider.issuer().toString().equals(claims.getIssuer())
                && claims.getAudience().contains(provider.clientId())
                && (authorizedParty == null || authorizedParty.equals(provider.clientId()))
                && expiry != null
                && expiry.toInstant().plusSeconds(CLOCK_SKEW_S).isAfter(Instant.now())
                && claims.getSubject() != null
                && nonce.equals(claims.getStringClaim("nonce"));
    }
}
