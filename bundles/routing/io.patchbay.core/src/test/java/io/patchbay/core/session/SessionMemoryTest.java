package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.LocalSession;
import io.patchbay.core.RouterKit;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The escalation under memory pressure, on a node whose budget is below the session limits. */
class SessionMemoryTest {
    private static final int LIMIT = 1 << 20;
    private static final String TEXT = "x".repeat(10_000);

    private final RouterKit kit = new RouterKit(2);
    private long baseline;
    private TestClient reader;
    private TestClient sender;

    @BeforeEach
    void connect() {
        kit.memory().setLimit(LIMIT);
        baseline = used();
        reader = kit.join(0);
        sender = kit.join(0);
    }

    @AfterEach
    void everythingIsReleased() {
        reader.disconnect();
        sender.disconnect();
        kit.advance(Duration.ofSeconds(1));
        assertThat(used()).isEqualTo(baseline);
        kit.close();
    }

    private long used() {
        return kit.memory().root().used();
    }

    @Test
    void chargesInvocationsOfInProcessCalleeUntilItsHandlerCompletes() {
        var results = new ArrayList<CompletableFuture<Payload>>();
        LocalSession callee =
                registerInProcess(
                        (details, payload) -> {
                            results.add(new CompletableFuture<>());
                            return results.getLast().minimalCompletionStage();
                        });

        for (int i = 0; i < 200; i++) {
            TestClient caller = kit.join(0);
            caller.call("local", TEXT);
            kit.settle();
            caller.disconnect();
            kit.settle();
        }

        assertThat(results).isNotEmpty().hasSizeLessThan(LIMIT / TEXT.length());
        results.forEach(result -> result.complete(Payload.EMPTY));
        results.clear();
        kit.advance(Duration.ofSeconds(1));
        sender.call("local", TEXT);
        kit.settle();
        assertThat(results).hasSize(1);
        callee.close();
    }

    @Test
    void refusesDecodedResultThatExceedsTheBudgetOfTheCaller() {
        Payload wide = Payload.of(Collections.nCopies(10_000, "x".repeat(LIMIT / 10_000)));
        LocalSession callee =
                registerInProcess((details, payload) -> CompletableFuture.completedStage(wide));
        TestClient caller = kit.join(1);

        caller.call("local");

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        caller.disconnect();
        callee.close();
    }

    @Test
    void reportsALackOfMemoryForTranscodingAsTemporary() {
        TestClient callee = kit.join(0, RouterKit.JSON);
        callee.register("escaped");
        TestClient caller = kit.join();

        caller.call("escaped", "\1".repeat(LIMIT / 5));

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        caller.disconnect();
        callee.disconnect();
    }

    @Test
    void admitsEventsByTheirEncodedSizeIncludingDetails() {
        List<TestClient> subscribers =
                Stream.generate(() -> kit.join(0, RouterKit.JSON)).limit(40).toList();
        for (TestClient subscriber : subscribers) {
            subscriber.subscribe("details");
            subscriber.connection().stall();
        }

        reader.publish("details", Dict.of("_x", "\1".repeat(10_000)), Payload.of(1L));
        kit.settle();

        assertThat(kit.counters().eventsDropped.sum()).isPositive();
        assertThat(subscribers).noneMatch(subscriber -> subscriber.connection().isClosed());
        subscribers.forEach(TestClient::disconnect);
    }

    @Test
    void memoryOfWrittenRepliesDoesNotAdmitState() {
        for (int round = 0; round < 4; round++) {
            reader.connection().stall();
            for (int i = 0; i < 1000; i++) {
                long request = reader.nextRequest();
                reader.send(new Message.Subscribe(request, Dict.EMPTY, Uri.of("t." + request)));
            }
            kit.settle();
            reader.connection().drain();
            kit.settle();
        }
        kit.advance(Duration.ofSeconds(1));

        // A session gets 3/4 of the 2/3 that are for state.
        assertThat(used()).isBetween(LIMIT / 4L, LIMIT / 2L + 10_000);
    }

    private LocalSession registerInProcess(LocalSession.CallHandler handler) {
        LocalSession callee = kit.local("joe");
        callee.register(Uri.of("local"), Dict.EMPTY, handler);
        kit.settle();
        return callee;
    }

    @Test
    void chargesASubscriptionWithoutRoundingItUp() {
        long before = used();

        reader.subscribe("topic");

        assertThat(used() - before).isEqualTo(RouteRegistry.sizeOf(Uri.of("topic")));
    }

    @Test
    void refusesOnlyTlsSessionsOfTheRealmThatExhaustsNativeMemory() {
        RealmMemory realm = kit.realm().policy().memory();
        MemoryAccount connections = realm.nativeMemory().openUnsheddable("test");

        connections.reserve(realm.nativeMemory().available(Use.TRAFFIC));

        assertThat(SessionMemory.admitsSession(realm, 1, true)).isFalse();
        assertThat(SessionMemory.admitsSession(realm, 1, false)).isTrue();
        assertThat(SessionMemory.admitsSession(kit.memory().realm(Uri.of("other")), 1, true))
                .isTrue();
    }

    @Test
    void pausesThenRefusesThenDisconnects() {
        reader.subscribe("topic");
        reader.connection().stall();
        for (int i = 0; i < 40; i++) {
            sender.publish("topic", TEXT);
            kit.settle();
        }
        assertThat(sender.connection().isReading()).isFalse();
        assertThat(kit.memory().root().count(PressureAction.BACK_PRESSURE)).isPositive();
        assertThat(kit.counters().eventsDropped.sum()).isZero();

        for (int i = 0; i < 100; i++) {
            sender.publish("topic", TEXT);
            kit.advance(Duration.ofMillis(50));
        }
        assertThat(kit.counters().eventsDropped.sum()).isPositive();
        assertThat(used()).isLessThan(LIMIT);
        assertThat(reader.connection().closeReason()).isNull();

        for (int i = 0; i < 44; i++) {
            kit.advance(Duration.ofMillis(250));
        }
        assertThat(reader.connection().closeReason()).isNotNull();
        assertThat(sender.connection().closeReason()).isNull();
    }

    @Test
    void refusesPendingCallsAndAcceptsThemAgainOnceAnswered() {
        reader.register("procedure", Dict.EMPTY);
        for (int i = 0; i < 2000; i++) {
            sender.call("procedure");
        }
        Message.Error refusal = sender.received(Message.Error.class).getFirst();
        assertThat(refusal.error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(refusal.payload().args()).containsExactly(SessionMemory.EXHAUSTED);

        reader.received(Message.Invocation.class).forEach(call -> reader.yield(call.request()));
        kit.advance(Duration.ofSeconds(1));
        assertThat(used() - baseline).isLessThan(3L * SessionMemory.SESSION_BYTES);
    }

    @Test
    void unsubscribingAndUnregisteringReleaseTheirCharges() {
        List<Runnable> undo = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            long subscription = reader.subscribe("topic" + i);
            long registration = reader.register("procedure" + i);
            undo.add(
                    () -> reader.send(new Message.Unsubscribe(reader.nextRequest(), subscription)));
            undo.add(() -> reader.send(new Message.Unregister(reader.nextRequest(), registration)));
        }
        assertThat(used() - baseline).isGreaterThan(400 * 300);
        undo.forEach(Runnable::run);
        kit.advance(Duration.ofSeconds(1));
        assertThat(used() - baseline).isLessThan(3L * SessionMemory.SESSION_BYTES);
    }
}
