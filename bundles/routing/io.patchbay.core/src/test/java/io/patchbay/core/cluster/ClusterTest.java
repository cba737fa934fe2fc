package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.RouterKit;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;
import io.patchbay.spi.cluster.Node;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

class ClusterTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final String TOPIC = "com.example.topic";
    private static final Uri REALM2 = Uri.of("realm2");
    private static final String PASSTHRU = "payload_passthru_mode";
    private static final Dict ROUNDROBIN = Dict.of("invoke", "roundrobin");
    private static final Dict REVOCABLE =
            TestClient.roles(Set.of(), Set.of("registration_revocation"));

    private final InMemoryCluster nodes = new InMemoryCluster(3);

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private static Message.Error registerExpectingError(
            TestClient client, String procedure, Dict options) {
        client.send(new Message.Register(client.nextRequest(), options, Uri.of(procedure)));
        return client.next(Message.Error.class);
    }

    @Test
    void deliversEventOncePerSubscriptionOnAllNodes() {
        List<TestClient> clients =
                List.of(nodes.client(0), nodes.client(1), nodes.client(1), nodes.client(2));
        long first = clients.get(0).subscribe(TOPIC);
        clients.subList(1, 4)
                .forEach(client -> assertThat(client.subscribe(TOPIC)).isEqualTo(first));
        clients.get(3).subscribe("com.", Dict.of("match", "prefix"));

        nodes.client(0).publish(TOPIC, "one");

        List<Message.Event> events =
                clients.stream()
                        .flatMap(client -> client.received(Message.Event.class).stream())
                        .toList();
        assertThat(events).hasSize(5);
        assertThat(events)
                .extracting(Message.Event::publication)
                .containsOnly(events.get(0).publication());
    }

    @Test
    void usesOneChannelPerEventLoop() {
        List<ManualLoop> loops = ManualLoop.group(2);
        try (var local = new RouterKit(loops.subList(0, 1), "near");
                var remote = new RouterKit(loops.subList(1, 2), "far")) {
            local.link(remote);
            TestClient subscriber = remote.join();
            subscriber.subscribe(TOPIC);
            local.channels().get(2).other().freeze();

            for (int i = 0; i < 8; i++) {
                local.join().publish(TOPIC, "one");
            }

            assertThat(subscriber.received(Message.Event.class)).hasSize(8);
            local.unlink();
        }
    }

    @Test
    void reportsPeerSyncedOnlyAfterFullSnapshot() {
        nodes.disconnectAll();
        TestClient callee = nodes.client(0);
        for (int i = 0; i < 1200; i++) {
            callee.register(PROCEDURE + i);
        }
        PeerNodes peerNodes = nodes.get(1).peerNodes();
        var first = new Node("n1", 1);
        assertThat(peerNodes.isSynced(first)).isFalse();

        nodes.get(0).linkWithoutSettling(nodes.get(1));
        while (!peerNodes.isSynced(first)) {
            boolean hasProgressed = false;
            for (int i = 0; i < 3; i++) {
                hasProgressed |= nodes.get(0).loop(i).step() | nodes.get(1).loop(i).step();
            }
            assertThat(hasProgressed).isTrue();
        }

        assertThat(nodes.get(1).realm().dealer().registrations().find(Uri.of(PROCEDURE + 1199)))
                .isNotNull();
    }

    @Test
    void reportsPeerUnsyncedWhileNewRealmIsRequested() {
        PeerNodes peerNodes = nodes.get(1).peerNodes();
        var first = new Node("n1", 1);
        assertThat(peerNodes.isSynced(first)).isTrue();

        peerNodes.onRealmOpened(nodes.get(1).realm());

        assertThat(peerNodes.isSynced(first)).isFalse();
        nodes.settle();
        assertThat(peerNodes.isSynced(first)).isTrue();
    }

    @Test
    void preservesCalleesOfConnectingPeerOnLocalRegister() {
        nodes.disconnectAll();
        nodes.client(0).register(PROCEDURE, ROUNDROBIN);
        TestClient joining = nodes.client(1);
        nodes.get(0).linkWithoutSettling(nodes.get(1));
        var registrations = nodes.get(1).realm().dealer().registrations();
        while (registrations.find(Uri.of(PROCEDURE)) == null) {
            boolean hasProgressed = false;
            for (int i = 0; i < 3; i++) {
                hasProgressed |= nodes.get(0).loop(i).step() | nodes.get(1).loop(i).step();
            }
            assertThat(hasProgressed).isTrue();
        }

        joining.register(PROCEDURE, ROUNDROBIN);

        assertThat(registrations.find(Uri.of(PROCEDURE)))
                .extracting(Registration::calleeCount)
                .isEqualTo(2);
    }

    @Test
    void rejectsProcedureRegisteredOnAnotherNode() {
        long registration = nodes.client(0).register(PROCEDURE);

        assertThat(registerExpectingError(nodes.client(1), PROCEDURE, Dict.EMPTY).error())
                .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
        assertThat(registerExpectingError(nodes.client(1), PROCEDURE, ROUNDROBIN).error())
                .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
        assertThat(nodes.get(2).realm().dealer().registrations().find(Uri.of(PROCEDURE)))
                .extracting(Registration::id)
                .isEqualTo(registration);
    }

    @Test
    void rejectsPolicyConflictWithAnotherNode() {
        nodes.client(0).register(PROCEDURE, ROUNDROBIN);

        assertThat(
                        registerExpectingError(
                                        nodes.client(1), PROCEDURE, Dict.of("invoke", "random"))
                                .error())
                .isEqualTo(WampError.INVOCATION_POLICY_CONFLICT);
    }

    @Test
    void routesToBestMatchAcrossNodes() {
        TestClient prefix = nodes.client(0);
        prefix.register("com.", Dict.of("match", "prefix"));
        TestClient exact = nodes.client(1);
        exact.register(PROCEDURE);
        TestClient caller = nodes.client(0);

        caller.call(PROCEDURE);
        caller.call("com.example.other");

        exact.next(Message.Invocation.class);
        assertThat(prefix.next(Message.Invocation.class).details().string("procedure"))
                .isEqualTo("com.example.other");
    }

    @Test
    void balancesCallsAcrossAllNodes() {
        var callees = List.of(nodes.client(0), nodes.client(1), nodes.client(1), nodes.client(2));
        callees.forEach(callee -> callee.register(PROCEDURE, ROUNDROBIN));
        TestClient caller = nodes.client(0);

        for (int i = 0; i < 12; i++) {
            caller.call(PROCEDURE);
        }

        assertThat(callees)
                .allSatisfy(
                        callee -> assertThat(callee.received(Message.Invocation.class)).hasSize(3));
    }

    @Test
    void prefersLocalCalleesWhenConfiguredAndPolicyAllows() {
        nodes.get(0).preferLocalCallees();
        TestClient local = nodes.client(0);
        TestClient remote = nodes.client(1);
        List.of(local, remote).forEach(callee -> callee.register(PROCEDURE, ROUNDROBIN));
        List.of(remote, local)
                .forEach(callee -> callee.register("com.first", Dict.of("invoke", "first")));
        TestClient caller = nodes.client(0);

        for (int i = 0; i < 4; i++) {
            caller.call(PROCEDURE);
        }
        caller.call("com.first");

        assertThat(local.received(Message.Invocation.class)).hasSize(4);
        assertThat(remote.received(Message.Invocation.class)).hasSize(1);
    }

    @Test
    void drainingNodeRejectsForwardedCalls() {
        TestClient leaving = nodes.client(1);
        TestClient staying = nodes.client(2);
        List.of(leaving, staying).forEach(callee -> callee.register(PROCEDURE, ROUNDROBIN));
        leaving.register("com.example.only");
        TestClient caller = nodes.client(0);

        nodes.get(1).drain();
        for (int i = 0; i < 4; i++) {
            caller.call(PROCEDURE);
            nodes.settle();
        }
        caller.call("com.example.only");

        assertThat(staying.received(Message.Invocation.class)).hasSize(4);
        assertThat(leaving.received(Message.Invocation.class)).isEmpty();
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void routesKeyToSameCalleeFromEveryNode() {
        Dict policy = Dict.of("invoke", "jump_consistent_hash");
        var callees = List.of(nodes.client(0), nodes.client(1), nodes.client(1), nodes.client(2));
        callees.forEach(callee -> callee.register(PROCEDURE, policy));

        var calleeByKey = new HashMap<String, TestClient>();
        for (int node = 0; node < 3; node++) {
            TestClient caller = nodes.client(node);
            for (String key : List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j")) {
                caller.call(PROCEDURE, Dict.of("rkey", key), Payload.EMPTY);
                TestClient invoked =
                        callees.stream()
                                .filter(callee -> !callee.received().isEmpty())
                                .findFirst()
                                .orElseThrow();
                assertThat(calleeByKey.computeIfAbsent(key, k -> invoked)).isSameAs(invoked);
            }
        }
        assertThat(calleeByKey.values()).containsAll(callees.subList(0, 1)).hasSizeGreaterThan(1);
    }

    @Test
    void failsPendingCallsWhenPeerDisconnects() {
        TestClient callee = nodes.client(1);
        callee.register(PROCEDURE);
        TestClient caller = nodes.client(0);
        caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        nodes.disconnectAll();

        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        assertThat(callee.next(Message.Interrupt.class).request()).isEqualTo(invocation);
        caller.call(PROCEDURE);
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        callee.yield(invocation);
        assertThat(callee.received()).isEmpty();
    }

    @Test
    void allowsRegisteringProcedureOfDisconnectedPeer() {
        TestClient callee = nodes.client(1);
        callee.register(PROCEDURE);
        nodes.get(1).channels().forEach(InMemoryChannel::disconnect);
        nodes.get(0).channels().forEach(InMemoryChannel::disconnect);

        nodes.client(0).register(PROCEDURE);
    }

    @Test
    void resyncsRoutesAfterReconnect() {
        nodes.disconnectAll();
        TestClient callee = nodes.client(0);
        callee.register(PROCEDURE);
        TestClient subscriber = nodes.client(1);
        subscriber.subscribe(TOPIC);

        nodes.connectAll();

        TestClient other = nodes.client(2);
        other.publish(TOPIC, "heard");
        other.call(PROCEDURE, "heard");
        subscriber.next(Message.Event.class);
        callee.yield(callee.next(Message.Invocation.class).request());
        other.next(Message.Result.class);
    }

    @Test
    void keepsOldestRegistrationAfterPartitionHeals() {
        nodes.disconnectAll();
        TestClient first = revocable(0);
        long registration = first.register(PROCEDURE);
        TestClient second = revocable(1);
        second.register(PROCEDURE);
        TestClient third = revocable(2);
        third.register(PROCEDURE, ROUNDROBIN);

        nodes.connectAll();

        for (TestClient loser : List.of(second, third)) {
            assertThat(loser.next(Message.Unregistered.class).details().get("registration"))
                    .isEqualTo(registration);
        }
        assertThat(first.received()).isEmpty();
        TestClient caller = nodes.client(2);
        caller.call(PROCEDURE);
        first.next(Message.Invocation.class);
    }

    @Test
    void closesSupersededCalleeThatDoesNotSupportRevocation() {
        nodes.disconnectAll();
        TestClient first = nodes.client(0);
        first.register(PROCEDURE);
        TestClient second = nodes.client(1);
        second.register(PROCEDURE);

        nodes.connectAll();

        second.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        assertThat(first.received()).isEmpty();
    }

    @Test
    void keepsSessionOfCalleeReplacedByForceOnAnotherNode() {
        TestClient original = nodes.client(0);
        original.register(PROCEDURE);
        TestClient replacement = nodes.client(1);

        replacement.register(PROCEDURE, Dict.of("force_reregister", true));

        original.call(PROCEDURE);
        replacement.next(Message.Invocation.class);
        assertThat(original.received()).isEmpty();
    }

    private TestClient revocable(int node) {
        TestClient client = nodes.get(node).connect();
        client.join(RouterKit.REALM, REVOCABLE);
        return client;
    }

    @Test
    void doesNotRouteBetweenGenerationsOfRealm() {
        nodes.disconnectAll();
        nodes.client(0).publish(TOPIC, Dict.of("retain", true), Payload.of("old tenant"));
        nodes.get(1).realms("[]");
        nodes.get(1).realms(RouterKit.OPEN_REALM);
        nodes.connectAll();
        TestClient subscriber = nodes.client(1);

        subscriber.subscribe(TOPIC, Dict.of("get_retained", true));
        nodes.client(0).publish(TOPIC, "old session");

        assertThat(subscriber.received(Message.Event.class)).isEmpty();
    }

    @Test
    void limitsTheUnansweredQueriesOfARealm() {
        long remoteSession = nodes.client(1).session();
        var callers = new ArrayList<TestClient>();
        for (int i = 0; i < 2 * PendingNodeQueries.MAX_IN_FLIGHT_PER_REALM; i++) {
            callers.add(nodes.client(0));
        }
        List<InMemoryChannel> channels = nodes.get(0).channels();
        channels.forEach(channel -> channel.other().freeze());
        List<byte[]> frames = nodes.recordFrames();

        callers.forEach(caller -> caller.call("wamp.session.get", remoteSession));
        nodes.settle();

        int peers = 2;
        assertThat(frames)
                .filteredOn(frame -> frame[0] == FrameType.QUERY)
                .hasSize(peers * PendingNodeQueries.MAX_IN_FLIGHT_PER_REALM);
        channels.forEach(channel -> channel.other().unfreeze());
        nodes.settle();
        callers.forEach(caller -> caller.next(Message.Result.class));
    }

    @Test
    void syncsRoutesForRealmCreatedLater() {
        nodes.get(0).realms("[]");
        nodes.get(1).realms("[]");
        nodes.get(0).realms(RouterKit.OPEN_REALM);
        nodes.client(0).register(PROCEDURE);

        nodes.get(1).realms(RouterKit.OPEN_REALM);

        assertThat(registerExpectingError(nodes.client(1), PROCEDURE, Dict.EMPTY).error())
                .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
    }

    @Test
    void dropsEventsAndRejectsCallsForSlowPeer() {
        TestClient remote = nodes.client(1);
        remote.subscribe(TOPIC);
        remote.register(PROCEDURE);
        nodes.get(0).channelBytes(20_000);
        nodes.get(0).burstBytes(0);
        nodes.get(0).channels().forEach(channel -> channel.other().freeze());
        TestClient publisher = nodes.client(0);

        for (int i = 0; i < 100; i++) {
            publisher.publish(TOPIC, "x".repeat(1000));
        }
        nodes.settle();
        assertThat(publisher.connection().isReading()).isFalse();
        nodes.get(0).advance(Duration.ofMillis(251));

        assertThat(publisher.connection().isReading()).isTrue();
        assertThat(nodes.get(0).counters().nodeEventsDropped.sum()).isBetween(75L, 85L);
        publisher.call(PROCEDURE, "x".repeat(1000));
        assertThat(publisher.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);

        nodes.get(0).channels().forEach(channel -> channel.other().unfreeze());
        assertThat(remote.received()).hasSizeBetween(15, 25);
        publisher.call(PROCEDURE);
        remote.next(Message.Invocation.class);
    }

    @Test
    void publishesRegistrationMetaEventsOnceClusterWide() {
        var watchers = List.of(nodes.client(0), nodes.client(1), nodes.client(2));
        Map<String, String> names = Map.of("on_create", "created", "on_delete", "deleted");
        for (TestClient watcher : watchers) {
            names.keySet().forEach(name -> watcher.subscribe("wamp.registration." + name));
        }

        TestClient first = nodes.client(0);
        TestClient other = nodes.client(1);
        first.register(PROCEDURE, ROUNDROBIN);
        other.register(PROCEDURE, ROUNDROBIN);
        first.disconnect();
        other.disconnect();

        for (TestClient watcher : watchers) {
            assertThat(watcher.received(Message.Event.class)).hasSize(2);
        }
        assertThat(nodes.get(2).realm().dealer().registrations().find(Uri.of(PROCEDURE))).isNull();
    }

    @Test
    void clearsAndRestoresRetainedEventsOnAllNodes() {
        Dict retain = Dict.of("retain", true);
        nodes.client(0).publish("com.cleared", retain, Payload.of("stale"));
        nodes.client(0).publish("com.regular", retain, Payload.of("regular"));
        nodes.client(0).publish("com.cleared", retain.with("_retained_clear", true), Payload.EMPTY);
        TestClient live = nodes.client(1);
        live.subscribe("com.", Dict.of("match", "prefix"));
        nodes.settle();

        try (var bridge = nodes.get(0).local(Identity.TRUSTED)) {
            Dict restore = retain.with("_retained_restore", true);
            bridge.publish(Uri.of("com.regular"), restore, Payload.of("echo"));
            bridge.publish(Uri.of("com.absent"), restore, Payload.of("first"));
            bridge.publish(Uri.of("com.absent"), restore, Payload.of("restored"));
            nodes.settle();
        }

        assertThat(live.received(Message.Event.class)).isEmpty();
        for (int node = 0; node < 3; node++) {
            TestClient subscriber = nodes.client(node);
            subscriber.subscribe("com.", Dict.of("match", "prefix").with("get_retained", true));
            assertThat(subscriber.received(Message.Event.class))
                    .extracting(event -> event.payload().args().getFirst())
                    .containsExactlyInAnyOrder("regular", "restored");
        }
    }

    @Test
    void syncsRetainedEventsOnConnect() {
        nodes.disconnectAll();
        Dict retain = Dict.of("retain", true);
        nodes.client(0).publish(TOPIC, retain, Payload.of("earlier"));
        nodes.client(0).publish("com.other", retain.with("_retained_ttl", 60L), Payload.of("kept"));
        nodes.settle();
        nodes.client(1).publish(TOPIC, retain, Payload.of("later"));

        nodes.connectAll();

        for (int node = 0; node < 3; node++) {
            TestClient subscriber = nodes.client(node);
            Map.of(TOPIC, "later", "com.other", "kept")
                    .forEach(
                            (topic, text) -> {
                                subscriber.subscribe(topic, Dict.of("get_retained", true));
                                assertThat(subscriber.next(Message.Event.class).payload().args())
                                        .containsExactly(text);
                            });
        }
    }

    /** Each number takes four bytes in JSON but nine between nodes. */
    @Test
    void forwardsMaximumSizeOptionsToPeers() {
        Dict large = Dict.of("_x", Collections.nCopies(7900, 1.5));
        TestClient subscriber = nodes.client(1);
        subscriber.subscribe(TOPIC);
        subscriber.register("com.example.", Dict.of("match", "prefix"));
        TestClient client = nodes.get(0).join(0, RouterKit.JSON);

        client.publish(TOPIC, large.with("retain", true), Payload.EMPTY);
        assertThat(subscriber.next(Message.Event.class).details()).isEqualTo(large);
        client.call(PROCEDURE, large, Payload.EMPTY);
        Message.Invocation invocation = subscriber.next(Message.Invocation.class);
        assertThat(invocation.details().get("_x")).isEqualTo(large.get("_x"));
        subscriber.yield(invocation.request());
        client.next(Message.Result.class);

        nodes.disconnectAll();
        nodes.connectAll();
        TestClient later = nodes.client(2);
        later.subscribe(TOPIC, Dict.of("get_retained", true));
        assertThat(later.next(Message.Event.class).details().get("_x")).isEqualTo(large.get("_x"));
    }

    @Test
    void marksErrorIfCalleeOfOtherNodeHasJustLeft() {
        TestClient callee = nodes.client(1);
        long registration = callee.register(PROCEDURE);
        TestClient caller = nodes.client(0);
        nodes.get(0).channels().forEach(channel -> channel.other().freeze());
        caller.call(PROCEDURE);
        callee.send(new Message.Unregister(callee.nextRequest(), registration));
        callee.next(Message.Unregistered.class);
        nodes.get(0).channels().forEach(channel -> channel.other().unfreeze());

        Message.Error error = caller.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        assertThat(error.details()).isEqualTo(Dict.of("x_no_callee", true));
        assertThat(error.payload().args()).containsExactly("the callee has left");
    }

    @Test
    void completesInFlightCallWhenPolicyBecomesKeyed() {
        TestClient callee = nodes.client(1);
        long registration = callee.register(PROCEDURE, ROUNDROBIN);
        TestClient caller = nodes.client(0);
        InMemoryChannel controlChannel = nodes.get(0).channels().get(0);
        controlChannel.freeze();
        callee.send(new Message.Unregister(callee.nextRequest(), registration));
        callee.next(Message.Unregistered.class);
        callee.register(PROCEDURE, Dict.of("invoke", "jump_consistent_hash"));

        caller.call(PROCEDURE);

        callee.yield(callee.next(Message.Invocation.class).request(), "here");
        caller.next(Message.Result.class);
        controlChannel.unfreeze();
    }

    @Test
    void failsInFlightPassthruResultWhenFeatureIsDisabled() {
        Dict roles = TestClient.roles(Set.of(PASSTHRU), Set.of(PASSTHRU));
        TestClient callee = nodes.get(1).connect();
        callee.join(RouterKit.REALM, roles);
        callee.register(PROCEDURE);
        TestClient caller = nodes.get(0).connect();
        caller.join(RouterKit.REALM, roles);
        caller.call(PROCEDURE);
        long invocation = callee.next(Message.Invocation.class).request();

        nodes.get(0)
                .realms(
                        RouterKit.OPEN_REALM.replace(
                                "\"authmethods\"",
                                "\"disabled_features\": [\"" + PASSTHRU + "\"], \"authmethods\""));
        callee.send(
                new Message.Yield(invocation, Dict.of("ppt_scheme", "x_mine"), Payload.of("?")));

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.FEATURE_NOT_SUPPORTED);
    }

    @Test
    @Tag("slow")
    void splitsLargeSnapshotIntoFramesWithinSizeLimit() {
        nodes.disconnectAll();
        String key = "\u20ac".repeat(250);
        for (int i = 0; i < 50; i++) {
            TestClient client = nodes.client(0);
            for (int topic = 0; topic < 500; topic++) {
                client.send(
                        new Message.Subscribe(
                                client.nextRequest(),
                                Dict.of("nkey", key + i),
                                Uri.of(TOPIC + topic)));
            }
            assertThat(client.received(Message.Subscribed.class)).hasSize(500);
        }

        nodes.connectAll();

        assertThat(nodes.get(1).realm().advertisingRealms()[0].routes().size()).isEqualTo(500);
    }

    /** A client can stay connected for months while peers reconnect. */
    @Test
    void callerDoesNotLeakChannelsOfDisconnectedPeers() {
        nodes.client(1).register(PROCEDURE);
        TestClient caller = nodes.client(0);
        caller.call(PROCEDURE);
        nodes.settle();
        List<WeakReference<InMemoryChannel>> channels =
                nodes.get(0).channels().stream().map(WeakReference::new).toList();

        nodes.disconnectAll();

        assertFreed(channels);
        assertThat(caller.connection().isClosed()).isFalse();
    }

    @Test
    void peersDoNotLeakRemovedRealm() {
        String both = RouterKit.OPEN_REALM.strip();
        both = both.substring(0, both.length() - 1) + ", {\"uri\": \"realm2\"}]";
        nodes.get(0).realms(both);
        nodes.get(1).realms(both);
        WeakReference<Realm> realm = realmWithPeerViews(REALM2);

        nodes.get(0).realms(RouterKit.OPEN_REALM);

        assertFreed(List.of(realm));
    }

    private WeakReference<Realm> realmWithPeerViews(Uri name) {
        Realm realm = nodes.get(0).realms().find(name).orElseThrow();
        assertThat(realm.remoteRealms()).hasSize(2);
        return new WeakReference<>(realm);
    }

    private static void assertFreed(List<? extends WeakReference<?>> references) {
        Timeouts.await()
                .untilAsserted(
                        () -> {
                            System.gc();
                            assertThat(references).allMatch(reference -> reference.get() == null);
                        });
    }
}
