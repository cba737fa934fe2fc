package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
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

class ProgressiveResultsTest {
    static final String PROCEDURE = "com.example.procedure";
    static final Dict RECEIVE = Dict.of("receive_progress", true);
    private static final Dict PROGRESS = Dict.of("progress", true);

    final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private static Payload emptyPayload() {
        return Payload.EMPTY;
    }

    private TestClient join(int loop, Set<String> caller, Set<String> callee) {
        TestClient client = kit.connect(loop, RouterKit.MSGPACK);
        client.join(RouterKit.REALM, TestClient.roles(caller, callee));
        return client;
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,1", "1,0"})
    void deliversProgressiveResultsInOrderBeforeFinalResult(int callerLoop, int calleeLoop) {
        TestClient callee = kit.join(calleeLoop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join(callerLoop, RouterKit.JSON);

        long call = caller.call(PROCEDURE, RECEIVE, emptyPayload());
        Message.Invocation invocation = callee.next(Message.Invocation.class);
        assertThat(invocation.details()).isEqualTo(RECEIVE);
        callee.yieldProgress(invocation.request(), "one");
        callee.yieldProgress(invocation.request(), "two");
        callee.yield(invocation.request(), "all");

        assertThat(caller.received())
                .containsExactly(
                        new Message.Result(call, PROGRESS, Payload.of("one")),
                        new Message.Result(call, PROGRESS, Payload.of("two")),
                        new Message.Result(call, Dict.EMPTY, Payload.of("all")));
    }

    @Test
    void forwardsErrorAfterProgressiveResults() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();

        callee.yieldProgress(invocation);
        callee.fail(invocation, "com.example.error");

        assertThat(caller.next(Message.Result.class).details()).isEqualTo(PROGRESS);
        assertThat(caller.next(Message.Error.class).error()).hasToString("com.example.error");
    }

    @Test
    void forwardsCustomAttributesWithEachResult() {
        TestClient callee = kit.join();
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();
        Dict options = Dict.of(Map.of("progress", true, "_part", 1L, "unknown", 2L));

        callee.send(new Message.Yield(invocation, options, emptyPayload()));
        callee.send(new Message.Yield(invocation, Dict.of("x_total", 7L), emptyPayload()));

        assertThat(caller.received(Message.Result.class))
                .extracting(Message.Result::details)
                .containsExactly(
                        Dict.of(Map.of("progress", true, "_part", 1L)), Dict.of("x_total", 7L));
    }

    @Test
    void dropsAndCountsUnrequestedProgressiveResults() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);
        Message.Invocation invocation = callee.next(Message.Invocation.class);
        assertThat(invocation.details()).isEqualTo(Dict.EMPTY);

        callee.yieldProgress(invocation.request());
        callee.yield(invocation.request(), "all");

