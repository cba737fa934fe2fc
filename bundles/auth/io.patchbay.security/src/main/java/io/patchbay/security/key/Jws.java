package io.patchbay.security.key;

import com.nimbusds.jose.JWSObject;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.text.ParseException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A JSON Web Signature in compact serialization (RFC 7515). Its claims and key ID are untrusted
 * until verified with {@link #isSignedBy}. Thread-safe.
 */
public final class Jws {
    private static final int MAX_TOKEN_LENGTH = 16 << 10;

    /** Nimbus skips characters outside the Base64url alphabet instead of rejecting them. */
    private static final Pattern COMPACT = Pattern.compile("[\\w-]+\\.[\\w-]+\\.[\\w-]+");

    private final JWSObject jws;
    private final ConfigReader claims;

    private Jws(JWSObject jws) throws InvalidJsonException {
        this.jws = jws;
        this.claims = ConfigReader.of("claims", Json.readSmall(jws.getPayload().toBytes()));
    }

    /**
     * Parses an untrusted token without verifying it. Returns empty if it is malformed, too long or
     * has no key ID.
     */
    public static Optional<Jws> parse(String token) {
        if (token.length() > MAX_TOKEN_LENGTH || !COMPACT.matcher(token).matches()) {
            return Optional.empty();
        }
        try {

            JWSObject jws = JWSObject.parse(token);
            return jws.getHeader().getKeyID() == null
                    ? Optional.empty()
                    : Optional.of(new Jws(jws));
        } catch (ParseException | InvalidJsonException | RuntimeException e) {
            // Nimbus throws unchecked exceptions for some malformed headers.
            return Optional.empty();
        }
    }

    /** Returns the key ID from the header. */
    public String kid() {
        return jws.getHeader().getKeyID();
    }

    public ConfigReader claims() {
        return claims;
    }

    /** Verifies the signature. Takes a few hundred microseconds. */
    public boolean isSignedBy(SigningKey key) {
        return key.verify(jws);
    }
}
