package io.patchbay.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.jwk.source.URLBasedJWKSetSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.MalformedURLException;
import java.net.URI;
import java.text.ParseException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Verifies the tokens of one issuer against its JWKS. Keys are fetched on demand, cached, and
 * fetched again for an unknown key ID. Because clients choose the key ID, fetches are limited to
 * two per interval. Thread-safe; blocks while fetching keys.
 */
final class TokenVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(TokenVerifier.class);
    private static final int MAX_AUTHID_LENGTH = 254;
    private static final int MAX_ROLES = 100;

    private final IssuerSettings settings;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    TokenVerifier(IssuerSettings settings) {
        this.settings = settings;
        Set<JWSAlgorithm> algorithms =
                settings.algorithms().stream().map(JWSAlgorithm::parse).collect(Collectors.toSet());
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(
                        JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        processor.setJWSKeySelector(
                new VerificationKeySelector(algorithms, cachingKeySource(settings)));
        processor.setJWSVerifierFactory(Ed25519Verifier.factory());
        var claims =
                new DefaultJWTClaimsVerifier<>(
                        settings.audiences(),
                        new JWTClaimsSet.Builder().issuer(settings.issuer()).build(),
                        Set.of("exp"),
                        Set.of());
        claims.setMaxClockSkew(settings.clockSkewS());
        processor.setJWTClaimsSetVerifier(claims);
    }

    private static JWKSource<SecurityContext> cachingKeySource(IssuerSettings settings) {
        return JWKSourceBuilder.create(jwksSource(settings))
                .cache(
                        TimeUnit.SECONDS.toMillis(settings.jwksCacheTtlS()),
                        settings.fetchTimeoutMs())
                .refreshAheadCache(false)
                .rateLimited(TimeUnit.SECONDS.toMillis(settings.jwksRateLimitS()))
                .build();
    }

    private static JWKSetSource<SecurityContext> jwksSource(IssuerSettings settings) {
        var retriever = new KeyRetriever(settings.fetchTimeoutMs());
        try {
            return settings.jwksUrl().isEmpty()
                    ? new DiscoveryJwksSource(settings, retriever)
                    : new URLBasedJWKSetSource<>(URI.create(settings.jwksUrl()).toURL(), retriever);
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e); // already validated
        }
    }

    /** Returns the token's {@code iss} claim without verifying the token. */
    static Optional<String> unverifiedIssuer(String token) {
        try {
            return Optional.ofNullable(SignedJWT.parse(token).getJWTClaimsSet().getIssuer());
        } catch (ParseException e) {
            return Optional.empty();
        }
    }

    /**
     * Verifies a token and returns its subject, or empty if the token is invalid.
     *
     * @throws WampException if the keys cannot be fetched
     */
    Optional<JwtSubject> verify(String token) {
        try {
            return verify(processor.process(token, null));
        } catch (RateLimitReachedException e) {
            return Optional.empty(); // unknown key ID; refetch is rate-limited
        } catch (KeySourceException e) {
            LOG.warn(
                    "Failed to fetch the JWKS of issuer {}: {}", settings.issuer(), e.getMessage());
            throw new WampException(WampError.UNAVAILABLE, Payload.EMPTY);
        } catch (ParseException | BadJOSEException | JOSEException e) {
            LOG.debug("Rejected a JWT from issuer {}: {}", settings.issuer(), e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<JwtSubject> verify(JWTClaimsSet claims) {
        if (!(claims.getClaim(settings.authidClaim()) instanceof String authid)
                || authid.isEmpty()
                || authid.length() > MAX_AUTHID_LENGTH) {
            return Optional.empty();
        }
        long expiresAt = claims.getExpirationTime().toInstant().getEpochSecond();
        if (settings.rolesClaim().isEmpty()) {
            return Optional.of(new JwtSubject(authid, List.of(), expiresAt));
        }
        List<String> roles = roles(claims);
        return roles.isEmpty()
                ? Optional.empty()
                : Optional.of(new JwtSubject(authid, roles, expiresAt));
    }

    private List<String> roles(JWTClaimsSet claims) {
        return toStringList(claimAt(claims.getClaims(), settings.rolesClaim())).stream()
                .map(
                        value ->
                                settings.rolesMap().isEmpty()
                                        ? value
                                        : settings.rolesMap().get(value))
                .filter(Objects::nonNull)
                .map(role -> role.toLowerCase(Locale.ROOT))
                .distinct()
                .limit(MAX_ROLES)
                .toList();
    }

    /** Looks up a claim by its literal name, falling back to a dot-separated path. */
    private static @Nullable Object claimAt(Map<?, ?> claims, String path) {
        if (claims.containsKey(path)) {
            return claims.get(path);
        }
        int dot = path.indexOf('.');
        return dot > 0 && claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner
                ? claimAt(inner, path.substring(dot + 1))
                : null;
    }

    /** Returns the non-empty strings in a collection or a space-separated string. */
    private static List<String> toStringList(@Nullable Object value) {
        return switch (value) {
            case String text -> Arrays.stream(text.split(" ")).filter(s -> !s.isEmpty()).toList();
            case Collection<?> values ->
                    values.stream()
                            .filter(String.class::isInstance)
                            .map(String.class::cast)
                            .filter(s -> !s.isEmpty())
                            .toList();
            case null, default -> List.of();
        };
    }
}
