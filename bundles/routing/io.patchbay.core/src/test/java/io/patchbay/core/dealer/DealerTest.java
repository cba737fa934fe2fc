package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.core.runtime.SessionLimits;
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

class DealerTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final Payload NESTED_PAYLOAD =
            Payload.of(List.of("ä", 1L, List.of(2L)), Map.of("key", Map.of("deep", true)));

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void rejectsDuplicateRegistration() {
        TestClient alice = kit.join();
        alice.register(PROCEDURE);
        TestClient bob = kit.join(1);

        for (TestClient client : List.of(alice, bob)) {
            client.send(new Message.Register(client.nextRequest(), Dict.EMPTY, Uri.of(PROCEDURE)));
            assertThat(client.next(Message.Error.class).error())
                    .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
        }
    }

    @Test
    void allowsRegisterAfterUnregister() {
        TestClient alice = kit.join();
        long registration = alice.register(PROCEDURE);

        alice.send(new Message.Unregister(alice.nextRequest(), registration));
        assertThat(alice.next(Message.Unregistered.class))
                .isEqualTo(new Message.Unregistered(2, Dict.EMPTY));

        assertThat(kit.join(1).register(PROCEDURE)).isEqualTo(registration);
    }

    @Test
    void rejectsUnregisterFromNonCallee() {
        long registration = kit.join().register(PROCEDURE);
        TestClient bob = kit.join();

        for (long id : new long[] {registration, 4711}) {
            bob.send(new Message.Unregister(bob.nextRequest(), id));
            assertThat(bob.next(Message.Error.class).error())
                    .isEqualTo(WampError.NO_SUCH_REGISTRATION);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "com..example", "has space", "sharp#", "wamp.session.count"})
    void rejectsRegisterOfInvalidOrReservedUri(String uri) {
        TestClient alice = kit.join();

        alice.send(new Message.Register(1, Dict.EMPTY, Uri.of(uri)));

        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.INVALID_URI);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,1", "1,0"})
    void routesCallAndResult(int callerLoop, int calleeLoop) {
        TestClient callee = kit.join(calleeLoop);
        long registration = callee.register(PROCEDURE);
        TestClient caller = kit.join(callerLoop, RouterKit.JSON);

        long request = caller.call(PROCEDURE, NESTED_PAYLOAD);
        Message.Invocation invocation = callee.next(Message.Invocation.class);
        callee.send(new Message.Yield(invocation.request(), Dict.EMPTY, NESTED_PAYLOAD));
        Message.Result result = caller.next(Message.Result.class);

        assertThat(invocation)
                .isEqualTo(new Message.Invocation(1, registration, Dict.EMPTY, NESTED_PAYLOAD));
        assertThat(result).isEqualTo(new Message.Result(request, Dict.EMPTY, NESTED_PAYLOAD));
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,1", "1,0"})
    void forwardsCalleeErrorToCaller(int callerLoop, int calleeLoop) {
        TestClient callee = kit.join(calleeLoop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join(callerLoop, RouterKit.JSON);

        long request = caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();
        Uri error = Uri.of("com.example.error.full");
        Dict details = Dict.of("more", 1L);
        callee.send(
                new Message.Error(Message.INVOCATION, invocation, details, error, NESTED_PAYLOAD));

        assertThat(caller.next(Message.Error.class))
                .isEqualTo(
                        new Message.Error(Message.CALL, request, details, error, NESTED_PAYLOAD));
    }

    @Test
    void allowsSessionToCallItself() {
        TestClient alice = kit.join();
        alice.register(PROCEDURE);

        alice.call(PROCEDURE, "me");
        alice.yield(alice.next(Message.Invocation.class).request(), "myself");

        assertThat(alice.next(Message.Result.class).payload().args()).containsExactly("myself");
    }

    @Test
    void cleansUpSelfCallOnDisconnect() {
        TestClient alice = kit.join();
        alice.register(PROCEDURE);
        alice.call(PROCEDURE, "me");

        alice.disconnect();

        assertThat(kit.counters().openCalls()).isZero();
    }

    @Test
    void rejectsCallToUnknownProcedure() {
        TestClient caller = kit.join();

        caller.call(PROCEDURE);

        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        assertThat(error.requestType()).isEqualTo(Message.CALL);
        assertThat(error.details()).isEqualTo(Dict.of("x_no_callee", true));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void doesNotLetCalleeClaimThatCallHadNoCallee(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);

        callee.send(
                new Message.Error(
                        Message.INVOCATION,
                        callee.next(Message.Invocation.class).request(),
                        Dict.of("x_no_callee", true).with("x_other", 1L),
                        WampError.NO_SUCH_PROCEDURE,
                        Payload.EMPTY));

        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        assertThat(error.details()).isEqualTo(Dict.of("x_other", 1L));
    }

    @Test
    void rejectsCallToInvalidUri() {
        TestClient caller = kit.join();

        caller.call("com..example");

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.INVALID_URI);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void numbersInvocationsSequentiallyPerCallee(int loop) {
        TestClient first = kit.join(loop);
        TestClient second = kit.join(loop);
        first.register(PROCEDURE);
        second.register("com.example.other");
        TestClient caller = kit.join();

        for (long i = 1; i <= 3; i++) {
            caller.call(PROCEDURE);
            caller.call("com.example.other");
            assertThat(first.next(Message.Invocation.class).request()).isEqualTo(i);
            assertThat(second.next(Message.Invocation.class).request()).isEqualTo(i);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void failsPendingCallsWhenCalleeLeaves(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);
        caller.call(PROCEDURE);
        kit.settle();

        callee.disconnect();

        assertThat(caller.received(Message.Error.class))
                .extracting(Message.Error::error)
                .containsExactly(WampError.CANCELED, WampError.CANCELED);
        caller.call(PROCEDURE);
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void interruptsCalleeWhenCallerLeaves(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        caller.disconnect();

        assertThat(callee.next(Message.Interrupt.class))
                .isEqualTo(new Message.Interrupt(invocation, interruptOptions("killnowait")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void sendsNoInterruptOnCallerDisconnectIfCalleeLacksCanceling(int loop) {
        TestClient callee = kit.joinUninterruptible(loop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        caller.disconnect();
        callee.yield(invocation);

        assertThat(callee.received()).isEmpty();
        assertThat(callee.connection().isClosed()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void skipModeFailsCallWithoutInterrupt(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        caller.cancel(call, "skip");
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        callee.yield(invocation);

        assertThat(callee.received()).isEmpty();
        assertThat(caller.received()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void killNoWaitModeFailsCallAndInterruptsCallee(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        caller.cancel(call, "killnowait");

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        assertThat(callee.next(Message.Interrupt.class))
                .isEqualTo(new Message.Interrupt(invocation, interruptOptions("killnowait")));
        callee.fail(invocation, "wamp.error.canceled");
        assertThat(callee.received()).isEmpty();
        assertThat(caller.received()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void killModeInterruptsCalleeAndForwardsItsResponse(int loop) {
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        caller.cancel(call, "kill");
        assertThat(callee.next(Message.Interrupt.class))
                .isEqualTo(new Message.Interrupt(invocation, interruptOptions("kill")));
        assertThat(caller.received()).isEmpty();

        callee.fail(invocation, "wamp.error.canceled", "half done");
        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.CANCELED);
        assertThat(error.payload().args()).containsExactly("half done");
    }

    /** The YIELD and the INTERRUPT may have crossed. */
    @Test
    void toleratesErrorAfterYieldForInterruptedInvocation() {
        TestClient callee = kit.join();
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.cancel(caller.call(PROCEDURE), "kill");
        long invocation = callee.next(Message.Invocation.class).request();

        callee.yield(invocation, "done");
        callee.fail(invocation, "wamp.error.canceled");

        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("done");
        assertThat(caller.received()).isEmpty();
        assertThat(callee.received()).hasOnlyElementsOfType(Message.Interrupt.class);
    }

    @Test
    void allowsKillNoWaitAfterKill() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();
        caller.cancel(call, "kill");
        caller.cancel(call, "killnowait");

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        callee.yield(invocation);

        assertThat(callee.received(Message.Interrupt.class)).hasSize(2);
        assertThat(caller.received()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"skip", "kill", "killnowait"})
    void fallsBackToSkipIfCalleeLacksCanceling(String mode) {
        TestClient callee = kit.joinUninterruptible(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        caller.cancel(call, mode);

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        callee.yield(invocation);
        assertThat(callee.received()).isEmpty();
        assertThat(caller.received()).isEmpty();
    }

    @Test
    void ignoresCancelOfUnknownCall() {
        TestClient caller = kit.join();

        caller.cancel(4711, "kill");

        assertThat(caller.received()).isEmpty();
        assertThat(caller.connection().isClosed()).isFalse();
    }

    @Test
    void cancelsCallAfterItsGrantWasRevoked() {
        TestClient callee = kit.join();
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        long call = caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();
        kit.realms(RouterKit.OPEN_REALM.replace("\"wamp.call\",", ""));

        caller.cancel(call, "killnowait");

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        assertThat(callee.next(Message.Interrupt.class).request()).isEqualTo(invocation);
    }

    @Test
    void failsCallExceedingCalleeSizeLimit() {
        TestClient callee = kit.joinWithMaxMessageSize(1024);
        callee.register(PROCEDURE);
        TestClient caller = kit.join(1);

        caller.call(PROCEDURE, "x".repeat(2000));
        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);

        caller.call(PROCEDURE, "short");
        assertThat(callee.next(Message.Invocation.class).request()).isOne();
    }

    @Test
    void failsResponseExceedingCallerSizeLimit() {
        TestClient callee = kit.join(1);
        callee.register(PROCEDURE);
        TestClient caller = kit.joinWithMaxMessageSize(1024);

        caller.call(PROCEDURE);
        callee.yield(callee.next(Message.Invocation.class).request(), "x".repeat(2000));
        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);

        caller.call(PROCEDURE);
        callee.fail(
                callee.next(Message.Invocation.class).request(), "com.example", "x".repeat(2000));
        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
    }

    @Test
    void enforcesPendingCallLimit() {
        kit.limits(limits(4 << 20, 3));
        TestClient first = kit.join();
        first.register(PROCEDURE);
        TestClient caller = kit.join();
        for (int i = 0; i < 3; i++) {
            caller.call(PROCEDURE);
        }

        caller.call(PROCEDURE);
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);

        first.yield(first.next(Message.Invocation.class).request());
        caller.next(Message.Result.class);
        caller.call(PROCEDURE);
        assertThat(caller.received()).isEmpty();
    }

    @Test
    void enforcesPendingInvocationLimit() {
        kit.limits(limits(4 << 20, 3));
        TestClient callee = kit.join();
        callee.register(PROCEDURE);
        TestClient first = kit.join();
        TestClient second = kit.join(1);
        first.call(PROCEDURE);
        first.call(PROCEDURE);
        second.call(PROCEDURE);
        kit.settle();

        second.call(PROCEDURE);

        assertThat(second.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(kit.counters().invocationsRejected.sum()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void rejectsCallsToSlowCallee(int loop) {
        kit.burstBytes(0);
        kit.limits(limits(20_000, 1000));
        TestClient callee = kit.join(loop);
        callee.register(PROCEDURE);
        callee.connection().stall();
        TestClient caller = kit.join();
        for (int i = 0; i < 30; i++) {
            caller.call(PROCEDURE, "x".repeat(2000));
        }
        kit.settle();
        assertThat(caller.connection().isReading()).isFalse();

        kit.advance(Duration.ofMillis(251));

        assertThat(caller.connection().isReading()).isTrue();
        List<Message.Error> rejected = caller.received(Message.Error.class);
        assertThat(rejected).isNotEmpty();
        assertThat(rejected).extracting(Message.Error::error).containsOnly(WampError.UNAVAILABLE);
        kit.advance(Duration.ofSeconds(11));
        assertThat(callee.connection().isClosed()).isTrue();
        assertThat(caller.received(Message.Error.class)).hasSize(30 - rejected.size());
    }

    @Test
    void rejectsNewCallsWhileDraining() {
        TestClient callee = kit.join();
        callee.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);
        kit.settle();

        kit.drain();
        caller.call(PROCEDURE);

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        callee.yield(callee.next(Message.Invocation.class).request());
        caller.next(Message.Result.class);
    }

    private static Dict interruptOptions(String mode) {
        return Dict.of(Map.of("mode", mode, "reason", "wamp.error.canceled"));
    }

    private SessionLimits limits(int outboundBytes, int pendingCalls) {
        return limits(kit.limits(), outboundBytes, pendingCalls);
    }

    static SessionLimits limits(SessionLimits base, int outboundBytes, int pendingCalls) {
        return new SessionLimits(
                base.helloTimeout(),
                base.goodbyeTimeout(),
                outboundBytes,
                base.slowConsumerTimeout(),
                pendingCalls,
                base.callTimeout(),
                base.maxCallTimeout(),
                base.maxSubscriptions(),
                base.maxRegistrations(),
                base.maxConnections(),
                SessionLimits.RequestIds.STRICT);
    }

    static SessionLimits registrations(SessionLimits base, int registrations) {
        return new SessionLimits(
                base.helloTimeout(),
                base.goodbyeTimeout(),
                base.outboundBytes(),
                base.slowConsumerTimeout(),
                base.maxPendingCalls(),
                base.callTimeout(),
                base.maxCallTimeout(),
                base.maxSubscriptions(),
                registrations,
                base.maxConnections(),
                SessionLimits.RequestIds.STRICT);
    }

    static SessionLimits looseIds(SessionLimits base) {
        return new SessionLimits(
                base.helloTimeout(),
                base.goodbyeTimeout(),
                base.outboundBytes(),
                base.slowConsumerTimeout(),
                base.maxPendingCalls(),
                base.callTimeout(),
                base.maxCallTimeout(),
                base.maxSubscriptions(),
                base.maxRegistrations(),
                base.maxConnections(),
                SessionLimits.RequestIds.LOOSE);
    }

    static SessionLimits timeouts(
            SessionLimits base, int callTimeoutMillis, int maxCallTimeoutMillis) {
        return new SessionLimits(
                base.helloTimeout(),
                base.goodbyeTimeout(),
                base.outboundBytes(),
                base.slowConsumerTimeout(),
                base.maxPendingCalls(),
                Duration.ofMillis(callTimeoutMillis),
                Duration.ofMillis(maxCallTimeoutMillis),
                base.maxSubscriptions(),
                base.maxRegistrations(),
                base.maxConnections(),
                SessionLimits.RequestIds.STRICT);
    }

    @Test
    void releasesManyRegistrationsIncrementally() {
        TestClient callee = kit.join();
        for (int i = 0; i < 3000; i++) {
            callee.register("com.example.procedure" + i);
        }

        callee.connection().disconnect();
        callee.connection().loop().step();

        assertThat(kit.realm().dealer().registrationCount()).isPositive();
        kit.settle();
        assertThat(kit.realm().dealer().registrationCount()).isZero();
    }
}
