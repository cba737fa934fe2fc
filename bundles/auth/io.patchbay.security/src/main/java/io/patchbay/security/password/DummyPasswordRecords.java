package io.patchbay.security.password;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.ScramKey;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Generates deterministic password records for unknown users. They look like the realm's real
 * records but match no password. Thread-safe.
 */
public final class DummyPasswordRecords {
    private final byte[] key;

    /**
     * @param key the derivation key, which must stay secret because it would let an attacker tell
     *     dummy records from real ones; nodes with the same key generate the same records
     */
    public DummyPasswordRecords(byte[] key) {
        this.key = key.clone();
    }

    public PasswordRecord record(String realm, String authid, PasswordOptions options) {
        SaltGenerator secrets = SaltGenerator.derived(key, "decoy" + '\0' + realm + '\0' + authid);
        // Real salts are either random or computable, so neither kind may prove that a user exists.
        boolean looksDeclared = secrets.next()[0] < 0;
        SaltGenerator salts = looksDeclared ? SaltGenerator.ofDeclaredUser(realm, authid) : secrets;
        var scram =
                new ScramKey(
                        options.kdf().wireName(),
                        salts.next(),
                        options.iterations(),
                        options.memoryKib(),
                        nextKey(secrets),
                        nextKey(secrets));
        int iterations =
                options.craIterations() <= 0
                        ? PasswordOptions.DEFAULT_CRA_ITERATIONS
                        : options.craIterations();
        Base64.Encoder base64 = Base64.getEncoder();
        String salt = base64.encodeToString(salts.next());
        String secret = base64.encodeToString(nextKey(secrets));
        CraKey cra =
                options.craIterations() == PasswordOptions.CRA_VERBATIM
                        ? CraKey.unsalted(secret)
                        : new CraKey(
                                salt,
                                iterations,
                                Kdf.KEY_BYTES,
                                secret.getBytes(StandardCharsets.US_ASCII));
        return new PasswordRecord(scram, scram, cra);
    }

    private static byte[] nextKey(SaltGenerator salts) {
        return ByteBuffer.allocate(Kdf.KEY_BYTES).put(salts.next()).put(salts.next()).array();
    }
}
