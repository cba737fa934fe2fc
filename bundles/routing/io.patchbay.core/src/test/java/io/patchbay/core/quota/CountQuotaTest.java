package io.patchbay.core.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

/** Tests the quotas on sessions, subscriptions and registrations, and how quotas are defined. */
class CountQuotaTest extends QuotaFixture {
    private static final Uri REALM = Uri.of(RouterKit.REALM);

    private void assertJoinRefused(String method, String quota) {
        TestClient client = kit.connect();
        client.send(
                new Message.Hello(
                        REALM, TestClient.ALL_ROLES.with("authmethods", List.of(method))));
        Message.Abort abort = client.next(Message.Abort.class);
        assertThat(abort.reason()).isEqualTo(WampException.QUOTA_EXCEEDED);
        assertThat(abort.details().string("message")).contains(": " + quota + " is ");
    }

    private static void sendSubscribe(TestClient client, String topic) {
        client.send(new Message.Subscribe(client.nextRequest(), Dict.EMPTY, Uri.of(topic)));
    }

    private static void sendRegister(TestClient client, String procedure) {
        client.send(new Message.Register(client.nextRequest(), Dict.EMPTY, Uri.of(procedure)));
    }

    @Test
    void countsSessionsThatJoinedBeforeTheQuotaWasSet() {
        TestClient first = kit.join(0);
        TestClient second = kit.join(1);
        setQuotas("'sessions_max': 1");

        second.subscribe("still.open");
        first.disconnect();
        assertJoinRefused("anonymous", "sessions_max");
        second.send(new Message.Goodbye(Dict.EMPTY, WampError.NORMAL));
        second.next(Message.Goodbye.class);
        second.join(RouterKit.REALM);

        assertThat(report("exceeded")).isEqualTo(Map.of("sessions_max", Map.of("refused", 1L)));
    }

    @Test
    void limitsSessionsPerUserButNotAnonymousClients() {
        setQuotas("'user_sessions_max': 1, 'sessions_max': 4");
        TestClient alice = kit.joinAs(0, "alice", "staff");

        assertJoinRefused("ticket", "user_sessions_max");
        kit.joinAs(1, "bob", "staff");
        kit.join();
        kit.join();
        alice.disconnect();
        kit.joinAs(1, "alice", "staff");
    }

    @Test
    void failedHandshakesHoldNoSession() {
        setQuotas("'sessions_max': 1");
        kit.addAuthMethod("ticket", ScriptedAuth.challenging("staff"));
        TestClient pending = kit.connect();
        pending.send(
                new Message.Hello(
                        REALM, TestClient.ALL_ROLES.with("authmethods", List.of("ticket"))));
        pending.next(Message.Challenge.class);
        TestClient tooSmall = kit.connect(0, RouterKit.MSGPACK, 200, TestClient.local());
        tooSmall.send(new Message.Hello(REALM, TestClient.ALL_ROLES));
        assertThat(tooSmall.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);

        kit.join();
    }

    @Test
    void limitsSubscriptionsPerSessionAndRealm() {
        setQuotas("'subscriptions_max': 3, 'session_subscriptions_max': 2");
        TestClient alice = kit.join(0);
        TestClient bob = kit.join(1);
        long shared = alice.subscribe("a");
        alice.subscribe("b");
        bob.subscribe("a");

        assertThat(alice.subscribe("a")).as("a repeated subscription").isEqualTo(shared);
        sendSubscribe(alice, "c");
        assertRefused(alice, "session_subscriptions_max");
        sendSubscribe(bob, "b");
        assertRefused(bob, "subscriptions_max");

        alice.send(new Message.Unsubscribe(alice.nextRequest(), shared));
        alice.next(Message.Unsubscribed.class);
        alice.subscribe("c");
        alice.disconnect();
        assertThat(report("usage", "subscriptions")).isEqualTo(1L);
    }

    @Test
    void limitsRegistrationsPerSessionAndRealm() {
        setQuotas("'registrations_max': 3, 'session_registrations_max': 2");
        TestClient alice = kit.join(0);
        TestClient bob = kit.join(1);
        long first = alice.register("a");
        alice.register("b");
        sendRegister(bob, "a");
        assertThat(bob.next(Message.Error.class).error())
                .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
        bob.register("c");

        sendRegister(alice, "d");
        assertRefused(alice, "session_registrations_max");
        sendRegister(bob, "d");
        assertRefused(bob, "registrations_max");

        alice.send(new Message.Unregister(alice.nextRequest(), first));
        alice.next(Message.Unregistered.class);
        bob.register("b.other");
    }

    @Test
    void releasesSupersededAndRevokedEntries() {
        TestClient alice = kit.join(0);
        alice.register("a");
        alice.subscribe("a");
        kit.join(1).register("a", Dict.of("force_reregister", true));
        assertThat(report("usage", "registrations")).isEqualTo(1L);

        kit.realms(RouterKit.OPEN_REALM.replace("[\"anonymous\", \"all\"]", "[]"));

        assertThat(report("usage", "registrations")).isEqualTo(0L);
        assertThat(report("usage", "subscriptions")).isEqualTo(0L);
    }

    @Test
    void exemptsTheRoutersOwnSessions() {
        setQuotas("'sessions_max': 0, 'subscriptions_max': 0, 'messages_per_s': 1");
        LocalSession internal = kit.local(Identity.TRUSTED);

        var first = internal.subscribe(Uri.of("a"), Dict.EMPTY, (id, details, payload) -> {});
        var second = internal.subscribe(Uri.of("b"), Dict.EMPTY, (id, details, payload) -> {});
        kit.settle();

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertJoinRefused("anonymous", "sessions_max");
    }

    @Test
    void recreatedRealmStartsWithoutUsage() {
        setQuotas("'sessions_max': 1");
        kit.join().subscribe("a");
        QuotaTracker deleted = kit.realm().quotas();

        kit.realms("[]");
        setQuotas("'sessions_max': 1");

        assertThat(deleted.report().get("usage")).isEqualTo(report("usage"));
        kit.join();
    }

    @Test
    void keepsUsageWhileTheRealmDirectoryIsReplaced() {
        setQuotas("'sessions_max': 1");
        kit.join();

        kit.realms().suspend();
        kit.directory().watch(kit.realms()).close();

        assertJoinRefused("anonymous", "sessions_max");
    }

    @Test
    void inheritsEachQuotaFromThePrototype() {
        kit.realms("[]");
        String realm =
                realmWith(
                        "'prototype_uri': 'plan', 'quotas': {'sessions_max': 5, 'subscriptions_max': 'unlimited'}");
        String plan =
                """
                [{"uri": "plan", "is_prototype": true,
                  "quotas": {"sessions_max": 1, "subscriptions_max": 1, "bytes_per_s": "%s"}},
                """;

        kit.realms(plan.formatted("1KiB") + realm.substring(1));
        assertThat(report("limits")).isEqualTo(Map.of("sessions_max", 5L, "bytes_per_s", 1024L));

        kit.realms(plan.formatted("2KiB") + realm.substring(1));
        assertThat(report("limits", "bytes_per_s")).isEqualTo(2048L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'session_max': 2",
                "'sessions_max': -1",
                "'sessions_max': 1.5",
                "'messages_per_s': 0",
                "'messages_per_s': '1m'",
                "'bytes_per_s': 0",
                "'bytes_per_s': ''"
            })
    void keepsQuotasIfTheNewOnesAreInvalid(String invalid) {
        setQuotas("'sessions_max': 1");

        setQuotas(invalid);

        assertThat(report("limits")).isEqualTo(Map.of("sessions_max", 1L));
    }
}
