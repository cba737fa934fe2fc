package io.patchbay.core.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Tests the message and byte rates on a virtual clock. */
class RateQuotaTest extends QuotaFixture {
    private static final String TOPIC = "com.example.topic";
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<Object> events = new ArrayList<>();
    private TestClient subscriber;

    @BeforeEach
    void subscribe() {
        subscriber = kit.join();
        subscriber.subscribe(TOPIC);
    }

    /** Advances the clock and returns the first argument of all events so far. */
    private List<Object> eventsAfter(Duration time) {
        kit.advance(time);
        subscriber
                .received()
                .forEach(event -> events.add(((Message.Event) event).payload().args().getFirst()));
        return events;
    }

    private static void publish(TestClient publisher, int count) {
        LongStream.range(0, count).forEach(number -> publisher.publish(TOPIC, number));
    }

    @Test
    void pacesLiveSessionWithoutLosingOrReordering() {
        TestClient publisher = kit.join();
        TestClient other = kit.join();
        setQuotas("'session_messages_per_s': 10");

        publish(publisher, 50);

        assertThat(eventsAfter(Duration.ZERO)).hasSize(11);
        other.subscribe("not.delayed");
        assertThat(eventsAfter(SECOND)).hasSize(21);
        assertThat(report("usage", "paused_sessions")).isEqualTo(1L);
        assertThat(eventsAfter(SECOND.multipliedBy(3)))
                .isEqualTo(LongStream.range(0, 50).boxed().toList());
        assertThat(report("exceeded", "session_messages_per_s", "paused")).isEqualTo(40L);
    }

    @Test
    void sharesRealmRateBetweenEventLoopsInTurn() {
        TestClient first = kit.join(0);
        TestClient second = kit.join(1);
        setQuotas("'messages_per_s': 10");

        for (int i = 0; i < 100; i++) {
            first.publish(TOPIC, "first");
            second.publish(TOPIC, "second");
        }

        assertThat(eventsAfter(Duration.ZERO)).hasSize(12);
        events.clear();
        assertThat(eventsAfter(SECOND.multipliedBy(4)))
                .hasSize(40)
                .filteredOn("first"::equals)
                .hasSize(20);
    }

    @Test
    void idleTimeEarnsAtMostOneSecondOfBurst() {
        setQuotas("'session_bytes_per_s': 10000");
        TestClient publisher = kit.join();
        kit.advance(Duration.ofHours(1));

        for (int i = 0; i < 20; i++) {
            publisher.publish(TOPIC, "x".repeat(3000));
        }

        assertThat(eventsAfter(Duration.ZERO)).hasSize(4);
        assertThat(eventsAfter(SECOND.multipliedBy(3))).hasSize(14);
    }

    @Test
    void largeMessageDelaysItsSenderButNotTheRealm() {
        setQuotas("'bytes_per_s': 10000");
        TestClient large = kit.join();
        TestClient small = kit.join();

        large.publish(TOPIC, "large", "x".repeat(1_000_000));
        large.publish(TOPIC, "next");
        publish(small, 5);

        assertThat(eventsAfter(SECOND)).containsExactly("large", 0L, 1L, 2L, 3L, 4L);
        assertThat(eventsAfter(SECOND.multipliedBy(97))).doesNotContain("next");
        assertThat(eventsAfter(SECOND.multipliedBy(2))).contains("next");
    }

    @Test
    void reconnectingDoesNotEvadeTheRealmRate() {
        setQuotas("'bytes_per_s': 10000");
        TestClient first = kit.join();
        first.publish(TOPIC, "first", "x".repeat(1_000_000));
        first.disconnect();

        kit.join().publish(TOPIC, "second");

        assertThat(eventsAfter(SECOND.multipliedBy(9))).containsExactly("first");
        assertThat(eventsAfter(SECOND.multipliedBy(2))).contains("second");
        assertThat(report("exceeded", "bytes_per_s", "ended_while_paused")).isEqualTo(1L);
    }

    @Test
    void onlyAChangedRateForgivesDebt() {
        setQuotas("'session_bytes_per_s': 10");
        TestClient publisher = kit.join();
        publisher.publish(TOPIC, "x".repeat(1000));
        publish(publisher, 5);

        setQuotas("'session_bytes_per_s': 10, 'sessions_max': 9");
        assertThat(eventsAfter(SECOND.multipliedBy(2))).hasSize(1);

        setQuotas("");
        assertThat(eventsAfter(SECOND)).hasSize(6);
    }

    @Test
    void chargesProgressiveAndLateResultsButNotFinalOnes() {
        TestClient callee = kit.join();
        TestClient caller = kit.join();
        callee.register("procedure");
        setQuotas("'messages_per_s': 100");

        caller.call("procedure", Dict.of("receive_progress", true), Payload.EMPTY);
        long invocation = callee.next(Message.Invocation.class).request();
        callee.yield(invocation);
        kit.settle();
        assertThat(report("usage", "messages_total")).isEqualTo(1L);

        long canceled = caller.call("procedure");
        long late = callee.next(Message.Invocation.class).request();
        caller.cancel(canceled, "skip");
        kit.settle();
        callee.yield(late);
        kit.settle();
        assertThat(report("usage", "messages_total")).isEqualTo(4L);

        caller.call("procedure", Dict.of("receive_progress", true), Payload.EMPTY);
        callee.yieldProgress(callee.next(Message.Invocation.class).request());
        kit.settle();
        assertThat(report("usage", "messages_total")).isEqualTo(6L);
    }

    @Test
    void readsGoodbyeOfSessionKilledWhilePaused() {
        setQuotas("'session_messages_per_s': 1");
        TestClient publisher = kit.join();
        publish(publisher, 5);
        kit.settle();

        kit.realm()
                .killSessions(
                        session -> session.id() == publisher.session(),
                        WampError.KILLED,
                        Dict.EMPTY);
        publisher.next(Message.Goodbye.class);
        publisher.send(new Message.Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));
        kit.settle();

        assertThat(publisher.connection().isClosed()).isTrue();
    }

    @Test
    void refusesRequestsOfClientThatCannotBePaused() {
        setQuotas("'messages_per_s': 2, 'bytes_per_s': 1000");
        var joining =
                kit.localSessions()
                        .join(
                                Uri.of(RouterKit.REALM),
                                Dict.EMPTY,
                                "",
                                TestClient.local(),
                                Optional.empty());
        kit.settle();
        try (LocalSession gateway = joining.toCompletableFuture().join()) {
            assertThat(publish(gateway, "a")).isCompleted();
            assertThat(publish(gateway, "b")).isCompleted();
            assertRefused(publish(gateway, "c"), "messages_per_s");
            assertThatThrownBy(gateway::chargeRequest).isInstanceOf(WampException.class);

            kit.advance(SECOND);
            assertThat(publish(gateway, "x".repeat(2000))).isCompleted();
            assertRefused(publish(gateway, "d"), "bytes_per_s");
            assertThat(eventsAfter(Duration.ZERO)).hasSize(3);
        }
    }

    private CompletableFuture<Long> publish(LocalSession session, String argument) {
        var result = session.publish(Uri.of(TOPIC), Dict.EMPTY, Payload.of(argument));
        kit.settle();
        return result.toCompletableFuture();
    }

    private static void assertRefused(CompletableFuture<Long> result, String quota) {
        var error = (WampException) result.exceptionNow();
        assertThat(error.error()).isEqualTo(WampException.QUOTA_EXCEEDED);
        assertThat(error.payload().args().toString()).contains(": " + quota + " is ");
    }
}
