package io.patchbay.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

class TraceTest {
    private static final long END = TimeUnit.SECONDS.toNanos(10);

    private final Traces traces = new Traces();
    private final RealmTraffic realm = realm("acme");

    private static RealmTraffic realm(String uri) {
        return new RealmTraffic(Uri.of(uri), null, () -> 8, () -> 8);
    }

    private static TraceFilter filter(Map<String, Object> data) {
        return TraceFilter.read(ConfigReader.of("data", data));
    }

    private Trace start(String id, RealmTraffic target, boolean hasPayloads, boolean isOperators) {
        var trace = new Trace(target, filter(Map.of("uri", "*")), hasPayloads, isOperators, END);
        traces.start(id, trace);
        return trace;
    }

    private static TraceStep step() {
        return new TraceStep(
                TraceStep.Kind.ROUTED,
                new TraceStep.Request(1, "ann", "call", Uri.of("shop.cart.add"), 5, 0),
                new TraceStep.SessionPeer(2, "service"),
                () -> "",
                Payload.of("tea"));
    }

    @ParameterizedTest
    @CsvSource({
        "authid, ann, true",
        "authid, service, true",
        "authid, bob, false",
        "session, 2, true",
        "session, 3, false",
        "uri, shop., true",
        "uri, shop..add, true",
        "uri, shop, false"
    })
    void matchesSenderReceiverOrUri(String key, String value, boolean isMatch) {
        assertThat(filter(Map.of(key, value)).matches(step())).isEqualTo(isMatch);
    }

    @ParameterizedTest
    @CsvSource({
        "call, bondy.trace.read",
        "call, bondy.traffic.totals",
        "publish, bondy.user.logged_in"
    })
    void showsThePollsOfToolsOnlyIfTheirUriIsTraced(String action, String uri) {
        var request = new TraceStep.Request(1, "ann", action, Uri.of(uri), 5, 0);
        var poll = new TraceStep(TraceStep.Kind.RECEIVED, request, null, () -> "", Payload.EMPTY);

        assertThat(filter(Map.of("uri", "*")).matches(poll)).isFalse();
        assertThat(filter(Map.of("uri", "bondy.")).matches(poll)).isTrue();
    }

    @Test
    void refusesFilterThatIsEmptyOrCannotMatch() {
        assertThatThrownBy(() -> filter(Map.of())).hasMessageContaining("needs an authid");
        assertThatThrownBy(() -> filter(Map.of("uri", "shop.*")))
                .hasMessageContaining("\"shop.\" with match prefix");
    }

    @Test
    void recordsPayloadsOnlyIfAsked() {
        Trace without = start("a", realm, false, true);
        Trace with = start("b", realm, true, true);

        realm.onStep(step());

        assertThat(without.read(0).steps().getFirst()).doesNotContainKey("payload");
        assertThat(with.read(0).steps().getFirst()).containsEntry("payload", "[\"tea\"]");
    }

    @Test
    void countsWhatTheRateLimitAndTheBufferLose() {
        Trace trace = start("a", realm, false, true);

        for (int second = 0; second < 4; second++) {
            for (int i = 0; i < 1000; i++) {
                realm.onStep(step());
            }
            traces.tick(0);
        }

        Trace.Page page = trace.read(0);
        assertThat(page.position()).isEqualTo(4 * Trace.MAX_STEPS_PER_SECOND);
        assertThat(page.steps()).hasSize(Trace.MAX_BUFFERED_STEPS);
        assertThat(page.skipped()).isEqualTo(4000 - Trace.MAX_BUFFERED_STEPS);
        assertThat(trace.read(page.position() - 1).steps()).hasSize(1);
    }

    @Test
    void endsByItselfAndIsDiscardedLater() {
        start("a", realm, false, true);
        traces.tick(END - 1);
        assertThat(realm.isTracing()).isTrue();

        traces.tick(END);
        assertThat(realm.isTracing()).isFalse();
        assertThat(traces.find(realm, "a")).isPresent();
        assertThat(traces.find(realm("other"), "a")).isEmpty();

        traces.tick(END + TimeUnit.MINUTES.toNanos(2));
        assertThat(traces.find(realm, "a")).isEmpty();
    }

    @Test
    void tenantCannotUseUpTheTracesOfOthers() {
        Trace first = start("a", realm, false, false);
        start("b", realm, false, false);

        assertThatThrownBy(() -> start("c", realm, false, false)).isInstanceOf(WampException.class);
        start("d", realm, false, true);
        start("e", realm("other"), false, false);
        traces.stop(first, 0);
        start("f", realm, false, false);
    }

    @Test
    void cutsTheTextOfAClientBeforeTheStepIsQueued() {
        Trace trace = start("a", realm, false, true);
        var reason = new AtomicReference<>("x".repeat(200_000));

        realm.onStep(
                new TraceStep(
                        TraceStep.Kind.LEFT, step().request(), null, reason::get, Payload.EMPTY));
        reason.set("read too late");

        assertThat(trace.read(0).steps().getFirst())
                .containsEntry("detail", "x".repeat(1024) + "...");
    }
}
