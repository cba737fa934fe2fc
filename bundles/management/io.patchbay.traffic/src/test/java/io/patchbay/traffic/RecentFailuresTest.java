package io.patchbay.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.log.ClientFailure;
import io.patchbay.support.log.ClientFailure.Kind;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

class RecentFailuresTest {
    private final RecentFailures failures = new RecentFailures(() -> 8);

    private void add(Kind kind, String address, String authid, long time) {
        var fields = Map.of("address", address, "authid", authid, "reason", "wrong");
        failures.add(new ClientFailure(kind, null, 0, fields, null), time);
    }

    @Test
    void mergesEqualFailures() {
        add(Kind.LOGIN, "10.0.0.1", "ann", 1);
        add(Kind.LOGIN, "10.0.0.1", "ann", 2);

        assertThat(failures.rows()).hasSize(1);
        assertThat(failures.rows().getFirst())
                .containsEntry("count", 2L)
                .containsEntry("first_time", 1L)
                .containsEntry("time", 2L);
    }

    private void addThrottled(String authid, long time) {
        var fields =
                Map.of(
                        "address",
                        "10.0.0.1",
                        "authid",
                        authid,
                        "reason",
                        "wait",
                        ClientFailure.THROTTLED,
                        "true");
        failures.add(new ClientFailure(Kind.LOGIN, null, 0, fields, null), time);
    }

    @Test
    void countsThrottledLoginWithItsRecentCause() {
        add(Kind.LOGIN, "10.0.0.1", "ann", 1);

        addThrottled("ann", 2);
        addThrottled("ann", 3);
        addThrottled("bob", 4);
        addThrottled("bob", 5);
        addThrottled("ann", 3_600_000);

        assertThat(failures.rows())
                .extracting(
                        row -> row.get("authid") + " " + row.get("count") + " " + row.get("reason"))
                .containsExactly(
                        "ann 1 wait", "bob 2 wait", "ann 1 wrong (further attempts throttled: 2)");
        assertThat(failures.total(Kind.LOGIN)).isEqualTo(6);
    }

    @Test
    void floodDisplacesNeitherOtherClientsNorOtherKinds() {
        add(Kind.LOGIN, "10.0.0.1", "ann", 1);
        add(Kind.DISCONNECT, "10.0.0.2", "bob", 1);

        for (int i = 0; i < 1000; i++) {
            add(Kind.LOGIN, "10.0.0.2", "guess" + i, 2);
        }

        assertThat(failures.rows())
                .hasSize(9)
                .extracting(row -> row.get("authid"))
                .contains("ann", "bob", "guess999");
        assertThat(failures.total(Kind.LOGIN)).isEqualTo(1001);
    }

    @Test
    void explainsRepeatedDenialOnlyOnce() {
        var evaluations = new AtomicInteger();
        Supplier<String> explanation = () -> "rule " + evaluations.incrementAndGet();
        var denial = new ClientFailure(Kind.DENIAL, null, 7, Map.of("reason", "no"), explanation);

        for (int i = 0; i < 100; i++) {
            failures.add(denial, i);
        }

        assertThat(evaluations).hasValue(0);
        assertThat(failures.rows().getFirst()).containsEntry("reason", "rule 1");
    }
}
