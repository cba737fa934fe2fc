package io.patchbay.security.dynamic;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.security.password.Kdf;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Parses the result of a dynamic authenticator: a role or a dictionary, as in Crossbar.
 *
 * @param realm the realm that the client requested
 * @param authid the client's authid unless the result has one; {@code null} if it has none
 * @param defaultRole the client's role unless the result has one, or {@code null}
 */
record DynamicAuthResultParser(Uri realm, @Nullable String authid, @Nullable String defaultRole) {
    private static final int MAX_STRING_LENGTH = 254;
    private static final int MAX_ROLES = 100;
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final int MAX_KEY_BYTES = 128;

    /**
     * @throws IllegalArgumentException if the result is invalid; the message has no secrets
     */
    DynamicAuthResult parse(Payload result) {
        return AuthProcedureClient.parse(realm, result, this::parseArguments);
    }

    private DynamicAuthResult parseArguments(List<Object> args) {
        Dict fields =
                switch (args.isEmpty() ? null : args.getFirst()) {
                    case String role -> Dict.of("role", role);
                    case Map<?, ?> map -> Dict.copyOf(map);
                    case null, default -> throw invalid("the result", "a role or a dictionary");
                };
        return new DynamicAuthResult(
                fields.has("realm")
                        ? Uri.of(PrincipalNames.normalize(string(fields, "realm")))
                        : realm,
                name("'authid'", fields.has("authid") ? fields.get("authid") : authid),
                fields.has("authid"),
                roles(fields),
                fields.dict("extra"),
                fields.has("secret") ? craKey(fields) : null,
                fields.has("stored-key") ? scramKey(fields) : null,
                fields.has("pubkey") ? hex(fields, "pubkey") : null);
    }

    private List<String> roles(Dict fields) {
        List<String> names = fields.strings("roles");
        if (names.isEmpty()) {
            return List.of(role(fields.has("role") ? fields.get("role") : defaultRole));
        }
        if (names.size() > MAX_ROLES) {
            throw invalid("'roles'", "up to " + MAX_ROLES + " names");
        }
        return names.stream().map(DynamicAuthResultParser::role).distinct().toList();
    }

    private static String role(@Nullable Object value) {
        return PrincipalNames.normalize(name("'role' or 'roles'", value));
    }

    /** Parses the WAMP-CRA key. With a salt, the secret is the derived key in Base64. */
    private static CraKey craKey(Dict fields) {
        String secret = string(fields, "secret");
        return fields.has("salt")
                ? new CraKey(
                        string(fields, "salt"),
                        integer(fields, "iterations", MAX_ITERATIONS),
                        integer(fields, "keylen", MAX_KEY_BYTES),
                        secret.getBytes(StandardCharsets.UTF_8))
                : CraKey.unsalted(secret);
    }

    private static ScramKey scramKey(Dict fields) {
        Kdf kdf =
                Kdf.of(string(fields, "kdf").replace("-", ""))
                        .orElseThrow(() -> invalid("'kdf'", "argon2id-13 or pbkdf2"));
        return new ScramKey(
                kdf.wireName(),
                hex(fields, "salt"),
                integer(fields, "iterations", MAX_ITERATIONS),
                kdf == Kdf.ARGON2ID ? integer(fields, "memory", Integer.MAX_VALUE) : 0,
                hex(fields, "stored-key"),
                hex(fields, "server-key"));
    }

    private static String string(Dict fields, String key) {
        return name("'" + key + "'", fields.get(key));
    }

    private static String name(String field, @Nullable Object value) {
        if (value instanceof String text && !text.isEmpty() && text.length() <= MAX_STRING_LENGTH) {
            return text;
        }
        throw invalid(field, "a string of 1 to " + MAX_STRING_LENGTH + " characters");
    }

    private static byte[] hex(Dict fields, String key) {
        String digits = string(fields, key);
        if (digits.length() % 2 != 0 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw invalid("'" + key + "'", "hexadecimal");
        }
        return HexFormat.of().parseHex(digits);
    }

    private static int integer(Dict fields, String key, int max) {
        if (fields.get(key) instanceof Long number && number >= 1 && number <= max) {
            return number.intValue();
        }
        throw invalid("'" + key + "'", "an integer from 1 to " + max);
    }

    private static IllegalArgumentException invalid(String field, String expected) {
        return new IllegalArgumentException(field + " is not " + expected);
    }
}