        assertThat(caller.received(Message.Result.class))
                .extracting(result -> result.payload().args())
                .containsExactly(List.of("all"));
        assertThat(kit.counters().resultsDropped.sum()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "'', progressive_call_results call_canceling",
        "progressive_call_results, call_canceling"
    })
    void omitsReceiveProgressUnlessBothSidesSupportIt(
            String callerFeatures, String calleeFeatures) {
        TestClient callee = join(0, Set.of(), Set.of(calleeFeatures.split(" ")));
        callee.register(PROCEDURE);
        TestClient caller = join(1, Set.of(callerFeatures.split(" ")), Set.of());

        caller.call(PROCEDURE, RECEIVE, emptyPayload());

        assertThat(callee.next(Message.Invocation.class).details()).isEqualTo(Dict.EMPTY);
    }

    @Test
    void forwardsProgressOfUninterruptibleCalleeUntilCallIsCanceled() {
        TestClient callee = join(0, Set.of(), Set.of("progressive_call_results"));
        callee.register(PROCEDURE);
        TestClient caller = kit.join(1);
        long call = caller.call(PROCEDURE, RECEIVE, emptyPayload());
        Message.Invocation invocation = callee.next(Message.Invocation.class);
        assertThat(invocation.details()).isEqualTo(RECEIVE);
        callee.yieldProgress(invocation.request());
        assertThat(caller.next(Message.Result.class).details().bool("progress", false)).isTrue();

        caller.cancel(call, "kill");
        caller.next(Message.Error.class);
        callee.yieldProgress(invocation.request());
        callee.yield(invocation.request());

        assertThat(caller.received()).isEmpty();
        assertThat(callee.received()).isEmpty();
    }

    @Test
    void forwardsRequestedProgressOfCalleeThatDidNotAnnounceIt() {
        TestClient callee = join(0, Set.of(), Set.of());
        callee.register(PROCEDURE);
        TestClient caller = kit.join(1);
        caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();

        callee.yieldProgress(invocation);
        callee.yield(invocation);

        assertThat(caller.received(Message.Result.class))
                .extracting(result -> result.details().bool("progress", false))
                .containsExactly(true, false);
    }

    @Test
    void ignoresProgressiveResultsAfterCallHasEnded() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();
        caller.cancel(call, "killnowait");
        caller.next(Message.Error.class);
        callee.next(Message.Interrupt.class);

        callee.yieldProgress(invocation);
        callee.yieldProgress(invocation);
        callee.yield(invocation);

        assertThat(caller.received()).isEmpty();
        assertThat(callee.connection().isClosed()).isFalse();
    }

    @Test
    void dropsProgressiveResultThatFinalResultHasOvertaken() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();

        callee.yield(invocation);
        callee.yieldProgress(invocation);

        assertThat(caller.received()).hasSize(1);
        assertThat(callee.received()).isEmpty();
    }

    @Test
    void abortsOnProgressiveResultForUnknownInvocation() {
        TestClient callee = kit.join();

        callee.yieldProgress(4711);

        assertThat(callee.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"progress", "receive_progress"})
    void rejectsNonBooleanOption(String option) {
        TestClient callee = kit.join();
        callee.register(PROCEDURE);

        callee.call(PROCEDURE, Dict.of(option, "yes"), emptyPayload());

        Message.Error error = callee.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error.payload().args().toString())
                .contains("'" + option + "'", "\"yes\"", "true or false");
    }

    @Test
    void interruptsCalleeWhenCallerLeaves() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();
        callee.yieldProgress(invocation);

        caller.disconnect();
        callee.yieldProgress(invocation);

        assertThat(callee.next(Message.Interrupt.class).options().string("mode"))
                .isEqualTo("killnowait");
        assertThat(callee.received()).isEmpty();
    }

    @Test
    void failsCallWhenResultExceedsCallerSizeLimit() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.joinWithMaxMessageSize(1024);
        caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();

        callee.yieldProgress(invocation, "x".repeat(2000));

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
        assertThat(callee.next(Message.Interrupt.class).request()).isEqualTo(invocation);
    }

    @Test
    void throttlesCalleeThenFailsCallForSlowCaller() {
        kit.burstBytes(0);
        kit.limits(DealerTest.limits(kit.limits(), 20_000, 1000));
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, RECEIVE, emptyPayload());
        long invocation = callee.next(Message.Invocation.class).request();
        caller.connection().stall();

        for (int i = 0; i < 30; i++) {
            callee.yieldProgress(invocation, "x".repeat(2000));
        }
        kit.settle();
        assertThat(callee.connection().isReading()).isFalse();
        kit.advance(Duration.ofMillis(251));

        assertThat(callee.next(Message.Interrupt.class).options().string("reason"))
                .isEqualTo("wamp.error.unavailable");
        List<Message> received = caller.received();
        assertThat(received).hasSizeLessThan(25);
        assertThat(((Message.Error) received.getLast()).error()).isEqualTo(WampError.UNAVAILABLE);
        caller.connection().drain();
    }
}
