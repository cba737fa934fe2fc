package io.patchbay.core.relay;

import static io.patchbay.core.relay.RelayFixture.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.client.WampClient;
import io.patchbay.core.RouterKit;
import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.session.RawSession;
import io.patchbay.spi.session.RawSessionHandler;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Shows for every option that the router reads that it works across a relay or is refused. Each
 * case runs in both directions, between single nodes and between clusters.
 */
@Tag("slow")
class RelayOptionsTest {
    private static final String URI = "com.example.a";
    private static final List<Object> ROUTES = List.of(route("com.example.", "prefix", "both"));
    private static final Dict PASSTHRU =
            Dict.of(
                    Map.of(
                            "ppt_scheme",
                            "x_a",
                            "ppt_serializer",
                            "cbor",
                            "ppt_cipher",
                            "b",
                            "ppt_keyid",
                            "c"));
    private static final Dict OPAQUE =
            Dict.of(Map.of("enc_algo", "cryptobox", "enc_serializer", "json", "enc_key", "a"));
    private static final String PAYLOAD_OPTIONS =
            "ppt_scheme ppt_serializer ppt_cipher ppt_keyid enc_algo enc_serializer enc_key";

    /** A test of the space-separated options of a message type. */
    private record Case(String message, String options, Runnable test) {}

    private RelayFixture routers;

    /** The router of publishers and callers. The relay runs on router 0. */
    private int near;

    /** The router of subscribers and callees. */
    private int far;

    private List<Case> cases() {
        return List.of(
                new Case("PUBLISH", "acknowledge exclude_me", this::acknowledgesAndEchoesOnce),
                new Case("PUBLISH", "disclose_me", this::disclosesPublisher),
                new Case("PUBLISH", "exclude exclude_authid exclude_authrole", this::excludes),
                new Case("PUBLISH", "eligible eligible_authid eligible_authrole", this::admits),
                new Case("PUBLISH", "retain _retained_ttl _retained_clear", this::retains),
                new Case("PUBLISH", "retained_age", this::copiesRetainedEvents),
                new Case("PUBLISH", "rkey", this::shardsEvents),
                new Case("PUBLISH", PAYLOAD_OPTIONS, this::passesEventAttributes),
                new Case("SUBSCRIBE", "match", this::matchesTopics),
                new Case("SUBSCRIBE", "get_retained", this::retains),
                new Case("SUBSCRIBE", "nkey", this::shardsEvents),
                new Case("SUBSCRIBE", "x_forward_options", this::forwardsOptionsThroughHub),
                new Case("CALL", "disclose_me", this::disclosesCaller),
                new Case("CALL", "timeout", this::timesOut),
                new Case("CALL", "progress receive_progress", this::streams),
                new Case("CALL", "rkey _routing_key runmode", this::routesByKey),
                new Case("CALL", PAYLOAD_OPTIONS, this::passesCallAttributes),
                new Case("REGISTER", "match", this::matchesProcedures),
                new Case("REGISTER", "invoke", this::sharesAndFailsOver),
                new Case("REGISTER", "concurrency", this::limitsConcurrency),
                new Case("REGISTER", "forward_timeout", this::timesOut),
                new Case("REGISTER", "force_reregister", this::replacesCallee),
                new Case(
                        "REGISTER", "disclose_caller _disclose_session_info", this::disclosesRelay),
                new Case("REGISTER", "x_forward_options", this::forwardsOptionsThroughHub),
                new Case("YIELD", "progress", this::streams),
                new Case("YIELD", PAYLOAD_OPTIONS, this::passesCallAttributes),
                new Case("CANCEL", "mode", this::cancels));
    }

    @TestFactory
    Stream<DynamicTest> worksAcrossRelayOrIsRefused() {
        var tests = new ArrayList<DynamicTest>();
        for (Case each : cases()) {
            for (int from = 0; from < 2; from++) {
                int origin = from;
                for (int nodes : List.of(1, 2)) {
                    String name =
                            "%s %s from router %d with %d nodes"
                                    .formatted(each.message, each.options, origin, nodes);
                    tests.add(DynamicTest.dynamicTest(name, () -> run(each, origin, nodes)));
                }
            }
        }
        return tests.stream();
    }

    private void run(Case each, int origin, int nodes) {
        near = origin;
        far = 1 - origin;
        try (var fixture = new RelayFixture(3, nodes)) {
            routers = fixture;
            routers.relay(0, 1, ROUTES, ROUTES);
            each.test.run();
        }
    }

