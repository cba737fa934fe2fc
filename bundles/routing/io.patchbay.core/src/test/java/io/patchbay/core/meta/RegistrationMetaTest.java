package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCalls.call;
import static io.patchbay.core.meta.MetaCalls.callExpectingError;
import static io.patchbay.core.meta.MetaCalls.dict;
import static io.patchbay.core.meta.MetaCalls.withKwarg;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

class RegistrationMetaTest {
    private static final String PROCEDURE = "com.example.procedure";

    private final RouterKit kit = new RouterKit(2);
    private TestClient alice;
    private long aliceId;

    @BeforeEach
    void aliceJoins() {
        alice = kit.connect();
        aliceId = alice.join(RouterKit.REALM).session();
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private static long register(TestClient client, String procedure, Map<String, Object> options) {
        client.send(
                new Message.Register(client.nextRequest(), Dict.of(options), Uri.of(procedure)));
        return client.next(Message.Registered.class).registration();
    }

    private static long registerShared(TestClient client) {
        return register(client, PROCEDURE, Map.of("invoke", "roundrobin"));
    }

    @Test
    void listReturnsIdsByMatchPolicy() {
        long exact = alice.register(PROCEDURE);
        long prefix = register(alice, "com.", Map.of("match", "prefix"));
        long wildcard = register(alice, "com..procedure", Map.of("match", "wildcard"));

        assertThat(call(alice, "wamp.registration.list"))
                .containsExactly(
                        Map.of(
                                "exact", List.of(exact),
                                "prefix", List.of(prefix),
                                "wildcard", List.of(wildcard)));
    }

    @Test
    void listSupportsPagination() {
        var registered = new ArrayList<Long>();
        for (int i = 0; i < 7; i++) {
            registered.add(alice.register(PROCEDURE + i));
        }
        registered.sort(null);

        Payload second = Payload.of(List.of(), Map.of("limit", 3L, "after", registered.get(2)));

        assertThat(dict(call(alice, "wamp.registration.list", second)))
                .containsEntry("exact", registered.subList(3, 6));
        double id = registered.get(5); // some clients encode integers above 2^32 as doubles
        Payload third = Payload.of(List.of(), Map.of("after", id));
        assertThat(dict(call(alice, "wamp.registration.list", third)))
                .containsEntry("exact", registered.subList(6, 7));
    }

    @Test
    void rejectsPassthruPayload() {
        TestClient client = kit.connect();
        client.join(RouterKit.REALM, TestClient.roles(Set.of("payload_passthru_mode"), Set.of()));

        client.call("wamp.registration.list", Dict.of("ppt_scheme", "x_mine"), Payload.of("?"));

        assertThat(client.next(Message.Error.class).error())
                .isEqualTo(WampError.FEATURE_NOT_SUPPORTED);
    }

    @Test
    void lookupFindsRegistrationByUriAndPolicy() {
        long exact = alice.register(PROCEDURE);
        long prefix = register(alice, PROCEDURE, Map.of("match", "prefix"));

        assertThat(call(alice, "wamp.registration.lookup", PROCEDURE)).containsExactly(exact);
        assertThat(call(alice, "wamp.registration.lookup", PROCEDURE, Map.of("match", "prefix")))
                .containsExactly(prefix);
        assertThat(call(alice, "wamp.registration.lookup", "com.example.other"))
                .containsOnlyNulls();
        assertThat(
                        callExpectingError(
                                        alice,
                                        "wamp.registration.lookup",
                                        PROCEDURE,
                                        Map.of("match", "regex"))
                                .error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @Test
    void matchReturnsBestRegistration() {
        long prefix = register(alice, "com.", Map.of("match", "prefix"));
        assertThat(call(alice, "wamp.registration.match", PROCEDURE)).containsExactly(prefix);

        long exact = alice.register(PROCEDURE);
        assertThat(call(alice, "wamp.registration.match", PROCEDURE)).containsExactly(exact);
        assertThat(call(alice, "wamp.registration.match", "org.example")).containsOnlyNulls();
        assertThat(callExpectingError(alice, "wamp.registration.match").error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @Test
    void getReturnsRegistrationDetails() {
        long id = registerShared(alice);

        Map<String, Object> details = dict(call(alice, "wamp.registration.get", id));

        assertThat(details)
                .containsOnlyKeys("id", "created", "uri", "match", "invoke")
                .containsEntry("id", id)
                .containsEntry("uri", PROCEDURE)
                .containsEntry("match", "exact")
                .containsEntry("invoke", "roundrobin");
        assertThat(Instant.parse(details.get("created").toString()))
                .isBetween(Instant.now().minus(Duration.ofMinutes(10)), Instant.now());
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "list_callees", "count_callees"})
    void rejectsUnknownOrInvalidRegistrationId(String procedure) {
        assertThat(callExpectingError(alice, "wamp.registration." + procedure, 4711L).error())
                .isEqualTo(WampError.NO_SUCH_REGISTRATION);
        assertThat(callExpectingError(alice, "wamp.registration." + procedure, true).error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @Test
    void countsAndListsCallees() {
        long id = registerShared(alice);
        TestClient bob = kit.connect(1, RouterKit.MSGPACK);
        long bobId = bob.join(RouterKit.REALM).session();
        registerShared(bob);
        long lowestId = Math.min(aliceId, bobId);

        assertThat(call(alice, "wamp.registration.count_callees", id)).containsExactly(2L);
        List<?> all = (List<?>) call(alice, "wamp.registration.list_callees", id).get(0);
        assertThat(all).map(Long.class::cast).containsExactlyInAnyOrder(aliceId, bobId);
        assertThat(
                        call(
                                alice,
                                "wamp.registration.list_callees",
                                withKwarg(List.of(id), "limit", 1L)))
                .containsExactly(List.of(lowestId));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void removeCalleeNotifiesClientSupportingRevocation(int loop) {
        TestClient bob = kit.connect(loop, RouterKit.MSGPACK);
        Map<String, Object> revocable =
                Map.of("callee", Map.of("features", Map.of("registration_revocation", true)));
        long bobId = bob.join(RouterKit.REALM, Dict.of("roles", revocable)).session();
        long id = bob.register(PROCEDURE);

        Payload payload = withKwarg(List.of(id, bobId), "reason", "moved");
        assertThat(call(alice, "wamp.registration.remove_callee", payload)).isEmpty();

        assertThat(bob.next(Message.Unregistered.class))
                .isEqualTo(
                        new Message.Unregistered(
                                0, Dict.of(Map.of("registration", id, "reason", "moved"))));
        assertThat(callExpectingError(alice, PROCEDURE).error())
                .isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }

    @Test
    void removeCalleeIsSilentWithoutRevocationSupport() {
        TestClient bob = kit.connect(1, RouterKit.MSGPACK);
        long bobId = bob.join(RouterKit.REALM).session();
        long id = bob.register(PROCEDURE);

        call(alice, "wamp.registration.remove_callee", id, bobId);

        assertThat(bob.received()).isEmpty();
        bob.send(new Message.Unregister(bob.nextRequest(), id));
        assertThat(bob.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_REGISTRATION);
    }

    @Test
    void removedCalleeCompletesPendingInvocations() {
        TestClient bob = kit.connect(1, RouterKit.MSGPACK);
        long bobId = bob.join(RouterKit.REALM).session();
        long id = bob.register(PROCEDURE);
        TestClient caller = kit.join();
        caller.call(PROCEDURE);
        Message.Invocation invocation = bob.next(Message.Invocation.class);

        call(alice, "wamp.registration.remove_callee", id, bobId);
        bob.yield(invocation.request(), "answer");

        assertThat(caller.next(Message.Result.class).payload().args()).containsExactly("answer");
    }

    @Test
    void removeCalleeRejectsUnknownTarget() {
        TestClient bob = kit.connect(1, RouterKit.MSGPACK);
        long bobId = bob.join(RouterKit.REALM).session();
        long id = alice.register(PROCEDURE);
        String procedure = "wamp.registration.remove_callee";

        assertThat(callExpectingError(alice, procedure, id, bobId).error())
                .isEqualTo(WampError.NO_SUCH_REGISTRATION);
        assertThat(callExpectingError(alice, procedure, id, 4711L).error())
                .isEqualTo(WampError.NO_SUCH_SESSION);
        assertThat(callExpectingError(alice, procedure, id).error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void publishesLifecycleEvents(int loop) {
        for (String event : List.of("on_create", "on_register", "on_unregister", "on_delete")) {
            alice.subscribe("wamp.registration." + event);
        }
        TestClient bob = kit.connect(loop, RouterKit.MSGPACK);
        long bobId = bob.join(RouterKit.REALM).session();
        TestClient carol = kit.connect(1, RouterKit.MSGPACK);
        long carolId = carol.join(RouterKit.REALM).session();

        long id = registerShared(bob);
        List<Message.Event> created = alice.received(Message.Event.class);
        registerShared(carol);
        bob.send(new Message.Unregister(bob.nextRequest(), id));
        kit.settle();
        carol.disconnect();

        assertThat(created).hasSize(2);
        assertThat(created.get(0).payload().args().get(0)).isEqualTo(bobId);
        assertThat((Map<?, ?>) created.get(0).payload().args().get(1))
                .extracting("id", "uri", "match", "invoke")
                .containsExactly(id, PROCEDURE, "exact", "roundrobin");
        assertThat(created.get(1).payload().args()).containsExactly(bobId, id);
        assertThat(alice.received(Message.Event.class))
                .extracting(event -> event.payload().args())
                .containsExactly(
                        List.of(carolId, id),
                        List.of(bobId, id),
                        List.of(carolId, id),
                        List.of(carolId, id));
    }

    @Test
    void publishesNoEventForRejectedRegistration() {
        alice.register(PROCEDURE);
        alice.subscribe("wamp.registration.on_register");
        TestClient bob = kit.join();

        bob.send(new Message.Register(bob.nextRequest(), Dict.EMPTY, Uri.of(PROCEDURE)));
        bob.next(Message.Error.class);

        assertThat(alice.received()).isEmpty();
    }

    @Test
    void hidesProceduresAndEventsIfFeatureIsDisabled() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"",
                        "\"disabled_features\": [\"registration_meta_api\"], \"authmethods\""));
        alice.subscribe("wamp.registration.on_create");
        alice.register(PROCEDURE);

        assertThat(alice.received()).isEmpty();
        assertThat(callExpectingError(alice, "wamp.registration.list").error())
                .isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }
}
