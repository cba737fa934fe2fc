package io.patchbay.security.password;

import com.ongres.saslprep.SASLprep;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.support.crypto.Hashes;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The stored form of a password: the WAMP-SCRAM keys, which also verify clear-text passwords, and
 * optionally the WAMP-CRA key. Immutable.
 *
 * @param autobahnScram the keys of AutobahnPython's dialect; the same as {@code scram} for PBKDF2
 * @param cra the WAMP-CRA key, or {@code null} if the realm does not allow WAMP-CRA
 */
public record PasswordRecord(ScramKey scram, ScramKey autobahnScram, @Nullable CraKey cra) {
    private static final Base64.Encoder BASE64 = Base64.getEncoder();

    /** A WAMP-CRA key that was derived elsewhere, with its iteration count and salt. */
    private static final Pattern DERIVED_KEY =
            Pattern.compile(
                    "pbkdf2_sha256\\$([1-9]\\d{0,6})\\$(.+)\\$((?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?)");

    /** Hashes a password. Blocks for the duration of the key derivation. */
    static PasswordRecord of(String password, PasswordOptions options, SaltGenerator salts) {
        byte[] salt = salts.next();
        Kdf kdf = options.kdf();
        byte[] saltedPassword =
                kdf.derive(saslPrep(password), salt, options.iterations(), options.memoryKib());
        var scram =
                new ScramKey(
                        kdf.wireName(),
                        salt,
                        options.iterations(),
                        options.memoryKib(),
                        storedKey(saltedPassword),
                        Hashes.hmacSha256(saltedPassword, "Server Key"));
        byte[] encoded = BASE64.withoutPadding().encode(saltedPassword);
        ScramKey autobahn =
                kdf == Kdf.ARGON2ID
                        ? withKeys(
                                scram, storedKey(encoded), Hashes.hmacSha256(encoded, "Server Key"))
                        : scram;
        return new PasswordRecord(scram, autobahn, cra(password, options, salts));
    }

    private static ScramKey withKeys(ScramKey key, byte[] storedKey, byte[] serverKey) {
        return new ScramKey(
                key.kdf(), key.salt(), key.iterations(), key.memory(), storedKey, serverKey);
    }

    /** Derives the key defined in "Data Stored on the Server" of WAMP-SCRAM. */
    private static byte[] storedKey(byte[] saltedPassword) {
        return Hashes.sha256(Hashes.hmacSha256(saltedPassword, "Client Key"));
    }

    private static @Nullable CraKey cra(
            String password, PasswordOptions options, SaltGenerator salts) {
        if (options.craIterations() == 0) {
            return null;
        }
        if (options.craIterations() == PasswordOptions.CRA_VERBATIM) {
            return verbatimCra(password);
        }
        String salt = BASE64.encodeToString(salts.next());
        byte[] key =
                Kdf.pbkdf2(
                        password, salt.getBytes(StandardCharsets.UTF_8), options.craIterations());
        return new CraKey(salt, options.craIterations(), Kdf.KEY_BYTES, BASE64.encode(key));
    }

    private static CraKey verbatimCra(String password) {
        Matcher derived = DERIVED_KEY.matcher(password);
        if (!derived.matches()) {
            return CraKey.unsalted(password);
        }
        byte[] key = derived.group(3).getBytes(StandardCharsets.US_ASCII);
        return new CraKey(
                derived.group(2),
                Integer.parseInt(derived.group(1)),
                Base64.getDecoder().decode(key).length,
                key);
    }

    /** Verifies a password. Runs the full key derivation whether or not it is correct. */
    boolean matches(String password) {
        Kdf kdf = Kdf.of(scram.kdf()).orElseThrow();
        byte[] saltedPassword =
                kdf.derive(saslPrep(password), scram.salt(), scram.iterations(), scram.memory());
        return MessageDigest.isEqual(storedKey(saltedPassword), scram.storedKey());
    }

    /**
     * Applies SASLprep, as WAMP-SCRAM clients do. A password that SASLprep prohibits is returned
     * unchanged and cannot be used with WAMP-SCRAM.
     */
    private static String saslPrep(String password) {
        try {
            return new SASLprep().prepareQuery(password);
        } catch (IllegalArgumentException e) {
            return password;
        }
    }

    /** Returns the persisted form. */
    public Map<String, Object> toMap() {
        var map = new LinkedHashMap<String, Object>();
        map.put("kdf", scram.kdf());
        map.put("salt", BASE64.encodeToString(scram.salt()));
        map.put("iterations", (long) scram.iterations());
        map.put("memory", (long) scram.memory());
        map.put("stored_key", BASE64.encodeToString(scram.storedKey()));
        map.put("server_key", BASE64.encodeToString(scram.serverKey()));
        if (!autobahnScram.equals(scram)) {
            map.put("autobahn_stored_key", BASE64.encodeToString(autobahnScram.storedKey()));
            map.put("autobahn_server_key", BASE64.encodeToString(autobahnScram.serverKey()));
        }
        if (cra != null) {
            var key = new LinkedHashMap<String, Object>();
            key.put("salt", cra.salt());
            key.put("iterations", (long) cra.iterations());
            key.put("keylen", (long) cra.keyLength());
            key.put("key", new String(cra.secret(), StandardCharsets.UTF_8));
            map.put("cra", key);
        }
        return map;
    }

    /**
     * Parses the output of {@link #toMap}.
     *
     * @throws IllegalArgumentException if the map is malformed; the message contains none of its
     *     values
     */
    public static PasswordRecord of(Map<?, ?> map) {
        var scram =
                new ScramKey(
                        getString(map, "kdf"),
                        getBytes(map, "salt"),
                        getInt(map, "iterations"),
                        getInt(map, "memory"),
                        getBytes(map, "stored_key"),
                        getBytes(map, "server_key"));
        if (Kdf.of(scram.kdf()).isEmpty()) {
            throw new IllegalArgumentException("kdf in the password record is not supported");
        }
        ScramKey autobahn =
                map.containsKey("autobahn_stored_key")
                        ? withKeys(
                                scram,
                                getBytes(map, "autobahn_stored_key"),
                                getBytes(map, "autobahn_server_key"))
                        : scram;
        return new PasswordRecord(
                scram, autobahn, map.get("cra") instanceof Map<?, ?> cra ? cra(cra) : null);
    }

    private static CraKey cra(Map<?, ?> map) {
        return new CraKey(
                getString(map, "salt"),
                getInt(map, "iterations"),
                getInt(map, "keylen"),
                getString(map, "key").getBytes(StandardCharsets.UTF_8));
    }

    private static String getString(Map<?, ?> map, String key) {
        if (map.get(key) instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException(key + " in the password record is not a string");
    }

    private static byte[] getBytes(Map<?, ?> map, String key) {
        try {
            return Base64.getDecoder().decode(getString(map, key));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " in the password record is not Base64", e);
        }
    }

    private static int getInt(Map<?, ?> map, String key) {
        if (map.get(key) instanceof Number number) {
            return number.intValue();
        }
        throw new IllegalArgumentException(key + " in the password record is not a number");
    }

    /** Omits the keys. */
    @Override
    public String toString() {
        return "PasswordRecord[" + scram + ", " + cra + "]";
    }
}
