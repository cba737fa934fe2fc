package io.patchbay.security.password;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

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
    private static final Duration TTL = Duration.ofSeconds(30);

    private final byte[] key = RandomSecrets.bytes(KEY_BYTES);
    private final Cache<ByteBuffer, Boolean> verified;

    public VerifiedPasswordCache(int maxEntries, LongSupplier nanoTime) {
        this.verified =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .ticker(nanoTime::getAsLong)
                        .maximumSize(maxEntries)
                        .expireAfterWrite(TTL)
                        .build();
    }

    /** Returns whether the password was recently verified against the record. */
    boolean contains(PasswordRecord record, String password) {
        return verified.getIfPresent(mac(record, password)) != null;
    }

    /** Caches a successful verification. */
    void add(PasswordRecord record, String password) {
        verified.put(mac(record, password), true);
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
