package io.patchbay.security.password;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * A bounded thread pool that hashes and verifies passwords. Idle threads terminate, and tasks are
 * rejected when the queue is full. Realms share the threads and the queue fairly, so that logins to
 * one realm cannot lock out another. Thread-safe.
 */
public final class PasswordHashExecutor implements AutoCloseable {
    /** The minimum password length, in characters. */
    public static final int MIN_PASSWORD_LENGTH = 6;

    /** The maximum password length, in characters. */
    public static final int MAX_PASSWORD_LENGTH = 254;

    private final SaltGenerator randomSalts = SaltGenerator.random();
    private final LongAdder hashCount = new LongAdder();
    private final LongAdder cacheHits = new LongAdder();
    private final VerifiedPasswordCache cache;
    private final FairExecutor workers;

    /** The limits of the thread pool. */
    public record Limits(
            @Setting(key = "passwords.threads", byDefault = "0", max = "1024")
                    @Description(
                            "Number of threads that hash and verify passwords. 0 means half of"
                                    + " the processors.")
                    int threads,
            @Setting(key = "passwords.queue.max", byDefault = "64", min = "1", max = "10000000")
                    @Description(
                            "Capacity of the password hashing queue. Further requests fail with"
                                    + " `wamp.error.unavailable`.")
                    int queueCapacity) {
        public Limits {
            if (threads == 0) {
                threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
            }
        }
    }

    /** Creates an executor without a verification cache. */
    public PasswordHashExecutor(Limits limits) {
        this(limits, new VerifiedPasswordCache(0, System::nanoTime));
    }

    public PasswordHashExecutor(Limits limits, VerifiedPasswordCache cache) {
        this.cache = cache;
        workers = new FairExecutor("patchbay-passwords", limits.threads(), limits.queueCapacity());
    }

    /**
     * Hashes a password with random salts. Fails with {@link WampException} if the queue is full.
     */
    public CompletionStage<PasswordRecord> hash(
            Uri realm, String password, PasswordOptions options) {
        return submit(
                realm,
                () -> {
                    hashCount.increment();
                    return PasswordRecord.of(password, options, randomSalts);
                });
    }

    /**
     * Hashes a password from the static realm file with derived salts, so that every load on every
     * node produces the same record. Blocks the calling thread.
     */
    public PasswordRecord hashDeterministic(
            String realm, String username, String password, PasswordOptions options) {
        hashCount.increment();
        return PasswordRecord.of(password, options, SaltGenerator.ofDeclaredUser(realm, username));
    }

    /** Verifies a password. Blocks the calling thread. */
    public boolean matches(PasswordRecord password, String candidate) {
        hashCount.increment();
        return password.matches(candidate);
    }

    /**
     * Verifies a password asynchronously. Fails with {@link WampException} if the queue is full.
     */
    public CompletionStage<Boolean> verify(Uri realm, PasswordRecord password, String candidate) {
        if (candidate.length() > MAX_PASSWORD_LENGTH) { // the length is client-controlled
            return submit(realm, () -> matches(password, "") && false);
        }
        return submit(realm, () -> verifyAndCache(password, candidate));
    }

    /**
     * Runs on the pool even for a cached password. Otherwise a full queue would reject only wrong
     * guesses, without their being counted.
     */
    private boolean verifyAndCache(PasswordRecord password, String candidate) {
        if (cache.contains(password, candidate)) {
            cacheHits.increment();
            return true;
        }
        boolean valid = matches(password, candidate);
        if (valid) {
            cache.add(password, candidate);
        }
        return valid;
    }

    /** Runs a task on the pool, or fails if the realm's share of the queue is full. */
    <T> CompletionStage<T> submit(Uri realm, Supplier<T> work) {
        return workers.submit(realm, work);
    }

    /** Returns the number of passwords hashed or verified. */
    public long hashCount() {
        return hashCount.sum();
    }

    public void collect(MetricSource.Sink sink) {
        sink.counter(
                "patchbay_passwords_hashed_total", "Passwords hashed or verified", hashCount.sum());
        sink.counter(
                "patchbay_password_cache_hits_total",
                "Password verifications served from the cache",
                cacheHits.sum());
        sink.counter(
                "patchbay_password_hash_overloaded_total",
                "Password hashing tasks rejected because the queue was full",
                workers.rejectedCount());
        sink.gauge(
                "patchbay_password_hash_queue_size",
                "Queued password hashing tasks",
                workers.queueSize());
    }

    /** Rejects new tasks. Running and queued tasks still complete. */
    @Override
    public void close() {
        workers.shutdown();
    }

    /** Derives the WAMP-CRA HMAC key, treating the secret of a salted key as the password. */
    public CompletionStage<byte[]> deriveCraSecret(Uri realm, CraKey key) {
        String password = new String(key.secret(), StandardCharsets.UTF_8);
        byte[] salt = key.salt().getBytes(StandardCharsets.UTF_8);
        return submit(
                realm,
                () -> {
                    hashCount.increment();
                    return Base64.getEncoder()
                            .encode(Kdf.pbkdf2(password, salt, key.iterations(), key.keyLength()));
                });
    }
}
