package io.patchbay.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;

import org.jspecify.annotations.Nullable;

import java.text.ParseException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Verifies the JWTs of one issuer against its JWKS. Keys are fetched on demand, cached, and fetched
 * again for an unknown key ID. Because clients choose the key ID, fetches are rate-limited.
 * Thread-safe; blocks while fetching keys.
 */
public final class JwtVerifier {
    /** Asymmetric algorithms only: with a shared secret, any verifier could also forge tokens. */
    public static final List<String> ALGORITHMS =
            List.of(
                    "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512",
                    "EdDSA", "Ed25519");

    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    /**
     * Creates a verifier.
     *
     * @param algorithms a subset of {@link #ALGORITHMS}
     * @param audiences the accepted audiences; a token must name at least one. If {@code null}, the
     *     caller must check for whom the token was issued
     * @param clockSkewS the tolerance for {@code exp} and {@code nbf}, in seconds
     */
    public JwtVerifier(
            IssuerClient client,
            Collection<String> algorithms,
            @Nullable Set<String> audiences,
            int clockSkewS) {
        JWKSource<SecurityContext> keys = (selector, context) -> selectKeys(client, selector);
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(
                        JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        processor.setJWSKeySelector(
                new VerificationKeySelector(
                        algorithms.stream().map(JWSAlgorithm::parse).collect(Collectors.toSet()),
                        keys));
        processor.setJWSVerifierFactory(Ed25519Verifier.factory());
        var claims =
                new DefaultJWTClaimsVerifier<>(
                        // Nimbus calls contains(null).
                        audiences == null ? null : new HashSet<>(audiences),
                        new JWTClaimsSet.Builder().issuer(client.issuer()).build(),
                        Set.of(),
                        Set.of());
        claims.setMaxClockSkew(clockSkewS);
        processor.setJWTClaimsSetVerifier(claims);
    }

    /**
     * Verifies the signature, {@code typ}, {@code iss}, {@code aud}, {@code exp} and {@code nbf} of
     * a token.
     *
     * @return the claims, which always include an expiration time
     * @throws BadJOSEException if the token is invalid, or its key is unknown and the rate limit is
     *     reached
     * @throws IssuerException if the issuer is unavailable and no cached key matches
     */
    public JWTClaimsSet verify(String token) throws BadJOSEException {
        try {
            JWTClaimsSet claims = processor.process(token, null);
            if (claims.getExpirationTime() == null) {
                throw new BadJWTException("The exp claim is missing or null");
            }
            return claims;
        } catch (ParseException | JOSEException e) {
            throw new BadJWTException(e.getMessage(), e);
        }
    }

    private static List<JWK> selectKeys(IssuerClient client, JWKSelector selector) {
        List<JWK> cached = selector.select(IssuerException.await(client.keys().get()));
        return cached.isEmpty()
                ? selector.select(IssuerException.await(client.keys().refresh()))
                : cached;
    }
}
