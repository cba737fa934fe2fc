package io.patchbay.security.password;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.ScramKey;

import org.jspecify.annotations.Nullable;

/**
 * The password hashing parameters of a realm.
 *
 * @param kdf the key derivation function
 * @param iterations its iteration count
 * @param memoryKib its memory cost, in KiB
 * @param craIterations the PBKDF2 iteration count for WAMP-CRA keys; 0 if the realm does not allow
 *     WAMP-CRA, or {@link #CRA_VERBATIM}
 */
public record PasswordOptions(Kdf kdf, int iterations, int memoryKib, int craIterations) {
    /** Argon2id with 19 MiB and two iterations, which takes about 50 ms on a current CPU. */
    public static final PasswordOptions DEFAULT =
            new PasswordOptions(
                    Kdf.ARGON2ID,
                    Kdf.ARGON2ID.iterations().defaultValue(),
                    Kdf.ARGON2ID.memoryKib().defaultValue(),
                    0);

    /** The value of {@code craIterations} with which the password itself is the WAMP-CRA key. */
    public static final int CRA_VERBATIM = -1;

    /** The count that Bondy clients expect. Clients derive the key at every login. */
    public static final int DEFAULT_CRA_ITERATIONS = 10_000;

    public static final Kdf.Range CRA_ITERATIONS =
            new Kdf.Range(DEFAULT_CRA_ITERATIONS, 4096, 1_000_000);

    /** Parses the result of {@link #encode}. */
    public static PasswordOptions decode(String text) {
        String[] fields = text.split(" ", -1);
        return new PasswordOptions(
                Kdf.of(fields[0]).orElseThrow(),
                Integer.parseInt(fields[1]),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]));
    }

    /** Returns the persisted form. */
    public String encode() {
        return kdf.wireName() + " " + iterations + " " + memoryKib + " " + craIterations;
    }

    /** Returns a copy with the given WAMP-CRA iteration count. */
    public PasswordOptions withCra(int iterations) {
        return new PasswordOptions(kdf, this.iterations, memoryKib, iterations);
    }

    /** Returns whether a record was hashed with these options. */
    public boolean matches(PasswordRecord password) {
        ScramKey scram = password.scram();
        return scram.kdf().equals(kdf.wireName())
                && scram.iterations() == iterations
                && scram.memory() == memoryKib
                && matches(password.cra());
    }

    private boolean matches(@Nullable CraKey cra) {
        if (cra == null) {
            return craIterations == 0;
        }
        return craIterations == (cra.isSalted() ? cra.iterations() : CRA_VERBATIM);
    }
}
