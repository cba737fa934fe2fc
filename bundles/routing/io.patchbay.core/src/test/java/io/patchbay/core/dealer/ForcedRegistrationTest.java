package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;
import java.util.Set;

/** Tests REGISTER with {@code force_reregister}. */
class ForcedRegistrationTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final Dict FORCED = Dict.of("force_reregister", true);

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    /** Joins a callee that supports registration revocation. */
    private TestClient callee() {
        TestClient callee = kit.connect();
        callee.join(RouterKit.REALM, TestClient.roles(Set.of(), Set.of("registration_revocation")));
        return callee;
    }

    private Message.Error registerExpectingError(TestClient client, Dict options) {
        client.send(new Message.Register(client.nextRequest(), options, Uri.of(PROCEDURE)));
        return client.next(Message.Error.class);
    }

    private void assertReceivesCalls(TestClient callee) {
        TestClient caller = kit.join(1);
        caller.call(PROCEDURE);
        callee.yield(callee.next(Message.Invocation.class).request(), "here");
        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("here");
    }

    @Test
    void replacesExistingCallee() {
        TestClient original = callee();
        long registration = original.register(PROCEDURE);
        TestClient replacement = callee();

        replacement.register(PROCEDURE, FORCED);

        Message.Unregistered revocation = original.next(Message.Unregistered.class);
        assertThat(revocation.request()).isZero();
        assertThat(revocation.details().asMap())
                .containsEntry("registration", registration)
                .containsEntry("reason", "wamp.error.procedure_already_exists");
        assertReceivesCalls(replacement);
    }

    @ParameterizedTest
    @ValueSource(strings = {"roundrobin", "last"})
    void replacesAllCalleesWithDifferentPolicy(String policy) {
        TestClient first = callee();
        TestClient second = callee();
        first.register(PROCEDURE, Dict.of("invoke", policy));
        second.register(PROCEDURE, Dict.of("invoke", policy));
        TestClient replacement = callee();

        replacement.register(PROCEDURE, FORCED);

        first.next(Message.Unregistered.class);
        second.next(Message.Unregistered.class);
        assertReceivesCalls(replacement);
        assertReceivesCalls(replacement);
    }

    @Test
    void joinsSharedRegistrationWithSamePolicy() {
        TestClient original = callee();
        original.register(PROCEDURE, Dict.of("invoke", "first"));

        callee().register(PROCEDURE, FORCED.with("invoke", "first"));

        assertReceivesCalls(original);
    }

    @Test
    void allowsReplacedCalleeToForceAgain() {
        TestClient first = callee();
        TestClient second = callee();
        first.register(PROCEDURE);
        second.register(PROCEDURE, FORCED);
        first.next(Message.Unregistered.class);

        first.register(PROCEDURE, FORCED);

        second.next(Message.Unregistered.class);
        assertReceivesCalls(first);
    }

    @Test
    void survivesDisconnectOfReplacedCallee() {
        TestClient original = kit.join();
        original.register(PROCEDURE);
        TestClient replacement = callee();
        replacement.register(PROCEDURE, FORCED);

        original.disconnect();

        assertThat(original.received()).isEmpty();
        assertReceivesCalls(replacement);
    }

    @Test
    void survivesConcurrentDisconnectOfReplacedCallee() {
        TestClient original = kit.join(1);
        TestClient replacement = callee();
        original.register(PROCEDURE);
        replacement.send(
                new Message.Register(replacement.nextRequest(), FORCED, Uri.of(PROCEDURE)));
        original.connection().disconnect();
        while (kit.loop(0).step()) {}
        kit.settle();

        replacement.next(Message.Registered.class);

        assertReceivesCalls(replacement);
    }

    @Test
    void rejectsReplacingOwnRegistration() {
        TestClient callee = callee();
        callee.register(PROCEDURE);

        assertThat(registerExpectingError(callee, FORCED).error())
                .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
        assertReceivesCalls(callee);
    }

    @Test
    void requiresForceReregisterPermission() {
        kit.realms(RouterKit.OPEN_REALM.replace("\"wamp.force_reregister\", ", ""));
        TestClient original = callee();
        original.register(PROCEDURE);

        Message.Error error = registerExpectingError(callee(), FORCED);

        assertThat(error.error()).isEqualTo(WampError.OPTION_NOT_ALLOWED);
        assertThat(error.payload().args().toString()).contains("wamp.force_reregister");
        assertReceivesCalls(original);
    }

    @Test
    void needsNoPermissionIfNoCalleeIsReplaced() {
        kit.realms(RouterKit.OPEN_REALM.replace("\"wamp.force_reregister\", ", ""));
        TestClient callee = callee();

        callee.register(PROCEDURE, FORCED);

        assertReceivesCalls(callee);
    }

    @Test
    void rejectsNonBooleanOption() {
        assertThat(
                        registerExpectingError(callee(), Dict.of(Map.of("force_reregister", "yes")))
                                .error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
    }
}
