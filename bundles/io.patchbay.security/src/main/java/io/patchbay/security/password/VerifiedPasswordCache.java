package io.patchbay.security.password;

import io.patchbay.json.Json;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.crypto.RandomSecrets;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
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
    private final LongSupplier nanoTime;
    private final byte[] key = RandomSecrets.bytes(KEY_BYTES);
    private final Map<ByteBuffer, Long> expiryByMac = new LinkedHashMap<>();

    /**
     * The limits of the cache.
     *
     * @param maxEntries the maximum number of entries; 0 disables the cache
     * @param ttlS the time to live, in seconds
     */
    public record Limits(int maxEntries, int ttlS) {
        public static final Limits DISABLED = new Limits(0, 0);
    }

    public VerifiedPasswordCache(Limits limits, LongSupplier nanoTime) {
        this.limits = limits;
        this.nanoTime = nanoTime;
    }

    /** Returns whether the password was recently verified against the record. */
    boolean contains(PasswordRecord record, String password) {
        if (limits.maxEntries() == 0) {
            return false;
        }
        ByteBuffer mac = mac(record, password);
        synchronized (expiryByMac) {
            Long expiry = expiryByMac.get(mac);
            return expiry != null && nanoTime.getAsLong() - expiry < 0;
        }
    }

    /** Caches a successful verification, evicting the oldest entry if the cache is full. */
    void add(PasswordRecord record, String password) {
        if (limits.maxEntries() == 0) {
            return;
        }
        ByteBuffer mac = mac(record, password);
        long now = nanoTime.getAsLong();
        synchronized (expiryByMac) {
            expiryByMac.remove(mac);
            Iterator<Long> oldest = expiryByMac.values().iterator();
            while (oldest.hasNext()
                    && (now - oldest.next() >= 0 || expiryByMac.size() >= limits.maxEntries())) {
                oldest.remove();
            }
            expiryByMac.put(mac, now + limits.ttlS() * 1_000_000_000L);
        }
    }

    int size() {
        synchronized (expiryByMac) {
            return expiryByMac.size();
        }
    }

    private ByteBuffer mac(PasswordRecord record, String password) {
        Mac mac = Hashes.newHmacSha256(key);
        mac.update(Json.canonical(record.toMap()));
        mac.update((byte) 0); // separator; never occurs in JSON
        return ByteBuffer.wrap(mac.doFinal(password.getBytes(StandardCharsets.UTF_8)));
    }
}
