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

class SharedRegistrationTest {
    private static final String PROCEDURE = "com.example.procedure";

    private final RouterKit kit = new RouterKit(2);
    private final List<TestClient> callees = new ArrayList<>();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private static Dict invoke(String policy) {
        return Dict.of("invoke", policy);
    }

    /** Registers callees, alternating between two event loops. */
    private void register(String policy, int count) {
        for (int i = 0; i < count; i++) {
            TestClient callee = kit.join(i % 2);
            callee.register(PROCEDURE, invoke(policy));
            callees.add(callee);
        }
    }

    /** Makes a call and returns the index of the invoked callee, leaving the call pending. */
    private int call(TestClient caller, Dict options) {
        caller.call(PROCEDURE, options, Payload.EMPTY);
        kit.settle();
        for (int i = 0; i < callees.size(); i++) {
            if (!callees.get(i).received(Message.Invocation.class).isEmpty()) {
                return i;
            }
        }
        throw new AssertionError("no callee was invoked: " + caller.received());
    }

    private List<Integer> calls(TestClient caller, int count) {
        var invoked = new ArrayList<Integer>();
        for (int i = 0; i < count; i++) {
            invoked.add(call(caller, Dict.EMPTY));
        }
        return invoked;
    }

    private static Message.Error registerExpectingError(TestClient client, Dict options) {
        client.send(new Message.Register(client.nextRequest(), options, Uri.of(PROCEDURE)));
        return client.next(Message.Error.class);
    }

