package io.patchbay.security.dynamic;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.realm.RealmSecurity;
import io.patchbay.api.session.WampException;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Calls a realm's dynamic authenticators. The procedure receives the realm, authid and details, and
 * returns a role or a dictionary. Thread-safe and non-blocking.
 */
public final class DynamicAuthenticator {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicAuthenticator.class);
    private static final int MAX_STRING_LENGTH = 254;
    private static final int MAX_ROLES = 100;
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final int MAX_KEY_BYTES = 128;

    private final AuthProcedureClient procedureClient;
    private final RateLimitedLogger warnings = new RateLimitedLogger(LOG);

    public DynamicAuthenticator(AuthProcedureClient procedureClient) {
        this.procedureClient = procedureClient;
    }

    /**
     * Calls the authenticator and returns its result, or empty if it rejects the client or the call
     * fails. The stage fails only with {@link WampException} for {@code wamp.error.unavailable},
     * when no calls can currently be made.
     *
     * @param details the client's authentication details
     */
    public CompletionStage<Optional<DynamicAuthResult>> authenticate(
            RealmSecurity realm, Uri procedure, String authid, Map<String, Object> details) {
        Payload request = Payload.of(realm.uri().toString(), authid, details);
        return procedureClient
                .call(realm, procedure, request)
                .thenApply(result -> Optional.of(parseResult(realm.uri(), authid, result)))
                .exceptionally(failure -> handleFailure(realm, procedure, failure));
    }

    private Optional<DynamicAuthResult> handleFailure(
            RealmSecurity realm, Uri procedure, Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof WampException wampException) {
            if (wampException.error().equals(WampError.UNAVAILABLE)) {
                throw new CompletionException(wampException);
            }
            if (!wampException.error().equals(WampError.NO_SUCH_PROCEDURE)) {
                return Optional.empty(); // an error is the normal way to reject a client
            }
        }
        warnings.warn(realm.uri(), procedure, "rejecting authentication: " + cause);
        return Optional.empty();
    }

    private static DynamicAuthResult parseResult(Uri realm, String authid, Payload result) {
        Object first = result.args().isEmpty() ? null : result.args().get(0);
        if (first instanceof String role) {
            return new DynamicAuthResult(authid, roles(List.of(role)), Dict.EMPTY, null, null);
        }
        if (!(first instanceof Map<?, ?> map)) {
            throw invalid("the result", "a role or a dictionary");
        }
        Dict fields = Dict.of("answer", map).dict("answer");
        // Redirecting the client would let one tenant's procedure grant roles in another tenant.
        if (!PrincipalNames.normalize(getString(fields, "realm", realm.toString()))
                .equals(realm.toString())) {
            throw invalid("'realm'", "the realm that the client requested");
        }
        List<String> roles = fields.strings("roles");
        return new DynamicAuthResult(
                getString(fields, "authid", authid),
                roles(roles.isEmpty() ? List.of(getString(fields, "role", "")) : roles),
                fields.dict("extra"),
                fields.has("secret") ? craKey(fields) : null,
                fields.has("pubkey")
                        ? HexFormat.of().parseHex(getString(fields, "pubkey", ""))
                        : null);
    }

    /** Creates an exception that omits the invalid value, which may be a secret. */
    private static IllegalArgumentException invalid(String field, String expected) {
        return new IllegalArgumentException(field + " is not " + expected);
    }

    private static List<String> roles(List<String> names) {
        if (names.size() > MAX_ROLES || names.stream().anyMatch(name -> !isValidName(name))) {
            throw invalid("'role' or 'roles'", "up to " + MAX_ROLES + " names");
        }
        return names.stream().map(PrincipalNames::normalize).distinct().toList();
    }

    private static boolean isValidName(String name) {
        return !name.isEmpty() && name.length() <= MAX_STRING_LENGTH;
    }

    private static String getString(Dict fields, String key, String defaultValue) {
        Object value = fields.has(key) ? fields.get(key) : defaultValue;
        if (value instanceof String text && text.length() <= MAX_STRING_LENGTH) {
            return text;
        }
        throw invalid("'" + key + "'", "a string of up to " + MAX_STRING_LENGTH + " characters");
    }

    /**
     * Parses the WAMP-CRA key. The secret is the client's HMAC key: the salted password in Base64.
     */
    private static CraKey craKey(Dict fields) {
        return new CraKey(
                getString(fields, "salt", ""),
                getInt(fields, "iterations", MAX_ITERATIONS),
                getInt(fields, "keylen", MAX_KEY_BYTES),
                getString(fields, "secret", "").getBytes(StandardCharsets.UTF_8));
    }

    private static int getInt(Dict fields, String key, int max) {
        if (fields.get(key) instanceof Long number && number >= 1 && number <= max) {
            return number.intValue();
        }
        throw invalid("'" + key + "'", "an integer from 1 to " + max);
    }
}
