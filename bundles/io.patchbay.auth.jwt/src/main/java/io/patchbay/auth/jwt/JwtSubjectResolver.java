package io.patchbay.auth.jwt;

import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.session.WampException;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.jwt.IssuerClient;
import io.patchbay.support.jwt.IssuerException;
import io.patchbay.support.jwt.JwtVerifier;
import io.patchbay.support.log.LogThrottle;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.text.ParseException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Verifies the tokens of one issuer and maps their claims to a subject. Thread-safe; blocks while
 * fetching keys.
 */
final class JwtSubjectResolver {
    private static final Logger LOG = LoggerFactory.getLogger(JwtSubjectResolver.class);
    private static final LogThrottle LOG_THROTTLE = new LogThrottle(3, 100);
    private static final int MAX_ROLES = 100;

    private final JwtIssuerSettings settings;
    private final JwtVerifier verifier;

    JwtSubjectResolver(BoundedHttpClient http, JwtIssuerSettings settings) {
        this.settings = settings;
        var client = new IssuerClient(http, settings.connection());
        this.verifier =
                new JwtVerifier(
                        client, settings.algorithms(), settings.audiences(), settings.clockSkewS());
    }

    /** Returns the token's {@code iss} claim without verifying the token. */
    static Optional<String> unverifiedIssuer(String token) {
        try {
            return Optional.ofNullable(SignedJWT.parse(token).getJWTClaimsSet().getIssuer());
        } catch (ParseException | RuntimeException e) {
            // Nimbus throws unchecked exceptions for some malformed headers.
            return Optional.empty();
        }
    }

    /**
     * Verifies a token and returns its subject, or empty if the token is invalid.
     *
     * @throws WampException if the keys cannot be fetched
     */
    Optional<JwtSubject> resolve(String token) {
        try {
            return subject(verifier.verify(token));
        } catch (IssuerException e) {
            if (LOG_THROTTLE.tryAcquire(settings.issuer(), System.nanoTime())) {
                LOG.warn(
                        "Failed to fetch the JWKS of issuer {}: {}; rejecting the login as unavailable",
                        settings.issuer(),
                        e.getMessage());
            }
            throw new WampException(WampError.UNAVAILABLE, Payload.EMPTY);
        } catch (BadJOSEException e) {
            LOG.debug("Rejected a JWT from issuer {}: {}", settings.issuer(), e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<JwtSubject> subject(JWTClaimsSet claims) {
        String subject = claims.getClaim(settings.authidClaim()) instanceof String text ? text : "";
        String authid = ExternalIds.of(settings.issuer(), subject).orElse(null);
        if (authid == null) {
            return Optional.empty();
        }
        long expiresAt = claims.getExpirationTime().toInstant().getEpochSecond();
        if (expiresAt <= Instant.now().getEpochSecond()) {
            // The token was accepted because of the clock skew tolerance, so its session needs it
            // too.
            expiresAt += settings.clockSkewS();
        }
        if (settings.rolesClaim().isEmpty()) {
            return Optional.of(new JwtSubject(subject, authid, List.of(), expiresAt));
        }
        List<String> roles = roles(claims);
        if (roles.isEmpty()) {
            LOG.debug(
                    "Rejected a JWT from issuer {}: the claim {} has no accepted role",
                    settings.issuer(),
                    settings.rolesClaim().orElse(""));
            return Optional.empty();
        }
        return Optional.of(new JwtSubject(subject, authid, roles, expiresAt));
    }

    private List<String> roles(JWTClaimsSet claims) {
        Map<String, String> mapping = settings.rolesMap();
        return toStringList(claimAt(claims.getClaims(), settings.rolesClaim().orElseThrow()))
                .stream()
                .map(value -> mapping.isEmpty() ? value : mapping.get(value))
                .filter(Objects::nonNull)
                .map(LetterCase::lower)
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