    @Test
    void sharesRegistrationIdAmongCallees() {
        long first = kit.join().register(PROCEDURE, invoke("roundrobin"));
        long second = kit.join(1).register(PROCEDURE, invoke("roundrobin"));

        assertThat(first).isEqualTo(second);
        assertThat(kit.realm().dealer().registrationCount()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "first, 0 0 0 0",
        "last, 2 2 2 2",
        "roundrobin, 0 1 2 0",
        "load, 0 1 2 0",
        "queue_least_loaded, 0 1 2 0"
    })
    void selectsCalleesByPolicy(String policy, String expected) {
        register(policy, 3);

        List<Integer> invoked = calls(kit.join(), 4);

        assertThat(String.join(" ", invoked.stream().map(String::valueOf).toList()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"random", "queue_least_loaded_sample"})
    void randomPoliciesReachAllCallees(String policy) {
        register(policy, 3);

        assertThat(calls(kit.join(1), 100)).contains(0, 1, 2);
    }

    @Test
    void decreasesLoadAfterResponse() {
        register("load", 2);
        TestClient caller = kit.join();
        assertThat(calls(caller, 3)).containsExactly(0, 1, 0);

        callees.get(0).yield(1);
        callees.get(0).fail(2, "com.example.error");
        caller.received();

        assertThat(calls(caller, 2)).containsExactly(0, 0);
    }

    @Test
    void decreasesLoadAfterInterrupt() {
        register("load", 2);
        TestClient caller = kit.join();
        TestClient second = kit.join(1);
        assertThat(calls(caller, 2)).containsExactly(0, 1);
        assertThat(call(second, Dict.EMPTY)).isZero();
        caller.cancel(1, "killnowait");
        second.disconnect();
        callees.forEach(TestClient::received);

        assertThat(calls(caller, 1)).containsExactly(0);
    }

    /** Skip mode ends the call only for the caller. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void countsSkippedCallAsLoadUntilResponse(int busy) {
        register("load", 2);
        TestClient first = callees.get(busy);
        TestClient second = callees.get(1 - busy);
        TestClient caller = kit.join();
        assertThat(calls(caller, 4)).containsExactly(0, 1, 0, 1);
        second.yield(1);
        second.yield(2);
        caller.cancel(1 + busy, "skip");
        caller.cancel(3 + busy, "skip");
        kit.settle();

        assertThat(calls(caller, 2)).containsExactly(1 - busy, 1 - busy);

        second.yield(3);
        second.yield(4);
        first.yield(1);
        first.yield(2);
        kit.settle();
        assertThat(calls(caller, 2)).containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void routesSameKeyToSameCallee() {
        register("jump_consistent_hash", 4);
        TestClient caller = kit.join();

        for (Object key : List.of("alice", "bob", 4711L)) {
            int first = call(caller, Dict.of("rkey", key));
            assertThat(call(caller, Dict.of("rkey", key))).isEqualTo(first);
            assertThat(call(caller, Dict.of("_routing_key", key))).isEqualTo(first);
        }
        assertThat(call(caller, Dict.of("rkey", 4711.0)))
                .isEqualTo(call(caller, Dict.of("rkey", 4711L)));
        assertThat(List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j"))
                .extracting(key -> call(caller, Dict.of("rkey", key)))
                .contains(0, 1, 2, 3);
    }

    @Test
    void routesPartitionedCallByKeyRegardlessOfPolicy() {
        register("roundrobin", 4);
        TestClient caller = kit.join();
        Dict options = Dict.of(Map.of("runmode", "partition", "rkey", "alice"));

        int first = call(caller, options);

        assertThat(call(caller, options)).isEqualTo(first);
        assertThat(call(caller, options)).isEqualTo(first);
    }

    @Test
    void rejectsCallWithoutRequiredKey() {
        register("jump_consistent_hash", 1);
        TestClient caller = kit.join();

        caller.call(PROCEDURE);
        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error.payload().args().toString()).contains("rkey");

        caller.call(PROCEDURE, Dict.of("runmode", "partition"), Payload.EMPTY);
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @ParameterizedTest
    @CsvSource({"rkey, true", "_routing_key, 1.5", "runmode, all", "runmode, 3"})
    void rejectsInvalidRoutingOption(String option, String value) {
        register("roundrobin", 1);
        TestClient caller = kit.join();
        Object bad = value.equals("true") ? true : value.equals("1.5") ? 1.5 : value;

        caller.call(PROCEDURE, Dict.of(option, bad), Payload.EMPTY);

        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error.payload().args().toString()).contains("'" + option + "'", value);
    }

    @Test
    void rejectsUnknownPolicy() {
        Message.Error error = registerExpectingError(kit.join(), invoke("any"));

        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error.payload().args().toString())
                .contains("'invoke'", "\"any\"", "\"roundrobin\"", "\"load\"");
    }

    @Test
    void rejectsNonStringPolicy() {
        Message.Error error = registerExpectingError(kit.join(), Dict.of("invoke", 3L));

        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @Test
    void rejectsConflictingPolicy() {
        register("roundrobin", 1);
        TestClient second = kit.join(1);

        for (Dict options : List.of(invoke("random"), invoke("single"), Dict.EMPTY)) {
            Message.Error error = registerExpectingError(second, options);
            assertThat(error.error())
                    .hasToString("wamp.error.procedure_exists_with_different_invocation_policy");
            assertThat(error.payload().args().toString()).contains("'invoke'", "\"roundrobin\"");
        }
    }

    @Test
    void rejectsSharingSingleRegistration() {
        register("single", 1);

        for (Dict options : List.of(invoke("random"), invoke("single"), Dict.EMPTY)) {
            assertThat(registerExpectingError(kit.join(), options).error())
                    .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
        }
    }

    @Test
    void rejectsDuplicateRegisterFromSameSession() {
        register("roundrobin", 1);

        assertThat(registerExpectingError(callees.get(0), invoke("roundrobin")).error())
                .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
    }

    @Test
    void allowsNewPolicyAfterAllCalleesLeave() {
        register("first", 2);
        callees.forEach(TestClient::disconnect);

        kit.join().register(PROCEDURE, invoke("last"));
    }

    @Test
    void skipsUnregisteredCallee() {
        register("roundrobin", 2);
        TestClient leaving = callees.get(0);
        long registration = kit.realm().dealer().registrations().find(Uri.of(PROCEDURE)).id();

        leaving.send(new Message.Unregister(leaving.nextRequest(), registration));
        leaving.next(Message.Unregistered.class);

        assertThat(calls(kit.join(), 2)).containsExactly(1, 1);
    }

    @Test
    void failsOverWhenCalleeLeaves() {
        register("first", 3);
        callees.get(0).disconnect();
        assertThat(calls(kit.join(), 2)).containsExactly(1, 1);

        callees.get(1).disconnect();
        assertThat(calls(kit.join(), 1)).containsExactly(2);
    }

    @ParameterizedTest
    @CsvSource({"first, 0, 1", "last, 2, 1"})
    void reroutesInFlightCallWhenCalleeLeaves(String policy, int chosen, int next) {
        register(policy, 3);
        TestClient caller = kit.join(1);
        TestClient leaving = callees.get(chosen);
        leaving.connection().disconnect();
        caller.call(PROCEDURE);

        // Run the caller's event loop first, so that the callee leaves with the call in flight.
        while (kit.loop(1).step()) {}
        kit.settle();

        assertThat(callees.get(next).received(Message.Invocation.class)).hasSize(1);
        assertThat(caller.received()).isEmpty();
    }

    @Test
    void doesNotRerouteIfCallOrderWouldChange() {
        register("roundrobin", 2);
        TestClient caller = kit.join(1);
        callees.get(0).connection().disconnect();
        long first = caller.call(PROCEDURE, "one");
        caller.call(PROCEDURE, "two");
        while (kit.loop(1).step()) {}
        kit.settle();

        assertThat(callees.get(1).received(Message.Invocation.class))
                .extracting(invocation -> invocation.payload().args().get(0))
                .containsExactly("two");
        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.request()).isEqualTo(first);
        assertThat(error.error()).isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void failsOverFromOverloadedCallee() {
        kit.limits(DealerTest.limits(kit.limits(), 4 << 20, 2));
        register("first", 2);
        TestClient first = kit.join();
        TestClient second = kit.join(1);
        assertThat(calls(first, 2)).containsExactly(0, 0);

        assertThat(calls(second, 2)).containsExactly(1, 1);

        callees.get(0).yield(1);
        callees.get(1).yield(1);
        first.next(Message.Result.class);
        second.next(Message.Result.class);
        kit.advance(Duration.ofMillis(100));
        assertThat(calls(second, 1)).containsExactly(0);
    }

    @Test
    void selectsCalleeAgainAfterOverloadClears() {
        kit.limits(DealerTest.limits(kit.limits(), 4 << 20, 1));
        register("first", 2);
        TestClient first = kit.join();
        TestClient second = kit.join(1);
        assertThat(calls(first, 1)).containsExactly(0);
        assertThat(calls(second, 1)).containsExactly(1);

        first.cancel(1, "killnowait");
        callees.get(0).next(Message.Interrupt.class);
        second.cancel(1, "killnowait");
        callees.get(1).next(Message.Interrupt.class);

        assertThat(calls(kit.join(), 1)).containsExactly(0);
    }

    @Test
    void failsImmediatelyWhenAllCalleesAreOverloaded() {
        kit.limits(DealerTest.limits(kit.limits(), 4 << 20, 1));
        register("first", 2);
        calls(kit.join(), 1);
        calls(kit.join(), 1);
        TestClient caller = kit.join(1);

        caller.call(PROCEDURE);

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void doesNotInvokeCalleeAfterUnregister() {
        register("single", 1);
        TestClient callee = callees.get(0);
        TestClient caller = kit.join(1);
        long registration = kit.realm().dealer().registrations().find(Uri.of(PROCEDURE)).id();
        callee.send(new Message.Unregister(callee.nextRequest(), registration));
        caller.call(PROCEDURE);
        while (kit.loop(1).step()) {}
        kit.settle();

        assertThat(callee.received()).hasOnlyElementsOfType(Message.Unregistered.class);
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }
}
