package io.patchbay.auth.jwt;

import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.session.WampException;
import io.patchbay.jwt.ClaimMapping;
import io.patchbay.jwt.IssuerClient;
import io.patchbay.jwt.IssuerException;
import io.patchbay.jwt.JwtVerifier;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.slf4j.LoggerFactory;

import java.text.ParseException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Verifies the tokens of one issuer and maps their claims to a subject. Thread-safe; blocks while
 * fetching keys.
 */
final class JwtSubjectResolver {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(JwtSubjectResolver.class), 3, 100);

    private final JwtIssuerSettings settings;
    private final ClaimMapping mapping;
    private final JwtVerifier verifier;

    JwtSubjectResolver(IssuerClient client, JwtIssuerSettings settings) {
        this.settings = settings;
        this.mapping = settings.claimMapping();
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
     * Verifies a token and accepts its subject, or rejects it with a reason.
     *
     * @throws WampException if the keys cannot be fetched
     */
    AuthOutcome resolve(AuthRequest request, String token) {
        try {
            JWTClaimsSet claims = verifier.verify(token);
            var subject =
                    new JwtSubject(
                            mapping.user(claims.getClaims()), sessionEnd(claims), client(claims));
            return subject.matchesAuthid(request)
                    ? new AuthOutcome.Accepted(subject.identity(request.realm()))
                    : new AuthOutcome.Rejected(
                            "the authid differs from the claim '" + mapping.subjectClaim() + "'");
        } catch (IssuerException e) {
            LOG.atWarn(settings.issuer())
                    .log(
                            "Failed to fetch the JWKS of issuer {}: {}; rejecting the login as unavailable",
                            settings.issuer(),
                            e.getMessage());
            throw new WampException(WampError.UNAVAILABLE, Payload.EMPTY);
        } catch (BadJOSEException e) {
            return new AuthOutcome.Rejected(String.valueOf(e.getMessage()));
        }
    }

    /**
     * A token that was accepted because of the clock skew tolerance needs it for its session too.
     */
    private long sessionEnd(JWTClaimsSet claims) {
        long expiresAt = claims.getExpirationTime().toInstant().getEpochSecond();
        return expiresAt > Instant.now().getEpochSecond()
                ? expiresAt
                : expiresAt + settings.clockSkewS();
    }

    /** Reads the claim of RFC 9068, OpenID Connect, Okta or Microsoft Entra ID. */
    private static String client(JWTClaimsSet claims) {
        return Stream.of("client_id", "azp", "cid", "appid")
                .map(claims::getClaim)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .findFirst()
                .orElse("");
    }
}
