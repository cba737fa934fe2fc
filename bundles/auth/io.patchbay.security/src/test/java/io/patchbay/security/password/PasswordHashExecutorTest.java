package io.patchbay.security.password;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class PasswordHashExecutorTest {
    private static final Uri REALM = Uri.of("realm1");
    private static final PasswordOptions FAST_OPTIONS =
            new PasswordOptions(Kdf.ARGON2ID, 1, 8, 4096);

    private final PasswordHashExecutor executor =
            new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 2));

    @AfterEach
    void close() {
        executor.close();
    }

    @Test
    void hashesAndVerifiesPassword() {
        PasswordRecord password = hash("secret");

        assertThat(verify(password, "secret")).isTrue();
        assertThat(verify(password, "Secret")).isFalse();
        assertThat(executor.hashCount()).isEqualTo(3);
    }

    @Test
    void rejectsOverlongPasswordAfterDummyHash() {
        PasswordRecord password = PasswordRecord.of("", FAST_OPTIONS, SaltGenerator.random());

        assertThat(verify(password, "x".repeat(1_000_000))).isFalse();
        assertThat(executor.hashCount()).isOne();
    }

    @Test
    void cachesSuccessfulVerificationUntilExpiry() {
        var nanos = new AtomicLong();
        var cache = new VerifiedPasswordCache(2, nanos::get);
        try (var cachingExecutor =
                new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 2), cache)) {
            PasswordRecord password =
                    PasswordRecord.of("secret", FAST_OPTIONS, SaltGenerator.random());
            PasswordRecord other =
                    PasswordRecord.of("secret", FAST_OPTIONS, SaltGenerator.random());
            assertThat(verify(cachingExecutor, password, "secret")).isTrue();
            assertThat(verify(cachingExecutor, password, "secret")).isTrue();
            assertThat(cachingExecutor.hashCount()).isOne();

            assertThat(verify(cachingExecutor, password, "Secret")).isFalse();
            assertThat(verify(cachingExecutor, password, "Secret")).isFalse();
            assertThat(cachingExecutor.hashCount()).isEqualTo(3);
            assertThat(verify(cachingExecutor, other, "secret")).isTrue();
            assertThat(cachingExecutor.hashCount()).isEqualTo(4);

            nanos.addAndGet(TimeUnit.SECONDS.toNanos(30));
            assertThat(verify(cachingExecutor, password, "secret")).isTrue();
            assertThat(cachingExecutor.hashCount()).isEqualTo(5);
        }
    }

    @Test
    void rejectsCachedPasswordLikeWrongOneWhenOverloaded() {
        var cache = new VerifiedPasswordCache(2, () -> 0);
        var cachingExecutor =
                new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 2), cache);
        PasswordRecord password = PasswordRecord.of("secret", FAST_OPTIONS, SaltGenerator.random());
        assertThat(verify(cachingExecutor, password, "secret")).isTrue();

        cachingExecutor.close(); // rejects tasks like a full queue

        assertThat(cachingExecutor.verify(REALM, password, "secret").toCompletableFuture())
                .isCompletedExceptionally();
    }

    @Test
    void limitsVerificationCacheSize() {
        var cache = new VerifiedPasswordCache(2, System::nanoTime);
        try (var cachingExecutor =
                new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 2), cache)) {
            for (int i = 0; i < 5; i++) {
                PasswordRecord password =
                        PasswordRecord.of("secret", FAST_OPTIONS, SaltGenerator.random());
                assertThat(verify(cachingExecutor, password, "secret")).isTrue();
                assertThat(cache.size()).isLessThanOrEqualTo(2);
            }
        }
    }

    private static boolean verify(
            PasswordHashExecutor executor, PasswordRecord password, String candidate) {
        return executor.verify(REALM, password, candidate).toCompletableFuture().join();
    }

    @Test
    void rejectsTasksWhenQueueIsFull() throws Exception {
        var started = new CountDownLatch(1);
        var release = new CountDownLatch(1);
        var queued = new ArrayList<CompletableFuture<?>>();
        executor.submit(
                REALM,
                () -> {
                    started.countDown();
                    await(release);
                    return true;
                });
        started.await();
        PasswordRecord password = PasswordRecord.of("secret", FAST_OPTIONS, SaltGenerator.random());
        queued.add(executor.verify(REALM, password, "secret").toCompletableFuture());
        queued.add(executor.verify(REALM, password, "secret").toCompletableFuture());

        var rejected = executor.verify(REALM, password, "secret").toCompletableFuture();

        assertThatThrownBy(rejected::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        failure -> assertThat(failure.error()).isEqualTo(WampError.UNAVAILABLE));
        release.countDown();
        assertThat(queued).allSatisfy(future -> assertThat(future.join()).isEqualTo(true));
    }

    @Test
    void floodedRealmDoesNotLockOutAnother() throws Exception {
        try (var shared = new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 4))) {
            var started = new CountDownLatch(1);
            var release = new CountDownLatch(1);
            var order = new CopyOnWriteArrayList<String>();
            shared.submit(
                    REALM,
                    () -> {
                        started.countDown();
                        await(release);
                        return true;
                    });
            started.await();
            var flood = new ArrayList<CompletableFuture<?>>();
            for (String name : List.of("a", "b", "c", "d")) {
                flood.add(shared.submit(REALM, () -> order.add(name)).toCompletableFuture());
            }

            shared.submit(Uri.of("other"), () -> order.add("other"));
            release.countDown();

            assertThat(flood.get(3)).isCompletedExceptionally();
            flood.get(2).join();
            assertThat(order).containsExactly("other", "a", "b", "c");
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void hashesRealmFilePasswordsDeterministically() {
        PasswordRecord first = executor.hashDeterministic("realm1", "joe", "secret", FAST_OPTIONS);

        assertThat(executor.hashDeterministic("realm1", "joe", "secret", FAST_OPTIONS))
                .isEqualTo(first);
        assertThat(
                        executor.hashDeterministic("realm1", "jim", "secret", FAST_OPTIONS)
                                .scram()
                                .salt())
                .isNotEqualTo(first.scram().salt());
        assertThat(
                        executor.hashDeterministic("realm2", "joe", "secret", FAST_OPTIONS)
                                .scram()
                                .salt())
                .isNotEqualTo(first.scram().salt());
        assertThat(Objects.requireNonNull(first.cra()).salt())
                .isNotEqualTo(Base64.getEncoder().encodeToString(first.scram().salt()));
        assertThat(verify(first, "secret")).isTrue();
    }

    @Test
    void dummyRecordsAreDeterministicAndDoNotMatch() {
        var dummyRecords = new DummyPasswordRecords(new byte[] {1, 2, 3});
        PasswordRecord dummy = dummyRecords.record("realm1", "joe", FAST_OPTIONS);

        assertThat(dummyRecords.record("realm1", "joe", FAST_OPTIONS)).isEqualTo(dummy);
        assertThat(dummyRecords.record("realm1", "jim", FAST_OPTIONS).scram().salt())
                .isNotEqualTo(dummy.scram().salt());
        assertThat(new DummyPasswordRecords(new byte[] {4}).record("realm1", "joe", FAST_OPTIONS))
                .isNotEqualTo(dummy);
        assertThat(verify(dummy, "secret")).isFalse();
    }

    @Test
    void dummyRecordsResembleRealRecords() {
        PasswordRecord dummy =
                new DummyPasswordRecords(new byte[1]).record("realm1", "joe", FAST_OPTIONS);
        PasswordRecord real = hash("secret");

        assertThat(FAST_OPTIONS.matches(dummy)).isTrue();
        assertThat(dummy.scram().salt()).hasSameSizeAs(real.scram().salt());
        assertThat(dummy.scram().storedKey()).hasSameSizeAs(real.scram().storedKey());
        assertThat(Objects.requireNonNull(dummy.cra()).salt())
                .hasSameSizeAs(Objects.requireNonNull(real.cra()).salt());
        assertThat(dummy.cra().secret()).hasSameSizeAs(real.cra().secret());
    }

    private PasswordRecord hash(String password) {
        return executor.hash(REALM, password, FAST_OPTIONS).toCompletableFuture().join();
    }

    private boolean verify(PasswordRecord password, String candidate) {
        return executor.verify(REALM, password, candidate).toCompletableFuture().join();
    }
}
