package io.patchbay.security.password;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.json.Json;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.crypto.RandomSecrets;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.LongSupplier;

import javax.crypto.Mac;

/**
 * A short-lived cache of successful password verifications, which avoids hashing on repeated
 * logins. An entry is an HMAC of the password and its record under a random per-instance key, so a
 * changed record never matches. Thread-safe.
 */
public final class VerifiedPasswordCache {
    private static final int KEY_BYTES = 32;

    private final Limits limits;
    private final byte[] key = RandomSecrets.bytes(KEY_BYTES);
    private final Cache<ByteBuffer, Boolean> verified;

    /** The limits of the cache. */
    public record Limits(
            @Setting(key = "passwords.cache.max", byDefault = "1000", max = "100000")
                    @Description(
                            "Maximum number of cached successful password verifications. The"
                                    + " cache holds MACs under a per-process key, not passwords. 0"
                                    + " disables it.")
                    int maxEntries,
            @Setting(key = "passwords.cache.ttl", byDefault = "30s", min = "1s", max = "1m")
                    @Description(
                            "Time to live of a cached verification. Changes to the user apply"
                                    + " immediately.")
                    Duration ttl) {
        public static final Limits DISABLED = new Limits(0, Duration.ZERO);
    }

    public VerifiedPasswordCache(Limits limits, LongSupplier nanoTime) {
        this.limits = limits;
        this.verified =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .ticker(nanoTime::getAsLong)
                        .maximumSize(limits.maxEntries())
                        .expireAfterWrite(limits.ttl())
                        .build();
    }

    /** Returns whether the password was recently verified against the record. */
    boolean contains(PasswordRecord record, String password) {
        return limits.maxEntries() > 0 && verified.getIfPresent(mac(record, password)) != null;
    }

    /** Caches a successful verification. */
    void add(PasswordRecord record, String password) {
        if (limits.maxEntries() > 0) {
            verified.put(mac(record, password), true);
        }
    }

    long size() {
        return verified.estimatedSize();
    }

    private ByteBuffer mac(PasswordRecord record, String password) {
        Mac mac = Hashes.newHmacSha256(key);
        mac.update(Json.canonical(record.toMap()));
        mac.update((byte) 0); // separator; never occurs in JSON
        return ByteBuffer.wrap(mac.doFinal(password.getBytes(StandardCharsets.UTF_8)));
    }
}