    /** Finds the options by observing which keys the router looks up. */
    @Test
    void hasCaseForEveryOption() {
        var read = new TreeSet<String>();
        try (var kit = new RouterKit()) {
            var identity = new Identity("probe", Identity.TRUSTED, "local", "test", Dict.EMPTY);
            RawSession session =
                    kit.localSessions()
                            .open(
                                    Uri.of(RouterKit.REALM),
                                    identity,
                                    allRoles(),
                                    kit.loop(0),
                                    new IgnoringHandler())
                            .orElseThrow();
            Uri uri = Uri.of(URI);
            for (Message.ToRouter message :
                    List.<Message.ToRouter>of(
                            new Message.Subscribe(1, observed("SUBSCRIBE", read), uri),
                            new Message.Publish(2, observed("PUBLISH", read), uri, Payload.EMPTY),
                            new Message.Register(3, observed("REGISTER", read), uri),
                            new Message.Call(4, observed("CALL", read), uri, Payload.EMPTY),
                            new Message.Cancel(4, observed("CANCEL", read)),
                            new Message.Yield(1, observed("YIELD", read), Payload.EMPTY))) {
                kit.loop(0).execute(() -> session.send(message));
                kit.settle();
            }
            kit.loop(0).execute(session::close);
            kit.settle();
        }

        Set<String> covered = new TreeSet<>();
        for (Case each : cases()) {
            Stream.of(each.options.split(" "))
                    .forEach(name -> covered.add(each.message + " " + name));
        }
        assertThat(read)
                .contains(
                        "PUBLISH rkey",
                        "SUBSCRIBE nkey",
                        "CALL timeout",
                        "REGISTER invoke",
                        "YIELD progress",
                        "CANCEL mode")
                .isSubsetOf(covered);
    }

    private static Dict observed(String message, Set<String> read) {
        return Dict.of(
                new HashMap<>(Map.<String, Object>of("unknown", true)) {
                    @Override
                    public Object get(Object key) {
                        read.add(message + " " + key);
                        return super.get(key);
                    }
                });
    }

    private static final class IgnoringHandler implements RawSessionHandler {
        @Override
        public void receive(Message.ToClient message) {}

        @Override
        public long pendingBytes() {
            return 0;
        }

        @Override
        public void setReading(boolean enabled) {}

        @Override
        public void ended(String reason) {}
    }

    private static Dict allRoles() {
        var role = WampClient.role(Stream.of(Feature.values()).map(Feature::wireName).toList());
        return Dict.of(
                Map.of("caller", role, "callee", role, "publisher", role, "subscriber", role));
    }

    /** Joins a client that announces all features and has its name as authid and authrole. */
    static TestClient join(RouterKit node, String name) {
        return node.joinAs(0, name, name, Dict.of("roles", allRoles().asMap()));
    }

    private TestClient join(int router, String name) {
        return join(routers.clientNode(router), name);
    }

    private TestClient subscriber(String name, Dict options) {
        TestClient client = join(far, name);
        client.subscribe(URI, options);
        return client;
    }

    private TestClient callee(Dict options) {
        TestClient client = join(far, "callee");
        client.register(URI, options);
        return client;
    }

    private void publish(Dict options) {
        join(near, "publisher").publish(URI, options, Payload.of("value"));
    }

    private void acknowledgesAndEchoesOnce() {
        TestClient subscriber = subscriber("alice", Dict.EMPTY);
        TestClient publisher = join(near, "publisher");
        publisher.subscribe(URI);

        publisher.publish(
                URI, Dict.of("acknowledge", true).with("exclude_me", false), Payload.EMPTY);

        assertThat(publisher.received())
                .map(Message::type)
                .containsExactlyInAnyOrder(Message.PUBLISHED, Message.EVENT);
        assertThat(subscriber.received()).hasSize(1);
    }

    private void disclosesPublisher() {
        TestClient subscriber = subscriber("alice", Dict.EMPTY);
        Dict forged = Dict.of("x_forward_for", List.of(Map.of("authid", "admin")));

        publish(forged.with("disclose_me", true));
        publish(forged);

        assertThat(subscriber.received(Message.Event.class))
                .map(event -> lastOrigin(event.details()))
                .containsExactly("publisher", "");
    }

    private static Object lastOrigin(Dict details) {
        return ((Map<?, ?>) ((List<?>) details.get("x_forward_for")).getLast()).get("authid");
    }

