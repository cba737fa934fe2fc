package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

class ProgressiveCallsTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final Dict PROGRESS = Dict.of("progress", true);

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private static long startCall(TestClient caller, Object... args) {
        return caller.call(PROCEDURE, PROGRESS, Payload.of(args));
    }

    private static void sendChunk(TestClient caller, long call, Dict options, Object... args) {
        caller.send(new Message.Call(call, options, Uri.of(PROCEDURE), Payload.of(args)));
    }

    private TestClient callee(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        return callee;
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,1", "1,0"})
    void deliversChunksWithSameInvocationId(int callerLoop, int calleeLoop) {
        TestClient callee = kit.join(calleeLoop);
        long registration = callee.register(PROCEDURE);
        TestClient caller = kit.join(callerLoop, RouterKit.JSON);

        long call = startCall(caller, "one");
        sendChunk(caller, call, PROGRESS, "two");
        sendChunk(caller, call, Dict.EMPTY, "three");
        assertThat(callee.received())
                .containsExactly(
                        new Message.Invocation(1, registration, PROGRESS, Payload.of("one")),
                        new Message.Invocation(1, registration, PROGRESS, Payload.of("two")),
                        new Message.Invocation(1, registration, Dict.EMPTY, Payload.of("three")));
        callee.yield(1, "all");

        assertThat(caller.next(Message.Result.class).request()).isEqualTo(call);
        assertThat(caller.received()).isEmpty();
    }

    @Test
    void interleavesProgressiveResultsWithChunks() {
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        Dict both = Dict.of(Map.of("progress", true, "receive_progress", true));
        long call = caller.call(PROCEDURE, both, Payload.of("one"));
        assertThat(callee.next(Message.Invocation.class).details()).isEqualTo(both);

        callee.yieldProgress(1, "ONE");
        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("ONE");
        sendChunk(caller, call, PROGRESS, "two");
        assertThat(callee.next(Message.Invocation.class).details()).isEqualTo(both);
        callee.yieldProgress(1, "TWO");
        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("TWO");
        sendChunk(caller, call, Dict.EMPTY);
        callee.yield(1);

        assertThat(caller.next(Message.Result.class).details()).isEqualTo(Dict.EMPTY);
    }

    @Test
    void appliesOptionsOfFirstChunkToAll() {
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        Dict first = Dict.of(Map.of("progress", true, "_mine", 1L));
        long call = caller.call(PROCEDURE, first, Payload.EMPTY);

        sendChunk(caller, call, Dict.of(Map.of("progress", true, "_other", 2L)));
        sendChunk(caller, call, Dict.of("timeout", "never"));

        assertThat(callee.received(Message.Invocation.class))
                .extracting(Message.Invocation::details)
                .containsExactly(first, first, Dict.of("_mine", 1L));
    }

    @Test
    void routesAllChunksToSameCallee() {
        TestClient firstCallee = kit.join();
        TestClient secondCallee = kit.join(1);
        firstCallee.register(PROCEDURE, Dict.of("invoke", "roundrobin"));
        secondCallee.register(PROCEDURE, Dict.of("invoke", "roundrobin"));
        TestClient caller = kit.join();

        long call = startCall(caller);
        long secondCall = startCall(caller);
        sendChunk(caller, call, PROGRESS);
        sendChunk(caller, secondCall, Dict.EMPTY);
        sendChunk(caller, call, Dict.EMPTY);

        assertThat(firstCallee.received(Message.Invocation.class)).hasSize(3);
        assertThat(secondCallee.received(Message.Invocation.class)).hasSize(2);
    }

    @Test
    void doesNotRerouteCallBehindLaterChunk() {
        TestClient firstCallee = kit.join();
        TestClient secondCallee = kit.join();
        TestClient caller = kit.join(1);
        secondCallee.register("com.example.other");
        firstCallee.register(PROCEDURE, Dict.of("invoke", "first"));
        secondCallee.register(PROCEDURE, Dict.of("invoke", "first"));
        long call = caller.call("com.example.other", PROGRESS, Payload.of("one"));
        secondCallee.next(Message.Invocation.class);
        firstCallee.connection().disconnect();
        long reroutedCall = caller.call(PROCEDURE, "two");
        caller.send(
                new Message.Call(
                        call, Dict.EMPTY, Uri.of("com.example.other"), Payload.of("three")));
        while (kit.loop(1).step()) {}
        kit.settle();

        assertThat(secondCallee.received(Message.Invocation.class))
                .extracting(invocation -> invocation.payload().args().get(0))
                .containsExactly("three");
        assertThat(caller.next(Message.Error.class).request()).isEqualTo(reroutedCall);
    }

    @Test
    void acceptsAlternativeCallCancellingSpelling() {
        Set<String> features = Set.of("progressive_call_invocations", "call_cancelling");
        TestClient callee = kit.connect();
        callee.join(RouterKit.REALM, TestClient.roles(Set.of(), features));
        callee.register(PROCEDURE);
        TestClient caller = kit.join(1);

        startCall(caller);

        assertThat(callee.next(Message.Invocation.class).details()).isEqualTo(PROGRESS);
    }

    @Test
    void correlatesChunksWithLooseRequestIds() {
        kit.limits(DealerTest.looseIds(kit.limits()));
        TestClient callee = callee(0);
        TestClient caller = kit.join();

        sendChunk(caller, 4711, PROGRESS, "one");
        sendChunk(caller, 17, Dict.EMPTY, "other");
        sendChunk(caller, 4711, Dict.EMPTY, "two");

        assertThat(callee.received(Message.Invocation.class))
                .extracting(Message.Invocation::request)
                .containsExactly(1L, 2L, 1L);
        sendChunk(caller, 17, Dict.EMPTY);
        assertThat(caller.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void allowsOtherRequestsBetweenChunks() {
        TestClient callee = callee(0);
        TestClient caller = kit.join();
        long call = startCall(caller);

        caller.subscribe("com.example.topic");
        sendChunk(caller, call, PROGRESS);
        caller.call(PROCEDURE);
        sendChunk(caller, call, Dict.EMPTY);

        assertThat(callee.received(Message.Invocation.class))
                .extracting(Message.Invocation::request)
                .containsExactly(1L, 1L, 2L, 1L);
    }

    @Test
    void ignoresChunkAfterCallHasEnded() {
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        long call = startCall(caller);
        callee.next(Message.Invocation.class);
        callee.fail(1, "com.example.enough");
        caller.next(Message.Error.class);

        sendChunk(caller, call, PROGRESS);
        sendChunk(caller, call, Dict.EMPTY);

        assertThat(callee.received()).isEmpty();
        assertThat(caller.received()).isEmpty();
        assertThat(caller.connection().isClosed()).isFalse();
    }

    @Test
    void ignoresChunkCrossingFinalResult() {
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        long call = startCall(caller);
        callee.next(Message.Invocation.class);

        callee.yield(1);
        sendChunk(caller, call, PROGRESS);
        while (kit.loop(0).step() || kit.loop(1).step()) {}

        caller.next(Message.Result.class);
        assertThat(callee.received()).isEmpty();
    }

    @Test
    void abortsCallerThatDidNotAnnounceFeature() {
        callee(0);
        TestClient caller = kit.connect();
        caller.join(RouterKit.REALM, TestClient.roles(Set.of(), Set.of()));

        startCall(caller);

        assertThat(caller.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void abortsCallerIfFeatureIsDisabled() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"grants\"",
                        "\"disabled_features\": [\"progressive_call_invocations\"], \"grants\""));
        TestClient caller = kit.join();

        startCall(caller);

        assertThat(caller.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"progressive_call_invocations", "call_canceling"})
    void failsCallIfCalleeLacksFeature(String feature) {
        TestClient callee = kit.connect();
        callee.join(RouterKit.REALM, TestClient.roles(Set.of(), Set.of(feature)));
        callee.register(PROCEDURE);
        TestClient caller = kit.join(1);

        startCall(caller);

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.FEATURE_NOT_SUPPORTED);
        assertThat(callee.received()).isEmpty();
    }

    @Test
    void abortsOnChunkAfterFinalChunk() {
        callee(0);
        TestClient caller = kit.join();
        long call = startCall(caller);
        sendChunk(caller, call, Dict.EMPTY);

        sendChunk(caller, call, Dict.EMPTY);

        assertThat(caller.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void abortsOnChunkWithDifferentProcedure() {
        callee(0);
        TestClient caller = kit.join();
        long call = startCall(caller);

        caller.send(new Message.Call(call, PROGRESS, Uri.of("com.other"), Payload.EMPTY));

        assertThat(caller.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void failsCallOnceOnInvalidChunkOption() {
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        long call = startCall(caller);
        callee.next(Message.Invocation.class);

        sendChunk(caller, call, Dict.of("progress", "much"));

        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error.payload().args().toString()).contains("'progress'", "\"much\"");
        assertThat(callee.next(Message.Interrupt.class).request()).isOne();
        callee.yield(1);
        assertThat(caller.received()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void failsCallWhenChunkExceedsCalleeSizeLimit(int callerLoop) {
        TestClient callee = kit.joinWithMaxMessageSize(1024);
        callee.register(PROCEDURE);
        TestClient caller = kit.join(callerLoop);
        long call = startCall(caller);
        callee.next(Message.Invocation.class);

        sendChunk(caller, call, PROGRESS, "x".repeat(2000));

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
        assertThat(callee.next(Message.Interrupt.class).request()).isOne();
    }

    @Test
    void throttlesCallerThenFailsCallForSlowCallee() {
        kit.burstBytes(0);
        kit.limits(DealerTest.limits(kit.limits(), 20_000, 1000));
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        long call = startCall(caller);
        kit.settle();
        callee.connection().stall();

        for (int i = 0; i < 30; i++) {
            sendChunk(caller, call, PROGRESS, "x".repeat(2000));
        }
        kit.settle();
        assertThat(caller.connection().isReading()).isFalse();
        kit.advance(Duration.ofMillis(251));

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        List<Message> received = callee.received();
        assertThat(received.getLast()).isInstanceOf(Message.Interrupt.class);
        assertThat(caller.received()).isEmpty();
        callee.connection().drain();
    }

    @Test
    void failsCallWhenCalleeLeaves() {
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        long call = startCall(caller);
        callee.next(Message.Invocation.class);

        callee.disconnect();
        sendChunk(caller, call, PROGRESS);

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        assertThat(caller.received()).isEmpty();
    }

    @Test
    void interruptsCalleeWhenCallerLeaves() {
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        startCall(caller);
        callee.next(Message.Invocation.class);

        caller.disconnect();

        assertThat(callee.next(Message.Interrupt.class).options().string("mode"))
                .isEqualTo("killnowait");
    }

    @Test
    void selectsCalleeThatSupportsProgressiveCalls() {
        TestClient plainCallee = kit.joinUninterruptible(0);
        plainCallee.register(PROCEDURE, Dict.of("invoke", "first"));
        TestClient progressiveCallee = kit.join(1);
        progressiveCallee.register(PROCEDURE, Dict.of("invoke", "first"));
        TestClient caller = kit.join();

        long call = caller.call(PROCEDURE, Dict.of("progress", true), Payload.EMPTY);
        progressiveCallee.yield(progressiveCallee.next(Message.Invocation.class).request());

        assertThat(caller.next(Message.Result.class).request()).isEqualTo(call);
        assertThat(plainCallee.received()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"result", "error", "cancel", "no_such_procedure"})
    void dropsLatePartsWithNonSequentialIds(String ending) {
        kit.limits(DealerTest.looseIds(kit.limits()));
        TestClient caller = kit.join();
        TestClient callee = ending.equals("no_such_procedure") ? kit.join(1) : callee(1);
        sendChunk(caller, 4711, PROGRESS);
        callee.received();
        switch (ending) {
            case "result" -> callee.yield(1);
            case "error" -> callee.fail(1, "com.example.failed");
            case "cancel" -> caller.send(new Message.Cancel(4711, Dict.of("mode", "skip")));
            default -> callee.register(PROCEDURE);
        }
        assertThat(caller.received()).hasSize(1);

        sendChunk(caller, 4711, PROGRESS, "late");
        sendChunk(caller, 17, Dict.EMPTY, "lower ID");
        sendChunk(caller, 4711, Dict.EMPTY, "late and final");
        sendChunk(caller, 4711, Dict.EMPTY, "reused ID");

        assertThat(callee.received(Message.Invocation.class))
                .extracting(invocation -> invocation.payload().args().getFirst())
                .containsExactly("lower ID", "reused ID");
        assertThat(caller.received()).isEmpty();
        assertThat(kit.counters().lateCallPartsDropped.sum()).isEqualTo(2);
    }

    @Test
    void acceptsIdOfAbandonedProgressiveCallForAnotherProcedure() {
        kit.limits(DealerTest.looseIds(kit.limits()));
        TestClient callee = callee(1);
        TestClient caller = kit.join();
        long call = caller.call("com.example.missing", PROGRESS, Payload.EMPTY);
        caller.next(Message.Error.class);

        sendChunk(caller, call, Dict.EMPTY);

        assertThat(callee.received(Message.Invocation.class)).hasSize(1);
    }
}
