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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests callees registered with the {@code concurrency} option. */
class ConcurrencyLimitTest {
    private static final String PROCEDURE = "com.example.procedure";

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private static Dict options(String policy, Object concurrency) {
        return Dict.of(Map.of("invoke", policy, "concurrency", concurrency));
    }

    private TestClient callee(String policy, long concurrency) {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE, options(policy, concurrency));
        return callee;
    }

    private static List<Object> invokedArgs(TestClient callee) {
        return callee.received(Message.Invocation.class).stream()
                .map(invocation -> invocation.payload().args().get(0))
                .toList();
    }

    private static void call(TestClient caller, Object... calls) {
        for (Object call : calls) {
            caller.call(PROCEDURE, call);
        }
    }

    @Test
    void queuesExcessCallsInOrder() {
        TestClient callee = callee("single", 2);
        TestClient caller = kit.join();

        call(caller, "a", "b", "c", "d", "e");
        assertThat(invokedArgs(callee)).containsExactly("a", "b");

        callee.yield(2, "done");
        assertThat(invokedArgs(callee)).containsExactly("c");
        callee.fail(1, "com.example.error");
        assertThat(invokedArgs(callee)).containsExactly("d");
        callee.yield(3);
        callee.yield(4);
        assertThat(invokedArgs(callee)).containsExactly("e");
        callee.yield(5);

        assertThat(caller.received()).hasSize(5);
    }

    @Test
    void servesCallersInArrivalOrder() {
        TestClient callee = callee("single", 1);
        TestClient first = kit.join();
        TestClient second = kit.join(1);
        call(first, "first");
        kit.settle();
        call(second, "second");
        kit.settle();
        call(first, "third");
        var order = new ArrayList<>(invokedArgs(callee));
        for (int i = 1; i <= 3; i++) {
            callee.yield(i);
            order.addAll(invokedArgs(callee));
        }

        assertThat(order).containsExactly("first", "second", "third");
    }

    @Test
    void failsOverFromBusyCallee() {
        TestClient first = callee("first", 1);
        TestClient second = callee("first", 1);

        call(kit.join(), "a", "b");

        assertThat(invokedArgs(first)).containsExactly("a");
        assertThat(invokedArgs(second)).containsExactly("b");
    }

    @Test
    void dispatchesQueuedCallToFirstFreeCallee() {
        TestClient first = callee("roundrobin", 1);
        kit.connect(); // in a cluster, puts both callees on the same node
        TestClient second = callee("roundrobin", 1);
        call(kit.join(), "a", "b", "c");
        assertThat(invokedArgs(first)).containsExactly("a");
        assertThat(invokedArgs(second)).containsExactly("b");

        second.yield(1);

        assertThat(invokedArgs(second)).containsExactly("c");
    }

    @Test
    void dispatchesQueuedCallsToNewCallee() {
        callee("roundrobin", 1);
        call(kit.join(), "a", "b", "c");
        kit.settle();

        TestClient newCallee = kit.join();
        newCallee.send(
                new Message.Register(
                        newCallee.nextRequest(), options("roundrobin", 1L), Uri.of(PROCEDURE)));

        newCallee.next(Message.Registered.class);
        assertThat(invokedArgs(newCallee)).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"skip", "kill", "killnowait"})
    void cancelsQueuedCall(String mode) {
        TestClient callee = callee("single", 1);
        TestClient caller = kit.join();
        call(caller, "a", "b", "c");
        kit.settle();

        caller.cancel(2, mode);

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        assertThat(invokedArgs(callee)).containsExactly("a");
        callee.yield(1);
        kit.settle();
    }

    @Test
    void timesOutQueuedCall() {
        TestClient callee = callee("single", 1);
        TestClient caller = kit.join();
        call(caller, "a");
        caller.call(PROCEDURE, Dict.of("timeout", 500L), Payload.of("b"));
        kit.settle();

        kit.advance(Duration.ofSeconds(1));

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.TIMEOUT);
        callee.yield(1);
        assertThat(invokedArgs(callee)).containsExactly("a");
    }

    @Test
    void discardsQueuedCallsOfDisconnectedCaller() {
        TestClient callee = callee("single", 1);
        TestClient staying = kit.join();
        TestClient leaving = kit.join();
        call(staying, "a");
        kit.settle();
        call(leaving, "b");
        kit.settle();
        call(staying, "c");
        kit.settle();
        leaving.disconnect();

        assertThat(invokedArgs(callee)).containsExactly("a");
        callee.yield(1);

        assertThat(invokedArgs(callee)).containsExactly("c");
    }

    @Test
    void reroutesOrFailsQueuedCallsWhenCalleeLeaves() {
        TestClient first = callee("first", 1);
        kit.connect(); // in a cluster, puts both callees on the same node
        TestClient second = callee("first", 1);
        TestClient caller = kit.join();
        call(caller, "a", "b", "c", "d");
        assertThat(invokedArgs(first)).containsExactly("a");
        assertThat(invokedArgs(second)).containsExactly("b");

        first.disconnect();
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        second.yield(1);
        caller.next(Message.Result.class);
        assertThat(invokedArgs(second)).containsExactly("c");
        second.disconnect();

        assertThat(caller.received(Message.Error.class))
                .extracting(Message.Error::error)
                .containsExactlyInAnyOrder(WampError.NO_SUCH_PROCEDURE, WampError.CANCELED);
    }

    @Test
    void boundsQueueByPendingCallLimit() {
        kit.limits(DealerTest.limits(kit.limits(), 4 << 20, 3));
        callee("single", 1);
        TestClient first = kit.join();
        TestClient second = kit.join();
        call(first, "a", "b", "c");
        kit.settle();
        call(second, "d");
        kit.settle();

        call(second, "e");

        assertThat(second.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
    }

    @ParameterizedTest
    @CsvSource({"skip, false", "killnowait, true"})
    void holdsPermitUntilResponseOrInterrupt(String mode, boolean isFree) {
        TestClient callee = callee("single", 1);
        TestClient caller = kit.join();
        call(caller, "a", "b");
        assertThat(invokedArgs(callee)).containsExactly("a");

        caller.cancel(1, mode);
        caller.next(Message.Error.class);
        if (isFree) {
            callee.next(Message.Interrupt.class);
        } else {
            assertThat(callee.received()).isEmpty();
            callee.yield(1);
        }

        assertThat(invokedArgs(callee)).containsExactly("b");
    }

    @Test
    void queuesKeyedCallForItsCallee() {
        List<TestClient> callees =
                List.of(callee("jump_consistent_hash", 1), callee("jump_consistent_hash", 1));
        TestClient caller = kit.join();
        caller.call(PROCEDURE, Dict.of("rkey", "alice"), Payload.of("a"));
        caller.call(PROCEDURE, Dict.of("rkey", "alice"), Payload.of("b"));
        kit.settle();
        List<Object> first = invokedArgs(callees.get(0));
        List<Object> second = invokedArgs(callees.get(1));
        assertThat(first.size() + second.size()).isOne();
        TestClient chosen = callees.get(first.isEmpty() ? 1 : 0);

        chosen.yield(1);

        assertThat(invokedArgs(chosen)).containsExactly("b");
    }

    @Test
    void rejectsProgressiveCallInsteadOfQueueing() {
        callee("single", 1);
        TestClient caller = kit.join();
        call(caller, "a");

        caller.call(PROCEDURE, Dict.of("progress", true), Payload.of("b"));

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void queuesDeclinedCallForNextCallee() {
        Dict features = TestClient.roles(Set.of(), Set.of("call_reroute"));
        TestClient first = kit.connect();
        first.join(RouterKit.REALM, features);
        first.register(PROCEDURE, options("roundrobin", 1L));
        kit.connect(); // in a cluster, puts both callees on the same node
        TestClient second = callee("roundrobin", 1);
        TestClient caller = kit.join();
        call(caller, "a", "b");
        assertThat(invokedArgs(first)).containsExactly("a");
        assertThat(invokedArgs(second)).containsExactly("b");

        first.fail(1, "wamp.error.unavailable");
        assertThat(first.received()).isEmpty();
        second.yield(1);

        assertThat(invokedArgs(second)).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "many"})
    void rejectsInvalidConcurrency(String value) {
        TestClient callee = kit.join();
        Object limit = value.equals("many") ? value : Long.valueOf(value);

        callee.send(new Message.Register(1, options("single", limit), Uri.of(PROCEDURE)));

        Message.Error error = callee.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error.payload().args().toString()).contains("'concurrency'");
    }

    @Test
    void failsQueuedCallDeclinedByAllRemainingCallees() {
        Dict roles = TestClient.roles(Set.of(), Set.of("call_reroute"));
        TestClient first = kit.connect(1, RouterKit.MSGPACK);
        first.join(RouterKit.REALM, roles);
        first.register(PROCEDURE, options("first", 1L));
        TestClient second = kit.connect(1, RouterKit.MSGPACK);
        second.join(RouterKit.REALM, roles);
        second.register(PROCEDURE, options("first", 1L));
        TestClient caller = kit.join();
        call(caller, "a");
        kit.settle();
        call(kit.join(), "b");
        kit.settle();

        first.fail(first.next(Message.Invocation.class).request(), "wamp.error.unavailable");
        kit.settle();
        second.disconnect();

        caller.next(Message.Error.class);
    }

    @Test
    void failsQueuedCallUnsupportedByRemainingCallees() {
        Dict roles =
                TestClient.roles(Set.of("payload_passthru_mode"), Set.of("payload_passthru_mode"));
        TestClient passthruCallee = kit.connect(1, RouterKit.MSGPACK);
        passthruCallee.join(RouterKit.REALM, roles);
        passthruCallee.register(PROCEDURE, options("first", 1L));
        TestClient plain = callee("first", 1);
        TestClient caller = kit.connect();
        caller.join(RouterKit.REALM, roles);
        call(caller, "a", "b");
        kit.settle();
        long passthruCall =
                caller.call(PROCEDURE, Dict.of("ppt_scheme", "x_mine"), Payload.of("?"));
        kit.settle();

        passthruCallee.disconnect();
        plain.yield(plain.next(Message.Invocation.class).request());

        assertThat(caller.received())
                .anyMatch(
                        message ->
                                message instanceof Message.Error error
                                        && error.request() == passthruCall);
    }
}
