package io.patchbay.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.authentication.RealmAutoCreateLimiter.Limits;
import io.patchbay.security.operation.AsyncPasswordHasher;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmAutoCreator;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class RealmAutoCreateLimiterTest {
    private static final Uri PROTOTYPE = Uri.of("com.like");
    private static final String REALMS =
            """
            [{"uri": "com.like", "is_prototype": true, "authmethods": ["anonymous"],
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "jwt", "cidr": "0.0.0.0/0"}]},
             {"uri": "com.other"}]
            """;

    private final AtomicLong nanos = new AtomicLong();
    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final RealmAutoCreateLimiter limiter =
            new RealmAutoCreateLimiter(new RealmAutoCreator(executor), nanos::get);

    @AfterEach
    void stop() {
        executor.close();
    }

    private boolean autoCreate(String uri) {
        return autoCreate(uri, "127.0.0.1");
    }

    private boolean autoCreate(String uri, String address) {
        return limiter.autoCreate(Uri.of(uri), from(address)).toCompletableFuture().join();
    }

    private static ConnectionInfo from(String address) {
        try {
            return TestClient.from(InetAddress.getByName(address));
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private boolean exists(String uri) {
        return fixture.directory().find(Uri.of(uri)).isPresent();
    }

    private static Limits limits(int maxRealms, int perAddress) {
        return new Limits(true, Optional.of(PROTOTYPE), maxRealms, perAddress);
    }

    @Test
    void createsNoRealmWhenDisabled() {
        assertThat(autoCreate("com.new")).isFalse();
        limiter.setLimits(new Limits(false, Optional.of(PROTOTYPE), 9, 9));
        assertThat(autoCreate("com.new")).isFalse();

        assertThat(exists("com.new")).isFalse();
    }

    @Test
    void createdRealmHasMethodsAndSourcesOfPrototype() {
        limiter.setLimits(limits(9, 9));

        assertThat(autoCreate("COM.New")).isTrue();

        var policy = fixture.directory().find(Uri.of("com.new")).orElseThrow().policy();
        assertThat(fixture.repository().realm(Uri.of("com.new")).orElseThrow().prototypeUri())
                .isEqualTo(PROTOTYPE);
        assertThat(policy.acceptsMethod("anonymous")).isTrue();
        assertThat(policy.sources(from("127.0.0.1")).allows("anonymous", "anonymous")).isTrue();
        assertThat(policy.sources(from("10.0.0.1")).allows("anonymous", "anonymous")).isFalse();
        assertThat(policy.sources(from("10.0.0.1")).allows("jwt", "joe")).isTrue();
    }

    @Test
    void createdRealmHasNoSourcesWithoutPrototype() {
        limiter.setLimits(new Limits(true, Optional.empty(), 9, 9));

        assertThat(autoCreate("com.new")).isTrue();

        var policy = fixture.directory().find(Uri.of("com.new")).orElseThrow().policy();
        assertThat(policy.sources(from("127.0.0.1")).allows("anonymous", "anonymous")).isFalse();
    }

    @Test
    void createsNoRealmWithInvalidPrototype() {
        for (String prototype : new String[] {"com.other", "com.nowhere"}) {
            limiter.setLimits(new Limits(true, Optional.of(Uri.of(prototype)), 9, 9));

            assertThat(autoCreate("com.new")).isFalse();
        }
        assertThat(exists("com.new")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.leapsight.bondy",
                "com.leapsight.bondy.x",
                "Master",
                "COM.Leapsight.Bondy",
                "bondy.x",
                "com.bondy",
                "wamp.x",
                "with space",
                "with#sign",
                ""
            })
    void rejectsReservedOrInvalidUri(String uri) {
        limiter.setLimits(limits(9, 9));

        assertThat(autoCreate(uri)).isFalse();
        assertThat(autoCreate("a".repeat(256))).isFalse();
    }

    @Test
    void enforcesRealmLimit() {
        limiter.setLimits(limits(2, 9));
        assertThat(autoCreate("com.new1")).isTrue();
        assertThat(autoCreate("com.new2")).isTrue();

        assertThat(autoCreate("com.new3")).isFalse();

        try (var hashExecutor = new PasswordHashExecutor(new PasswordHashExecutor.Limits(1, 1))) {
            AsyncPasswordHasher hasher = new RealmPasswordHasher(hashExecutor);
            new RealmOperations(executor, hasher)
                    .delete(Uri.of("com.new1"), true)
                    .toCompletableFuture()
                    .join();
        }
        assertThat(autoCreate("com.new3")).isTrue();
        assertThat(autoCreate("com.new4")).isFalse();
    }

    @Test
    void throttlesRequestsPerAddress() {
        limiter.setLimits(limits(100, 3));
        for (int i = 0; i < 3; i++) {
            assertThat(autoCreate("com.new" + i)).isTrue();
        }

        assertThat(autoCreate("com.new3")).isFalse();
        assertThat(autoCreate("com.new3", "10.0.0.1")).isTrue();

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        assertThat(autoCreate("com.new4")).isTrue();
        assertThat(autoCreate("com.new5")).isFalse();
    }
}
