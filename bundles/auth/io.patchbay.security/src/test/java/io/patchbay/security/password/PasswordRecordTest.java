package io.patchbay.security.password;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.patchbay.api.auth.ScramKey;
import io.patchbay.support.crypto.Hashes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

class PasswordRecordTest {
    private static final PasswordOptions FAST_OPTIONS = new PasswordOptions(Kdf.ARGON2ID, 1, 8, 0);
    private static final PasswordOptions WITH_CRA = FAST_OPTIONS.withCra(4096);

    /** The exchange of RFC 7677, section 3. */
    @Test
    void derivesScramKeysOfRfc7677() {
        byte[] salt = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
        var options = new PasswordOptions(Kdf.PBKDF2, 4096, 0, 0);

        ScramKey key = PasswordRecord.of("pencil", options, () -> salt).scram();

        String nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
        String authMessage =
                "n=user,r=rOprNGfwEbeRWgbNEkqO,r=%s,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r=%s"
                        .formatted(nonce, nonce);
        assertThat(Hashes.hmacSha256(key.serverKey(), authMessage))
                .isEqualTo(
                        Base64.getDecoder().decode("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
        byte[] proof = Base64.getDecoder().decode("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        byte[] signature = Hashes.hmacSha256(key.storedKey(), authMessage);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= signature[i];
        }
        assertThat(Hashes.sha256(proof)).isEqualTo(key.storedKey());
    }

    @Test
    void matchesOnlyCorrectPassword() {
        var pbkdf2 = new PasswordOptions(Kdf.PBKDF2, 4096, 0, 0);
        for (PasswordOptions options : List.of(FAST_OPTIONS, WITH_CRA, pbkdf2)) {
            PasswordRecord password =
                    PasswordRecord.of("pässwörd🔑", options, SaltGenerator.random());

            assertThat(password.matches("pässwörd🔑")).isTrue();
            assertThat(password.matches("pässword🔑")).isFalse();
            assertThat(password.matches("")).isFalse();
        }
    }

    @Test
    void matchesEquivalentUnicodeForms() {
        PasswordRecord password =
                PasswordRecord.of("Ⅸ caf\u00e9", FAST_OPTIONS, SaltGenerator.random());

        assertThat(password.matches("IX cafe\u0301")).isTrue();
    }

    @Test
    void acceptsPasswordProhibitedBySaslPrep() {
        PasswordRecord password =
                PasswordRecord.of("bell\u0007", FAST_OPTIONS, SaltGenerator.random());

        assertThat(password.matches("bell\u0007")).isTrue();
        assertThat(password.matches("bell")).isFalse();
    }

    /** Clients run PBKDF2 with the salt string and use the Base64 result as the key. */
    @Test
    void derivesCraKeyAsClientsDo() {
        var options = new PasswordOptions(Kdf.ARGON2ID, 1, 8, 4096);

        PasswordRecord password = PasswordRecord.of("secret2", options, SaltGenerator.random());

        var cra = Objects.requireNonNull(password.cra());
        byte[] key =
                Kdf.PBKDF2.derive("secret2", cra.salt().getBytes(StandardCharsets.UTF_8), 4096, 0);
        assertThat(cra.secret()).asString().isEqualTo(Base64.getEncoder().encodeToString(key));
        assertThat(cra.keyLength()).isEqualTo(32);
        assertThat(cra.iterations()).isEqualTo(4096);
    }

    @Test
    void omitsCraKeyUnlessEnabled() {
        assertThat(PasswordRecord.of("secret", FAST_OPTIONS, SaltGenerator.random()).cra())
                .isNull();
    }

    @Test
    void roundTripsThroughMap() {
        for (PasswordOptions options : List.of(FAST_OPTIONS, WITH_CRA)) {
            PasswordRecord password = PasswordRecord.of("secret", options, SaltGenerator.random());

            assertThat(PasswordRecord.of(password.toMap())).isEqualTo(password);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kdf", "salt", "iterations", "memory", "stored_key", "server_key"})
    void rejectsMalformedRecordWithoutRevealingValues(String key) {
        var map =
                new HashMap<>(
                        PasswordRecord.of("secret", FAST_OPTIONS, SaltGenerator.random()).toMap());
        for (Object invalid : new Object[] {Map.of(), "not base 64, nor a kdf"}) {
            map.put(key, invalid);

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> PasswordRecord.of(map))
                    .withMessageStartingWith(key + " in the password record is not")
                    .withMessageNotContaining("base 64, nor");
        }
    }

    @Test
    void usesUniqueSalts() {
        PasswordRecord first = PasswordRecord.of("secret", WITH_CRA, SaltGenerator.random());
        PasswordRecord other = PasswordRecord.of("secret", WITH_CRA, SaltGenerator.random());

        assertThat(first.scram().salt()).isNotEqualTo(other.scram().salt()).hasSize(16);
        assertThat(Objects.requireNonNull(first.cra()).salt())
                .isNotEqualTo(Objects.requireNonNull(other.cra()).salt());
    }

    @Test
    void matchesOnlyOriginalOptions() {
        PasswordRecord password = PasswordRecord.of("secret", WITH_CRA, SaltGenerator.random());

        assertThat(WITH_CRA.matches(password)).isTrue();
        assertThat(FAST_OPTIONS.matches(password)).isFalse();
        assertThat(FAST_OPTIONS.withCra(5000).matches(password)).isFalse();
        assertThat(new PasswordOptions(Kdf.ARGON2ID, 2, 8, 4096).matches(password)).isFalse();
        assertThat(new PasswordOptions(Kdf.ARGON2ID, 1, 16, 4096).matches(password)).isFalse();
        assertThat(new PasswordOptions(Kdf.PBKDF2, 4096, 0, 4096).matches(password)).isFalse();
    }

    @Test
    void toStringOmitsKeys() {
        PasswordRecord password = PasswordRecord.of("secret", WITH_CRA, SaltGenerator.random());

        assertThat(password.toString())
                .contains("argon2id13")
                .doesNotContain(
                        new String(
                                Objects.requireNonNull(password.cra()).secret(),
                                StandardCharsets.US_ASCII))
                .doesNotContain("storedKey");
    }
}
