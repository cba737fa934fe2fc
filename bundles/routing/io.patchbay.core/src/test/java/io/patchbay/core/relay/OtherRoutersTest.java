package io.patchbay.core.relay;

import static io.patchbay.core.relay.RelayFixture.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.relay.link.RealmLink;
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
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tests a relay against the meta API answers and features of other routers. */
class OtherRoutersTest {
    private static final String URI = "com.example.a";
    private static final long CLIENT = 77;

    /** How a router's meta API answers, according to its source code. */
    enum Dialect {
        /** From {@code router/service.py} and {@code router/dealer.py}. */
        CROSSBAR("exact", "single", List.of()),
        /** From {@code router/dealer.go}: omitted options are empty, and empty lists are null. */
        NEXUS("", "", null),
        /**
         * From {@code bondy_wamp_meta_api.erl} and {@code bondy_event_wamp_publisher.erl}: each
         * member has its own ID, members cannot be listed, and events have keyword arguments.
         */
        BONDY("exact", "single", List.of());

        final String defaultMatch;
        final String defaultInvoke;
        final Object emptyList;

        Dialect(String defaultMatch, String defaultInvoke, Object emptyList) {
            this.defaultMatch = defaultMatch;
            this.defaultInvoke = defaultInvoke;
            this.emptyList = emptyList;
        }
    }

    private final RelayFixture routers = new RelayFixture(1);
    private final FakeRouter remote = new FakeRouter(routers, this::answer);
    private final Map<Long, Map<String, Object>> entries = new LinkedHashMap<>();
    private final TestClient client = routers.client(0);
    private Dialect dialect = Dialect.CROSSBAR;
    private List<Long> members = List.of(CLIENT);

    @AfterEach
    void closeAndCheckForLeaks() {
        routers.close();
    }

    private Message answer(Message.Call call) {
        String procedure = call.procedure().toString();
        String name = procedure.substring(procedure.lastIndexOf('.') + 1);
        if (name.equals("list")) {
            var ids = new HashMap<String, Object>();
            ids.put("exact", entries.isEmpty() ? dialect.emptyList : List.copyOf(entries.keySet()));
            ids.put("prefix", dialect.emptyList);
            ids.put("wildcard", dialect.emptyList);
            return result(call, ids);
        }
        if (name.equals("get")) {
            Object entry = entries.get(call.payload().args().getFirst());
            return entry == null
                    ? error(call, WampError.NO_SUCH_REGISTRATION)
                    : result(call, entry);
        }
        if (name.startsWith("list_")) {
            return dialect == Dialect.BONDY
                    ? error(call, Uri.of("bondy.error.not_implemented"))
                    : result(call, members);
        }
        return result(call, "remote");
    }

    private static Message result(Message.Call call, Object value) {
        return new Message.Result(call.request(), Dict.EMPTY, Payload.of(List.of(value), Map.of()));
    }

    private static Message error(Message.Call call, Uri error) {
        return new Message.Error(Message.CALL, call.request(), Dict.EMPTY, error, Payload.EMPTY);
    }

    private Map<String, Object> add(long id, String uri, String match, String invoke) {
        Map<String, Object> entry =
                Map.of(
                        "id",
                        id,
                        "created",
                        "2026-01-01T00:00:00.000Z",
                        "uri",
                        uri,
                        "match",
                        match,
                        "invoke",
                        invoke);
        entries.put(id, entry);
        return entry;
    }

    private Map<String, Object> add(long id, String uri) {
        return add(id, uri, dialect.defaultMatch, dialect.defaultInvoke);
    }

    private void publish(String topic, Long session, Object entry) {
        Map<String, Object> kwargs = dialect == Dialect.BONDY ? Map.of("procedure", URI) : Map.of();
        Payload payload = Payload.of(Arrays.asList(session, entry), kwargs);
        remote.inject(new Message.Event(remote.subscription(topic), 1, Dict.EMPTY, payload));
    }

    private RealmLink relay(String direction) {
        List<Object> routes = List.of(route("com.", "prefix", direction));
        return routers.relay(0, remote.transport(), routes, routes);
    }

    private boolean isCallable(String procedure) {
        client.call(procedure);
        return client.received().getFirst() instanceof Message.Result;
    }