    private void excludes() {
        TestClient alice = subscriber("alice", Dict.EMPTY);
        TestClient bob = subscriber("bob", Dict.EMPTY);

        publish(Dict.of("exclude", List.of(bob.session())));
        publish(Dict.of("exclude_authid", List.of("bob")));
        publish(Dict.of("exclude_authrole", List.of("bob")));

        assertThat(alice.received()).hasSize(3);
        assertThat(bob.received()).isEmpty();
    }

    /** Without its permission, the relay must itself be eligible on the remote router. */
    private void admits() {
        TestClient alice = subscriber("alice", Dict.EMPTY);
        TestClient bob = subscriber("bob", Dict.EMPTY);

        publish(Dict.of("eligible", List.of(alice.session())));
        publish(Dict.of("eligible_authid", List.of("alice")));
        assertThat(alice.received()).hasSize(near == 0 ? 2 : 0);
        publish(Dict.of("eligible_authrole", List.of("alice", "anonymous")));

        assertThat(alice.received()).hasSize(1);
        routers.setRealms(1, RelayFixture.RELAY_REALM);
        publish(Dict.of("eligible", List.of(alice.session())));
        publish(Dict.of("eligible_authid", List.of("alice")));

        assertThat(alice.received()).hasSize(2);
        assertThat(bob.received()).isEmpty();
    }

    private void copiesRetainedEvents() {
        routers.setRealms(1, RelayFixture.RELAY_REALM);
        routers.stopAll();
        TestClient publisher = join(near, "publisher");
        Dict retain = Dict.of("retain", true);
        publisher.publish(URI, retain, Payload.of("public"));
        publisher.publish(
                URI,
                retain.with("eligible_authid", List.of("alice")).with("_retained_ttl", 5L),
                Payload.of("private"));
        TestClient live = subscriber("alice", Dict.EMPTY);

        routers.relay(0, 1, ROUTES, ROUTES);

        assertThat(live.received()).isEmpty();
        assertThat(retainedFor("bob")).isEqualTo("public");
        assertThat(retainedFor("alice")).isEqualTo("private");
        routers.advance(Duration.ofSeconds(7));
        assertThat(retainedFor("alice")).isEqualTo("public");
    }

    private Object retainedFor(String name) {
        TestClient late = subscriber(name, Dict.of("get_retained", true));
        return late.next(Message.Event.class).payload().args().getFirst();
    }

    @Test
    void keepsOrderOfRetainedCopiesWhoseTransitTimesDiffer() {
        near = 0;
        far = 1;
        try (var fixture = new RelayFixture(2, 1)) {
            routers = fixture;
            routers.setRealms(far, RelayFixture.RELAY_REALM);
            TestClient relay = routers.router(far).join();
            Dict copy = Dict.of("retain", true).with("x_relay_path", List.of(7L));

            relay.publish(URI, copy.with("retained_age", 0L), Payload.of("public"));
            relay.publish(
                    URI,
                    copy.with("retained_age", 1_000_000L).with("eligible_authid", List.of("alice")),
                    Payload.of("private"));

            assertThat(retainedFor("alice")).isEqualTo("private");
        }
    }

    @Test
    void withholdsListsAndTheirEventsWithoutDisclosureGrant() {
        near = 1;
        try (var fixture = new RelayFixture(2, 1)) {
            routers = fixture;
            routers.router(near)
                    .realms(RouterKit.OPEN_REALM.replace("\"wamp.disclose_publisher\",", ""));
            var link = routers.relay(0, 1, ROUTES, ROUTES);
            TestClient bob = subscriber("bob", Dict.EMPTY);
            TestClient curious = join(near, "curious");
            curious.subscribe(URI, Dict.of("x_forward_options", true));

            publish(Dict.of("exclude_authid", List.of("bob")));
            publish(Dict.of("eligible_authid", List.of("alice")));

            assertThat(curious.received()).singleElement().asString().doesNotContain("bob");
            assertThat(bob.received()).isEmpty();
            assertThat(link.counters().dropped.sum()).isOne();
        }
    }

    private void retains() {
        Dict retain = Dict.of("retain", true);
        publish(retain);
        assertThat(isRetained()).isTrue();
        publish(retain.with("_retained_clear", true));
        assertThat(isRetained()).isFalse();
        publish(retain.with("_retained_ttl", 2L));
        assertThat(isRetained()).isTrue();
        routers.advance(Duration.ofSeconds(3));
        assertThat(isRetained()).isFalse();
    }

