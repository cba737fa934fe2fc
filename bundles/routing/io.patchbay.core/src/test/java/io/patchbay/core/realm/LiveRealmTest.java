package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.access.Decision;
import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests realm changes while sessions are open. */
class LiveRealmTest {
    private static final String NO_GRANTS =
            RouterKit.OPEN_REALM.replace("\"roles\": [\"anonymous\", \"all\"]", "\"roles\": []");

    private final RouterKit kit = new RouterKit(2);

    private static final Dict REVOCABLE =
            Dict.of(
                    "roles",
                    Map.of(
                            "subscriber",
                            Map.of("features", Map.of("subscription_revocation", true)),
                            "callee",
                            Map.of("features", Map.of("registration_revocation", true))));

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void matchesRealmNameIgnoringCase() {
        kit.connect().join("REALM1");

        assertThat(kit.realm().sessionCount()).isOne();
    }

    @Test
    void appliesRemovedGrantsToOpenSessions() {
        TestClient alice = kit.join();
        alice.subscribe("com.example.topic");
        alice.register("com.example.procedure");

        kit.realms(NO_GRANTS);

        Uri uri = Uri.of("com.example.other");
        alice.send(new Message.Subscribe(alice.nextRequest(), Dict.EMPTY, uri));
        alice.send(new Message.Register(alice.nextRequest(), Dict.EMPTY, uri));
        alice.publish(uri.toString(), Dict.of("acknowledge", true), Payload.EMPTY);
        alice.call(uri.toString());
        assertThat(alice.received(Message.Error.class))
                .hasSize(4)
                .extracting(Message.Error::error)
                .containsOnly(WampError.NOT_AUTHORIZED);
    }

    @Test
    void revokesSubscriptionsAndRegistrationsNoLongerGranted() {
        TestClient alice = kit.connect();
        alice.join(RouterKit.REALM, REVOCABLE);
        long subscription = alice.subscribe("com.example.topic");
        long registration = alice.register("com.example.procedure");
        TestClient bob = kit.join();
        bob.subscribe("com.example.topic");

        kit.realms(RouterKit.OPEN_REALM.replace("\"wamp.subscribe\", ", ""));

        Dict details = Dict.of("reason", "wamp.error.not_authorized");
        assertThat(alice.next(Message.Unsubscribed.class))
                .isEqualTo(new Message.Unsubscribed(0, details.with("subscription", subscription)));
        kit.join().publish("com.example.topic", "secret");
        assertThat(bob.received()).isEmpty();
        assertThat(alice.received()).isEmpty();

        kit.realms(NO_GRANTS);

        assertThat(alice.next(Message.Unregistered.class))
                .isEqualTo(new Message.Unregistered(0, details.with("registration", registration)));
    }

    @Test
    void appliesAddedGrantsToOpenSessions() {
        kit.realms(NO_GRANTS);
        TestClient alice = kit.join();
        alice.publish("com.example.topic", Dict.of("acknowledge", true), Payload.EMPTY);
        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);

        kit.realms(RouterKit.OPEN_REALM);

        alice.publish("com.example.topic", Dict.of("acknowledge", true), Payload.EMPTY);
        alice.next(Message.Published.class);
    }

    @Test
    void appliesRemovedSourcesOnlyToNewSessions() {
        TestClient alice = kit.join();

        kit.realms(RouterKit.OPEN_REALM.replace("0.0.0.0/0", "192.0.2.0/24"));

        TestClient bob = kit.connect();
        bob.send(new Message.Hello(Uri.of(RouterKit.REALM), TestClient.ALL_ROLES));
        assertThat(bob.next(Message.Abort.class).reason())
                .isEqualTo(WampError.NO_MATCHING_AUTH_METHOD);
        assertThat(alice.subscribe("com.example.topic")).isPositive();
    }

    @Test
    void closesSessionsOfRemovedRealm() {
        TestClient alice = kit.join(0);
        TestClient bob = kit.join(1);

        kit.realms("[]");

        for (TestClient client : List.of(alice, bob)) {
            assertThat(client.next(Message.Goodbye.class).reason())
                    .isEqualTo(WampError.CLOSE_REALM);
            client.send(new Message.Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));
            kit.settle();
            assertThat(client.connection().closeReason()).isEqualTo(CloseReason.GOING_AWAY);
        }
    }

    @Test
    void closesSessionJoiningDuringRealmRemoval() {
        var early = kit.local("joe");

        kit.realms("[]");

        assertThat(early.isOpen()).isFalse();
    }

    @Test
    void refusesLoginThatEndsAfterRealmRemoval() {
        var decision = new CompletableFuture<AuthOutcome>();
        kit.handshakeService()
                .add("ticket", new ScriptedAuth(() -> decision, signature -> decision));
        TestClient alice = kit.connect();
        alice.send(
                new Message.Hello(
                        Uri.of(RouterKit.REALM),
                        TestClient.ALL_ROLES.with("authmethods", List.of("ticket"))));
        kit.settle();

        kit.realms("[]");
        ScriptedAuth.accepted("all").thenAccept(decision::complete);

        assertThat(alice.next(Message.Abort.class).reason())
                .isEqualTo(WampError.AUTHENTICATION_FAILED);
    }

    @Test
    void appliesChangesBetweenSessionCreationAndJoin() {
        // An in-process session joins in a later event-loop iteration.
        var early = kit.local("joe");
        kit.realms(NO_GRANTS);

        var rejected = early.publish(Uri.of("com.example.topic"), Dict.EMPTY, Payload.EMPTY);
        kit.settle();

        assertThat(rejected.toCompletableFuture()).isCompletedExceptionally();
    }

    @Test
    void consultsAuthorizerInAdditionToGrants() {
        kit.authorizer(
                (session, action, uri, match) ->
                        uri.toString().endsWith("denied")
                                ? Decision.DENY
                                : uri.toString().endsWith("failed")
                                        ? Decision.FAILED
                                        : Decision.ALLOW);
        TestClient alice = kit.join();

        alice.call("com.example.denied");
        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);
        alice.call("com.example.failed");
        assertThat(alice.next(Message.Error.class).error())
                .isEqualTo(WampError.AUTHORIZATION_FAILED);
        alice.subscribe("com.example.allowed");
    }
}
