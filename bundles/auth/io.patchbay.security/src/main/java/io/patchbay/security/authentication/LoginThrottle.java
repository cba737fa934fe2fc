package io.patchbay.security.authentication;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.cache.LruMap;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the guessing of secrets per client address, and per authid at that address. Every check of
 * a guessable secret must run through {@link Client#check}. Thread-safe and non-blocking.
 */
public final class LoginThrottle {
    /** Takes back the permits of an authentication method that never completes its stage. */
    private static final int CHECK_TIMEOUT_MINUTES = 5;

    final LongAdder failed = new LongAdder();
    private final BackoffThrottle addressFailures;
    private final BackoffThrottle authidFailures;
    private final AttemptGate addressGate;
    private final AttemptGate authidGate;

    /**
     * The clients whose last login succeeded. The failures of their address do not apply to them,
     * so that other clients behind it do not delay them.
     */
    private final Set<String> successfulLogins;

    LoginThrottle(LoginService.ThrottleSettings settings, LongSupplier nanoTime) {
        addressFailures = settings.newThrottle(settings.maxFailuresPerAddress(), nanoTime);
        authidFailures = settings.newThrottle(settings.maxFailuresPerAuthid(), nanoTime);
        addressGate = new AttemptGate(addressFailures);
        authidGate = new AttemptGate(authidFailures);
        successfulLogins =
                Collections.synchronizedSet(
                        Collections.newSetFromMap(
                                new LruMap<>(() -> LoginService.ThrottleSettings.MAX_ENTRIES)));
    }

    /**
     * Identifies a client.
     *
     * @param authid the name whose secret the client presents, whether or not the user exists
     * @param account the ID of the account that has this name, or an empty string. An exemption
     *     ends when the name passes to another account
     */
    public Client client(
            Uri realm, ConnectionInfo connection, @Nullable String authid, String account) {
        return new Client(realm, connection, authid, account);
    }

    void collect(MetricSource.Sink sink) {
        sink.counter("patchbay_logins_failed_total", "Failed login attempts", failed.sum());
        String name = "patchbay_logins_throttled_total";
        String help =
                "Login attempts rejected because of too many earlier failures of the"
                        + " `address` or `authid`, or because too many were `waiting`";
        long overflowed = addressGate.overflowed.sum() + authidGate.overflowed.sum();
        sink.counter(name, help, addressGate.throttled.sum(), "scope", "address");
        sink.counter(name, help, authidGate.throttled.sum(), "scope", "authid");
        sink.counter(name, help, overflowed, "scope", "waiting");
    }

    /** The attempts from one address with one authid. */
    public final class Client {
        private final boolean hasAddress;
        private final String addressKey;
        private final @Nullable String authidKey;
        private final String accountKey;
        private final CompletableFuture<Boolean> canceled = new CompletableFuture<>();
        private volatile boolean hasBegun;

        private Client(
                Uri realm, ConnectionInfo connection, @Nullable String authid, String account) {
            // With the listener, the clients of a local proxy cannot block the admin listener.
            String origin = realm + " " + connection.listener();
            hasAddress = connection.address().isPresent();
            addressKey =
                    BackoffThrottle.key(
                            origin, connection.address().map(BackoffThrottle::key).orElse(""));
            authidKey = authid == null ? null : BackoffThrottle.key(addressKey, authid);
            accountKey = BackoffThrottle.key(String.valueOf(authidKey), account);
        }

        /**
         * Runs a check and counts its failure, whether or not the client awaits the result. The
         * check waits while those that are running could exhaust a limit. The stage fails with
         * {@link LoginRejectedException}, without running the check, if the client is throttled.
         *
         * @param executor starts the check if it had to wait
         * @param isFailure tells from the result or exception whether the secret was wrong
         */
        public <T> CompletionStage<T> check(
                Executor executor,
                Supplier<CompletionStage<T>> check,
                BiPredicate<@Nullable T, @Nullable Throwable> isFailure) {
            var step = new AttemptGate.Step(!hasBegun, executor, canceled);
            hasBegun = true;
            Supplier<CompletionStage<T>> atAddress =
                    () -> addressGate.run(addressGateKey(), step, () -> run(check, isFailure));
            return authidKey == null ? atAddress.get() : authidGate.run(authidKey, step, atAddress);
        }

        /** Cancels a check that is waiting. One that is running still counts. */
        void cancel() {
            canceled.complete(true);
        }

        /** Exempt clients share a key without failures, which limits only their concurrency. */
        private String addressGateKey() {
            boolean isExempt = !hasAddress || successfulLogins.contains(accountKey);
            return isExempt ? addressKey + " exempt" : addressKey;
        }

        private <T> CompletionStage<T> run(
                Supplier<CompletionStage<T>> check,
                BiPredicate<@Nullable T, @Nullable Throwable> isFailure) {
            return CompletableFuture.completedFuture(check)
                    .thenCompose(Supplier::get)
                    .orTimeout(CHECK_TIMEOUT_MINUTES, TimeUnit.MINUTES)
                    .whenComplete(
                            (result, failure) -> {
                                if (isFailure.test(result, failure)) {
                                    recordFailure();
                                }
                            });
        }

        void recordFailure() {
            failed.increment();
            addressFailures.recordFailure(addressKey);
            successfulLogins.remove(accountKey);
            if (authidKey != null) {
                authidFailures.recordFailure(authidKey);
            }
        }

        /** Resets the failures of the authid, but never those of the address. */
        void recordSuccess() {
            if (authidKey != null) {
                authidFailures.reset(authidKey);
                successfulLogins.add(accountKey);
            }
        }
    }
}