    private boolean isRetained() {
        routers.settle();
        return !subscriber("late", Dict.of("get_retained", true)).received().isEmpty();
    }

    private void shardsEvents() {
        TestClient first = subscriber("alice", Dict.of("nkey", "a"));
        TestClient second = subscriber("bob", Dict.of("nkey", "b"));

        publish(Dict.of("rkey", "key"));
        publish(Dict.of("rkey", "key"));

        assertThat(List.of(first.received().size(), second.received().size()))
                .containsExactlyInAnyOrder(0, 2);
    }

    private void passesEventAttributes() {
        TestClient subscriber = subscriber("alice", Dict.EMPTY);
        for (Dict options : List.of(PASSTHRU, OPAQUE, Dict.of("x_a", 1L).with("_b", 2L))) {
            join(near, "publisher").publish(URI, options, binary());

            assertThat(subscriber.next(Message.Event.class).details().asMap())
                    .containsAllEntriesOf(options.asMap());
        }
    }

    private static Payload binary() {
        return Payload.of(List.of(new byte[] {1}), Map.of());
    }

    /** Patterns within the route, around it, and partly outside of it. */
    private static Map<String, String> patterns() {
        return Map.of(
                "com.example.a",
                "prefix",
                "com.example.",
                "wildcard",
                "com.",
                "prefix",
                "..a",
                "wildcard");
    }

    private void matchesTopics() {
        var dynamic =
                Map.of(
                        "uri",
                        "com.example.",
                        "match",
                        "prefix",
                        "direction",
                        "both",
                        "subscription",
                        "dynamic");
        routers.stopAll();
        routers.relay(0, 1, List.of(), List.of(dynamic));
        patterns()
                .forEach(
                        (pattern, match) -> {
                            TestClient subscriber = join(far, "alice");
                            subscriber.subscribe(pattern, Dict.of("match", match));
                            routers.settle();

                            join(near, "publisher").publish("com.other.a");
                            publish(Dict.EMPTY);

                            assertThat(subscriber.received(Message.Event.class))
                                    .map(event -> event.details().get("topic"))
                                    .containsExactly(URI);
                            subscriber.disconnect();
                        });
    }

    private void matchesProcedures() {
        TestClient caller = join(near, "caller");
        patterns()
                .forEach(
                        (pattern, match) -> {
                            TestClient callee = join(far, "callee");
                            callee.register(pattern, Dict.of("match", match));

                            caller.call("com.other.a");
                            caller.call(URI);

                            assertThat(callee.received(Message.Invocation.class))
                                    .map(call -> call.details().get("procedure"))
                                    .containsExactly(URI);
                            callee.disconnect();
                        });
    }

    private void forwardsOptionsThroughHub() {
        routers.relay(2, 1, ROUTES, ROUTES);
        far = near == 0 ? 2 : 0;
        near = 2 - far;
        shardsEvents();
        routesByKey();
    }

    private void disclosesCaller() {
        TestClient callee = callee(Dict.EMPTY);

        join(near, "alice").call(URI, Dict.of("disclose_me", true), Payload.EMPTY);

        assertThat(lastOrigin(callee.next(Message.Invocation.class).details())).isEqualTo("alice");
    }

    /** Only the caller's router can disclose the caller, so the callee learns of the relay. */
    private void disclosesRelay() {
        TestClient callee =
                callee(Dict.of("disclose_caller", true).with("_disclose_session_info", true));

        join(near, "alice").call(URI);

        Dict details = callee.next(Message.Invocation.class).details();
        assertThat(details.string("caller_authid")).isNotEmpty().isNotEqualTo("alice");
        assertThat(details.has("_session_info")).isTrue();
    }

