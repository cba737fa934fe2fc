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

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Tests rerouting after a callee responds with {@code wamp.error.unavailable}. */
class CallRerouteTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final String UNAVAILABLE = "wamp.error.unavailable";

    private final RouterKit kit = new RouterKit(2);
    private final List<TestClient> callees = new ArrayList<>();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private void register(String policy, int count) {
        Set<String> features = Set.of("call_reroute", "call_canceling", "progressive_call_results");
        for (int i = 0; i < count; i++) {
            TestClient callee = kit.connect(i % 2, RouterKit.MSGPACK);
            callee.join(RouterKit.REALM, TestClient.roles(Set.of(), features));
            callee.register(PROCEDURE, Dict.of("invoke", policy));
            callees.add(callee);
        }
    }

    /** An invocation and the index of the callee that received it. */
    private record ReceivedInvocation(int callee, Message.Invocation invocation) {}

    private ReceivedInvocation nextInvocation() {
        kit.settle();
        for (int i = 0; i < callees.size(); i++) {
            List<Message.Invocation> invocations =
                    callees.get(i).received(Message.Invocation.class);
            if (!invocations.isEmpty()) {
                assertThat(invocations).hasSize(1);
                return new ReceivedInvocation(i, invocations.get(0));
            }
        }
        throw new AssertionError("no callee was invoked");
    }

    private int decline() {
        ReceivedInvocation invoked = nextInvocation();
        callees.get(invoked.callee).fail(invoked.invocation.request(), UNAVAILABLE);
        return invoked.callee;
    }

    @ParameterizedTest
    @CsvSource({"first, 0 1 2", "last, 2 1 0", "roundrobin, 0 1 2"})
    void triesCalleesInPolicyOrder(String policy, String expected) {
        register(policy, 3);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, "what");

        String order =
                List.of(decline(), decline(), decline()).stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "));

        assertThat(order).isEqualTo(expected);
        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.NO_AVAILABLE_CALLEE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"random", "load", "queue_least_loaded_sample"})
    void triesEachCalleeOnlyOnce(String policy) {
        register(policy, 4);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);

        assertThat(List.of(decline(), decline(), decline(), decline()))
                .containsExactlyInAnyOrder(0, 1, 2, 3);
        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.NO_AVAILABLE_CALLEE);
    }

    @Test
    void hidesReroutingFromCaller() {
        register("first", 2);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, "what", 1L);
        int decliner = decline();

        ReceivedInvocation next = nextInvocation();
        callees.get(next.callee).yield(next.invocation.request(), "done");

        assertThat(next.callee).isNotEqualTo(decliner);
        assertThat(next.invocation.payload().args()).containsExactly("what", 1L);
        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("done");
    }

    @Test
    void reroutesDeclinedCallDespiteLaterCalls() {
        register("roundrobin", 2);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, "one");
        ReceivedInvocation first = nextInvocation();
        caller.call(PROCEDURE, "two");
        ReceivedInvocation second = nextInvocation();
        callees.get(second.callee).yield(second.invocation.request());
        caller.next(Message.Result.class);

        callees.get(first.callee).fail(first.invocation.request(), UNAVAILABLE);

        ReceivedInvocation next = nextInvocation();
        assertThat(next.callee).isEqualTo(second.callee);
        assertThat(next.invocation.payload().args()).containsExactly("one");
    }

    @Test
    void failsWhenNoOtherCalleeExists() {
        register("single", 1);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);

        decline();

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.NO_AVAILABLE_CALLEE);
    }

    @Test
    void doesNotRerouteAfterProgressiveResult() {
        register("first", 2);
        TestClient caller = kit.join();
        caller.call(PROCEDURE, Dict.of("receive_progress", true), Payload.EMPTY);
        ReceivedInvocation invoked = nextInvocation();
        callees.get(invoked.callee).yieldProgress(invoked.invocation.request(), "part");
        caller.next(Message.Result.class);

        callees.get(invoked.callee).fail(invoked.invocation.request(), UNAVAILABLE);

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.NO_AVAILABLE_CALLEE);
    }

    @Test
    void interruptsCurrentCalleeAfterReroute() {
        register("first", 2);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE);
        decline();
        ReceivedInvocation invoked = nextInvocation();

        caller.cancel(call, "killnowait");

        assertThat(callees.get(invoked.callee).next(Message.Interrupt.class).request())
                .isEqualTo(invoked.invocation.request());
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
    }

    @Test
    void forwardsErrorIfCalleeLacksFeature() {
        TestClient callee = kit.join();
        callee.register(PROCEDURE, Dict.of("invoke", "first"));
        kit.join().register(PROCEDURE, Dict.of("invoke", "first"));
        TestClient caller = kit.join();
        caller.call(PROCEDURE);

        callee.fail(callee.next(Message.Invocation.class).request(), UNAVAILABLE, "busy");

        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(error.payload().args()).containsExactly("busy");
    }

    @Test
    void forwardsErrorIfFeatureIsDisabled() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"grants\"", "\"disabled_features\": [\"call_reroute\"], \"grants\""));
        register("first", 2);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);

        decline();

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void reroutesToForcedRegistrationWithKeyedPolicy() {
        register("first", 2);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);
        kit.settle();
        TestClient replacement = kit.join(1);
        replacement.register(
                PROCEDURE,
                Dict.of("invoke", "jump_consistent_hash").with("force_reregister", true));

        decline();

        replacement.yield(replacement.next(Message.Invocation.class).request(), "here");
        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("here");
    }
}