    @ParameterizedTest
    @EnumSource
    void followsRegistrations(Dialect router) {
        dialect = router;
        add(10, URI);
        RealmLink link = relay("in");
        assertThat(isCallable(URI)).isTrue();

        publish("wamp.registration.on_create", CLIENT, add(11, "com.example.b"));
        publish("wamp.registration.on_register", CLIENT, 11L);
        entries.remove(10L);
        publish("wamp.registration.on_unregister", CLIENT, 10L);
        publish("wamp.registration.on_delete", CLIENT, 10L);

        assertThat(isCallable(URI)).isFalse();
        assertThat(isCallable("com.example.b")).isTrue();
        assertThat(link.currentError()).isEmpty();
        assertThat(remote.received(Message.Hello.class)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void followsSubscriptions(Dialect router) {
        dialect = router;
        var topics = Map.of("uri", "com.", "match", "prefix", "subscription", "dynamic");
        RealmLink link = routers.relay(0, remote.transport(), List.of(), List.of(topics));

        publish("wamp.subscription.on_create", CLIENT, add(10, URI));
        client.publish(URI, "forwarded");
        entries.clear();
        publish("wamp.subscription.on_delete", CLIENT, 10L);
        client.publish(URI, "for nobody");
        routers.settle();

        assertThat(link.counters().out.events.sum()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void keepsSharedProcedureUntilItsLastCalleeLeaves(Dialect router) {
        dialect = router;
        long second = router == Dialect.BONDY ? 11 : 10;
        add(10, URI, "exact", "roundrobin");
        relay("in");
        add(second, URI, "exact", "roundrobin");
        publish("wamp.registration.on_register", CLIENT + 1, second);

        entries.keySet().retainAll(List.of(second));
        publish("wamp.registration.on_unregister", CLIENT, 10L);
        assertThat(isCallable(URI)).isTrue();

        entries.clear();
        publish("wamp.registration.on_unregister", CLIENT + 1, second);
        assertThat(isCallable(URI)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void doesNotMistakeItsOwnProxyForACallee(Dialect router) {
        dialect = router;
        RealmLink link = relay("both");
        TestClient callee = routers.client(0);
        callee.register(URI);
        members = List.of(FakeRouter.SESSION);
        long proxy = remote.registration();
        add(proxy, URI);
        publish("wamp.registration.on_register", CLIENT, proxy);

        callee.disconnect();

        assertThat(isCallable(URI)).isFalse();
        assertThat(link.currentError()).isEmpty();
    }

    @Test
    void skipsOnlyEntriesThatItCannotUnderstand() {
        add(8, "com.example.b", "regex", "single");
        entries.put(9L, Map.of("uri", 5L));
        add(10, URI);
        add(11, "com.example.c");
        relay("in");

        publish("wamp.registration.on_delete", null, 11L);

        assertThat(List.of(URI, "com.example.b", "com.example.c"))
                .filteredOn(this::isCallable)
                .containsExactly(URI);
    }

    @Test
    void refusesWhatTheRemoteRouterHasNotAnnounced() {
        add(10, URI);
        RealmLink link = relay("both");
        TestClient sender = RelayOptionsTest.join(routers.clientNode(0), "alice");
        remote.received.clear();

        sender.call(URI, Dict.of("progress", true), Payload.EMPTY);
        sender.call(URI, Dict.of("ppt_scheme", "mqtt"), Payload.EMPTY);
        sender.call(URI, Dict.of("runmode", "partition").with("rkey", "a"), Payload.EMPTY);
        sender.publish(URI, Dict.of("ppt_scheme", "mqtt"), Payload.EMPTY);
        sender.publish(URI, Dict.of("exclude_authid", List.of("bob")), Payload.EMPTY);

        assertThat(sender.received(Message.Error.class))
                .hasSize(3)
                .allMatch(error -> error.error().equals(WampError.FEATURE_NOT_SUPPORTED));
        assertThat(remote.received).isEmpty();
        assertThat(link.counters().rejected.sum()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"payload_passthru_mode, 0", "payload_transparency, 1"})
    void sendsOpaquePayloadOnlyWithPayloadTransparency(String feature, int forwarded) {
        var broker = Map.of("features", Map.of(feature, true));
        remote.welcome = Dict.of("roles", Map.of("broker", broker));
        relay("out");
        remote.received.clear();

        Payload encrypted = Payload.of(List.of(new byte[] {1}), Map.of());
        client.publish(URI, Dict.of("enc_algo", "cryptobox"), encrypted);

        assertThat(remote.received(Message.Publish.class)).hasSize(forwarded);
    }

    @Test
    void copiesNoRetainedEventsBecauseTheyWouldBeDispatched() {
        var broker = Map.of("features", Map.of("event_retention", true));
        remote.welcome = Dict.of("roles", Map.of("broker", broker));
        client.publish(URI, Dict.of("retain", true), Payload.EMPTY);

        relay("both");

        assertThat(remote.received(Message.Publish.class))
                .noneMatch(message -> message.topic().toString().equals(URI));
    }

    @Test
    void registersWithAStandardPolicy() {
        var dealer = Map.of("features", Map.of("shared_registration", true));
        remote.welcome = Dict.of("roles", Map.of("dealer", dealer));
        relay("out");

        client.register(URI, Dict.of("invoke", "load"));

        assertThat(remote.received(Message.Register.class).getLast().options().get("invoke"))
                .isEqualTo("roundrobin");
    }

    @Test
    void backsOffWhileSessionsEndAtOnce() {
        relay("in");

        for (int second = 0; second < 30; second++) {
            remote.inject(new Message.Goodbye(Dict.EMPTY, WampError.KILLED));
            routers.advance(Duration.ofSeconds(1));
        }

        assertThat(remote.received(Message.Hello.class)).hasSizeBetween(3, 6);
    }
}