    private void timesOut() {
        TestClient callee = callee(Dict.of("forward_timeout", true));
        TestClient caller = join(near, "caller");

        caller.call(URI, Dict.of("timeout", 2000L), Payload.EMPTY);
        assertThat(callee.next(Message.Invocation.class).details().get("timeout")).isEqualTo(2000L);
        routers.advance(Duration.ofSeconds(4));

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.TIMEOUT);
    }

    private void streams() {
        TestClient callee = callee(Dict.EMPTY);
        TestClient caller = join(near, "caller");

        long call =
                caller.call(
                        URI,
                        Dict.of("progress", true).with("receive_progress", true),
                        Payload.EMPTY);
        caller.send(new Message.Call(call, Dict.EMPTY, Uri.of(URI), Payload.EMPTY));
        List<Message.Invocation> chunks = callee.received(Message.Invocation.class);
        callee.yieldProgress(chunks.getFirst().request());
        callee.yield(chunks.getLast().request());

        assertThat(chunks)
                .map(chunk -> chunk.details().has("progress"))
                .containsExactly(true, false);
        assertThat(caller.received(Message.Result.class))
                .map(result -> result.details().has("progress"))
                .containsExactly(true, false);
    }

    private void routesByKey() {
        Dict key = Dict.of("rkey", "key");
        assertOneCalleeGetsAll("roundrobin", key.with("runmode", "partition"));
        assertOneCalleeGetsAll("jump_consistent_hash", key);
        assertOneCalleeGetsAll("jump_consistent_hash", Dict.of("_routing_key", "key"));
    }

    private void assertOneCalleeGetsAll(String policy, Dict options) {
        var callees = List.of(callee(Dict.of("invoke", policy)), callee(Dict.of("invoke", policy)));
        TestClient caller = join(near, "caller");

        caller.call(URI, options, Payload.EMPTY);
        caller.call(URI, options, Payload.EMPTY);

        assertThat(callees).map(callee -> callee.received().size()).containsExactlyInAnyOrder(0, 2);
        callees.forEach(TestClient::disconnect);
    }

    private void passesCallAttributes() {
        TestClient callee = callee(Dict.EMPTY);
        TestClient caller = join(near, "caller");
        for (Dict options : List.of(PASSTHRU, OPAQUE, Dict.of("x_a", 1L).with("_b", 2L))) {
            caller.call(URI, options, binary());
            var invocation = callee.next(Message.Invocation.class);
            callee.send(new Message.Yield(invocation.request(), options, binary()));

            assertThat(invocation.details().asMap()).containsAllEntriesOf(options.asMap());
            assertThat(caller.next(Message.Result.class).details()).isEqualTo(options);
        }
    }

    /** The procedure has a callee on each router, and the one that registered first leaves. */
    private void sharesAndFailsOver() {
        for (InvocationPolicy policy : InvocationPolicy.values()) {
            Dict options = Dict.of("invoke", policy.wireName());
            TestClient first = join(near, "first");
            first.register(URI, options);
            TestClient second = join(far, "second");
            second.send(new Message.Register(second.nextRequest(), options, Uri.of(URI)));
            boolean isShared = second.received().getFirst() instanceof Message.Registered;
            assertThat(isShared).isEqualTo(policy != InvocationPolicy.SINGLE);

            first.disconnect();
            routers.settle();
            join(near, "caller").call(URI, Dict.of("rkey", "key"), Payload.EMPTY);

            assertThat(second.received()).as(policy.wireName()).hasSize(isShared ? 1 : 0);
            second.disconnect();
            routers.settle();
        }
    }

    private void limitsConcurrency() {
        TestClient callee = callee(Dict.of("concurrency", 1L));
        TestClient caller = join(near, "caller");

        caller.call(URI);
        caller.call(URI);

        List<Message.Invocation> running = callee.received(Message.Invocation.class);
        assertThat(running).hasSize(1);
        callee.yield(running.getFirst().request());
        callee.next(Message.Invocation.class);
    }

    /** The new callee is on the router of the previous one, and changes the policy. */
    private void replacesCallee() {
        TestClient previous = callee(Dict.EMPTY);
        TestClient callee = callee(Dict.of("force_reregister", true).with("invoke", "last"));
        TestClient caller = join(near, "caller");

        caller.call(URI);

        callee.next(Message.Invocation.class);
        assertThat(previous.received()).singleElement().isInstanceOf(Message.Unregistered.class);
        caller.register(URI, Dict.of("invoke", "last"));
    }

    private void cancels() {
        TestClient callee = callee(Dict.EMPTY);
        TestClient caller = join(near, "caller");
        for (String mode : List.of("skip", "kill", "killnowait")) {
            long call = caller.call(URI);
            long invocation = callee.next(Message.Invocation.class).request();

            caller.cancel(call, mode);

            assertThat(callee.received(Message.Interrupt.class))
                    .map(interrupt -> interrupt.options().string("mode"))
                    .isEqualTo(mode.equals("skip") ? List.of() : List.of(mode));
            callee.yield(invocation);
            assertThat(caller.received())
                    .singleElement()
                    .isInstanceOf(mode.equals("kill") ? Message.Result.class : Message.Error.class);
        }
    }
}
