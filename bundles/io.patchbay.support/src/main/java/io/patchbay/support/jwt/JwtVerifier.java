package io.patchbay.support.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;

import java.text.ParseException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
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
     * @param audiences the accepted audiences; a token must name at least one
     * @param clockSkewS the tolerance for {@code exp} and {@code nbf}, in seconds
     */
    public JwtVerifier(
            IssuerClient client,
            Collection<String> algorithms,
            Set<String> audiences,
            int clockSkewS) {
        IssuerClient.Options options = client.options();
        JWKSource<SecurityContext> keys =
                JWKSourceBuilder.create(new JwksSource(client))
                        .cache(options.cacheTtl().toMillis(), options.timeout().toMillis())
                        .refreshAheadCache(false)
                        .rateLimited(options.rateLimitInterval().toMillis())
                        .build();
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
                        new HashSet<>(audiences), // Nimbus calls contains(null)
                        new JWTClaimsSet.Builder().issuer(options.issuer()).build(),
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
     * @throws IssuerException if the keys cannot be fetched
     */
    public JWTClaimsSet verify(String token) throws BadJOSEException {
        try {
            JWTClaimsSet claims = processor.process(token, null);
            if (claims.getExpirationTime() == null) {
                throw new BadJWTException("The exp claim is missing or null");
            }
            return claims;
        } catch (RateLimitReachedException e) {
            throw new BadJWTException("The key is unknown and the JWKS rate limit is reached", e);
        } catch (KeySourceException e) {
            throw new IssuerException(String.valueOf(e.getMessage()));
        } catch (ParseException | JOSEException e) {
            throw new BadJWTException(e.getMessage(), e);
        }
    }

    private record JwksSource(IssuerClient client) implements JWKSetSource<SecurityContext> {
        @Override
        public JWKSet getJWKSet(
                JWKSetCacheRefreshEvaluator evaluator, long now, SecurityContext context)
                throws KeySourceException {
            try {
                return JWKSet.parse(client.fetchJwks().toCompletableFuture().join());
            } catch (CompletionException | ParseException e) {
                throw new KeySourceException(e.getMessage(), e);
            }
        }

        @Override
        public void close() {}
    }
}
