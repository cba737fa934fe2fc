package io.patchbay.core.cluster;

import static io.patchbay.support.concurrent.IncrementalTaskQueue.BATCH_SIZE;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests what the first node knows about the routes of the others, and what that costs it. */
@Tag("slow")
class RemoteRoutesTest {
    private static final String URI = "com.example.device";

    private final InMemoryCluster nodes = new InMemoryCluster(3);
    private final RouterKit node = nodes.get(0);
    private final NodeMemory memory = node.memory();
    private final TestClient near = nodes.client(0);
    private final TestClient far = nodes.client(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private Object call(String procedure, Object... arguments) {
        near.call(procedure, Payload.of(arguments));
        return near.next(Message.Result.class).payload().args().get(0);
    }

    private MemoryAccount fillRouteBudget() {
        MemoryAccount account = memory.routeReserve().openUnsheddable("the test");
        account.reserve(memory.remoteRoutes().limit());
        return account;
    }

    @ParameterizedTest
    @ValueSource(strings = {"exact", "prefix", "wildcard"})
    void chargesFewBytesPerRouteAndNoneToTheRealm(String match) {
        MemoryBudget realm = node.realm().policy().memory();
        long before = realm.used();

        for (int i = 1000; i < 2000; i++) {
            far.subscribe(URI + i, Dict.of("match", match));
            far.register(URI + i, Dict.of("match", match));
        }
        nodes.settle();

        assertThat(realm.used()).isLessThanOrEqualTo(before);
        assertThat(memory.remoteRoutes().used()).isBetween(32_000L, 41_000L);
        far.disconnect();
        nodes.settle();
        assertThat(memory.remoteRoutes().used()).isZero();
    }

    @Test
    void forwardsEventsOnlyToInterestedNodes() {
        far.subscribe("com..device", Dict.of("match", "wildcard"));
        nodes.client(1).subscribe("com.example.other", Dict.of("match", "prefix"));
        List<byte[]> frames = nodes.recordFrames();

        near.publish(URI);
        near.publish("org.example.device");

        far.next(Message.Event.class);
        assertThat(frames).filteredOn(frame -> frame[0] == FrameType.EVENT).hasSize(1);
    }

    @Test
    void prefersBetterRemoteMatchToCachedPattern() {
        TestClient general = nodes.client(1);
        general.register("com.", Dict.of("match", "prefix"));
        near.call(URI);
        general.next(Message.Invocation.class);

        far.register("com.example.", Dict.of("match", "prefix"));
        nodes.settle();
        near.call(URI);

        far.next(Message.Invocation.class);
    }

    @Test
    void boundsTheCacheOfCalledRegistrations() {
        memory.setLimit(4 << 20);
        for (int i = 0; i < 500; i++) {
            far.register(URI + i);
        }
        nodes.settle();

        for (int i = 0; i < 1000; i++) {
            near.call(URI + i % 500);
            far.yield(far.next(Message.Invocation.class).request());
            near.next(Message.Result.class);
        }

        assertThat(node.realm().dealer().registry().size()).isBetween(16, 200);
    }

    @Test
    void closesOnlyIdleProxiesOfRemoteCallers() {
        memory.setLimit(4 << 20);
        near.register(URI);
        nodes.settle();
        far.call(URI);
        long pending = near.next(Message.Invocation.class).request();
        List<TestClient> callers = Stream.generate(() -> nodes.client(2)).limit(300).toList();

        for (int i = 0; i < 2 * callers.size(); i++) {
            TestClient caller = callers.get(i % callers.size());
            caller.call(URI);
            near.yield(near.next(Message.Invocation.class).request());
            caller.next(Message.Result.class);
        }

        assertThat(node.realm().policy().memory().used())
                .isLessThan(100L * RemoteCallerSession.PROXY_BYTES);
        near.yield(pending);
        far.next(Message.Result.class);
    }

    @Test
    void keepsCallerWhoseCallCrossesTheIdleReport() {
        near.register(URI);
        nodes.settle();
        far.call(URI);
        long invocation = near.next(Message.Invocation.class).request();
        ByteBuffer report =
                ByteBuffer.allocate(17)
                        .put((byte) FrameType.CALLER_IDLE)
                        .putLong(far.session())
                        .putLong(0);

        node.channels().forEach(channel -> channel.sendLater(report.array()));

        assertThat(near.received()).isEmpty();
        near.yield(invocation);
        far.next(Message.Result.class);
    }

    @Test
    void releasesCachedRegistrationWithItsLastCallee() {
        far.register(URI);
        near.call(URI);
        far.next(Message.Invocation.class);

        far.disconnect();
        nodes.settle();

        assertThat(memory.remoteRoutes().used()).isZero();
    }

    private void addRealms(List<String> realms) {
        String template = RouterKit.OPEN_REALM.strip().replaceAll("^\\[|]$", "");
        List<String> definitions =
                Stream.concat(Stream.of(RouterKit.REALM), realms.stream())
                        .map(realm -> template.replace(RouterKit.REALM, realm))
                        .toList();
        IntStream.range(0, 3).forEach(i -> nodes.get(i).realms(definitions.toString()));
    }

    @Test
    void acceptsRegistrationsOfSmallRealmWhileAnotherFillsTheBudget() {
        addRealms(List.of("small"));
        TestClient remote = nodes.get(2).connect();
        remote.join("small");
        TestClient local = node.connect();
        local.join("small");
        memory.setLimit(1 << 20);
        for (int i = 0; i < 5_000; i++) {
            far.register(URI + i + ".", Dict.of("match", "prefix"));
        }
        nodes.settle();
        long rejected = node.counters().routesRejected.sum();
        long used = memory.remoteRoutes().used();
        assertThat(rejected).isPositive();

        remote.register(URI);
        nodes.settle();

        assertThat(node.counters().routesRejected.sum()).isEqualTo(rejected);
        local.register("com.example.local");
        remote.disconnect();
        nodes.settle();
        assertThat(memory.remoteRoutes().used()).isEqualTo(used);
        assertThat(memory.routeReserve().used()).isZero();
    }

    @Test
    void failsCallsToUnreachableNodeInBatches() {
        far.register(URI);
        nodes.settle();
        for (int i = 0; i < 5 * BATCH_SIZE; i++) {
            near.call(URI);
        }
        nodes.settle();

        node.channels().forEach(channel -> channel.setSuspended(true));
        long failed = 0;
        for (int i = 0; failed == 0 && i < 1_000; i++) {
            node.loop(i % 3).step();
            failed =
                    Stream.generate(near.connection()::pollSent)
                            .takeWhile(Objects::nonNull)
                            .count();
        }
        assertThat(failed).isBetween(1L, (long) BATCH_SIZE);

        // The remaining batches must not cancel the calls of a caller that the peer has forgotten.
        near.connection().disconnect();
        nodes.settle();
        node.channels().forEach(channel -> channel.setSuspended(false));
        nodes.settle();
        assertThat(nodes.get(2).counters().internalErrors.sum()).isZero();
        assertThat(node.realm().dealer().registrations().find(Uri.of(URI))).isNotNull();
    }

    @Test
    void keepsRoomForSummariesBesideTheCachesOfManyRealms() {
        memory.setLimit(16 << 20);
        List<String> realms = IntStream.range(0, 20).mapToObj(i -> "tenant" + i).toList();
        addRealms(realms);
        for (String realm : realms) {
            TestClient callee = nodes.get(2).connect();
            callee.join(realm);
            var table = node.realms().find(Uri.of(realm)).orElseThrow().dealer().registrations();
            for (int i = 0; i < 400; i++) {
                callee.register(URI + i);
                assertThat(table.find(Uri.of(URI + i))).isNotNull();
            }
        }

        far.subscribe(URI);
        nodes.settle();

        assertThat(node.counters().routesRejected.sum()).isZero();
    }

    @Test
    void balancesCallsOfMoreProceduresThanAreCached() {
        memory.setLimit(4 << 20);
        List<TestClient> callees = List.of(nodes.client(1), far);
        for (TestClient callee : callees) {
            for (int i = 0; i < 300; i++) {
                callee.register(URI + i, Dict.of("invoke", "roundrobin"));
            }
        }

        for (int i = 0; i < 600; i++) {
            near.call(URI + i % 300);
        }

        for (TestClient callee : callees) {
            assertThat(callee.received(Message.Invocation.class)).hasSizeGreaterThan(100);
        }
    }

    @Test
    void forgetsShardKeysWhoseSuccessorsDoNotFit() {
        far.subscribe(URI, Dict.of("nkey", "old"));
        near.subscribe(URI, Dict.of("nkey", "near"));
        MemoryAccount others = fillRouteBudget();
        far.subscribe(URI, Dict.of("nkey", "new".repeat(20)));
        TestClient publisher = nodes.client(0);

        for (int i = 0; i < 50; i++) {
            publisher.publish(URI, Dict.of("rkey", "resource" + i), Payload.EMPTY);
            assertThat(near.received().size() + far.received().size()).isPositive();
        }
        others.close();
    }

    @ParameterizedTest
    @CsvSource({"subscription,count_subscribers", "registration,count_callees"})
    void answersMetaCallsAboutRemoteEntries(String type, String count) {
        Dict prefix = Dict.of("match", "prefix");
        boolean isSubscription = type.equals("subscription");
        long id = isSubscription ? far.subscribe("com.", prefix) : far.register("com.", prefix);
        nodes.settle();
        String api = "wamp." + type + ".";

        assertThat(call(api + "lookup", "com.", prefix.asMap())).isEqualTo(id);
        assertThat(call(api + "lookup", "com.")).isNull();
        assertThat(call(api + "match", URI)).isEqualTo(isSubscription ? List.of(id) : id);
        assertThat(((Map<?, ?>) call(api + "get", id)).get("uri")).isEqualTo("com.");
        assertThat(((Map<?, ?>) call(api + "list")).get("prefix")).isEqualTo(List.of(id));
        assertThat(call(api + count, id)).isEqualTo(1L);
    }

    @Test
    void reachesRoutesForWhichThereIsNoMemory() {
        MemoryAccount others = fillRouteBudget();
        nodes.client(1).register("com.example.other");
        long subscription = far.subscribe(URI);
        long registration = far.register("com.", Dict.of("match", "prefix"));
        nodes.settle();
        assertThat(node.counters().routesRejected.sum()).isEqualTo(3);

        near.publish(URI);
        far.next(Message.Event.class);
        near.call(URI);
        far.yield(far.next(Message.Invocation.class).request());
        near.next(Message.Result.class);
        near.call("org.example.missing");
        assertThat(near.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        assertThat(call("wamp.subscription.match", URI)).isEqualTo(List.of(subscription));
        assertThat(call("wamp.subscription.match", "org.example")).isNull();
        assertThat(call("wamp.registration.match", URI)).isEqualTo(registration);
        others.close();
    }

    private void assertUnavailable() {
        Message.Error error = near.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(error.payload().args().toString()).contains("no memory for all");
    }

    private void sendRegister(String procedure, Dict options) {
        nodes.settle();
        near.send(new Message.Register(near.nextRequest(), options, Uri.of(procedure)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exact", "prefix", "wildcard"})
    void refusesRegistrationThatMayConflictUntilThereIsMemory(String match) {
        Dict options = Dict.of("match", match);
        MemoryAccount others = fillRouteBudget();
        far.register(URI, options);

        sendRegister(URI, options);
        assertUnavailable();

        others.close();
        node.advance(Duration.ofMinutes(1));
        sendRegister(URI, options);
        assertThat(near.next(Message.Error.class).error())
                .isEqualTo(WampError.PROCEDURE_ALREADY_EXISTS);
        near.register(URI + 2, options);
    }

    @Test
    void completesRoutesWithoutRoomForCopy() {
        memory.setLimit(1 << 20);
        for (int i = 0; i < 2_500; i++) {
            far.register(URI + i);
        }
        nodes.settle();
        MemoryAccount others = fillRouteBudget();
        far.register(URI);
        nodes.settle();
        others.close();

        node.advance(Duration.ofMinutes(1));

        near.register("com.example.local");
    }

    @Test
    void completesRegistrationsAfterTheirWithdrawalWhileSubscriptionsDoNotFit() {
        memory.setLimit(1 << 20);
        TestClient passing = nodes.client(2);
        for (int i = 0; i < 10_000; i++) {
            far.subscribe(URI + i);
        }
        for (int i = 0; i < 3_000; i++) {
            passing.register(URI + i);
        }
        sendRegister("com.example.local", Dict.EMPTY);
        assertUnavailable();

        passing.disconnect();
        node.advance(Duration.ofMinutes(2));

        near.register("com.example.local");
    }

    @Test
    void prefersUnknownExactMatchToKnownPattern() {
        TestClient general = nodes.client(1);
        general.register("com.", Dict.of("match", "prefix"));
        nodes.settle();
        MemoryAccount others = fillRouteBudget();
        general.register("org.example.other");
        long exact = far.register(URI);
        far.register("org.example.another");
        nodes.settle();

        near.call(URI);
        assertThat(far.next(Message.Invocation.class).registration()).isEqualTo(exact);
        near.call("com.example.other");
        general.next(Message.Invocation.class);
        near.call("wamp.registration.match", Payload.of(URI));
        assertUnavailable();
        others.close();
    }

    @Test
    void failsCallIfUnknownPatternMayBeBetter() {
        near.register("com.", Dict.of("match", "prefix"));
        near.register("com.example.local");
        MemoryAccount others = fillRouteBudget();
        far.register("com.example.", Dict.of("match", "prefix"));
        nodes.settle();

        near.call(URI);
        assertUnavailable();
        near.call("com.example.local");
        near.next(Message.Invocation.class);
        others.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "last"})
    void keepsOrderOfUnknownCallees(String policy) {
        MemoryAccount others = fillRouteBudget();
        TestClient later = nodes.client(1);
        far.register(URI, Dict.of("invoke", policy));
        later.register(URI, Dict.of("invoke", policy));
        nodes.settle();

        near.call(URI);

        (policy.equals("first") ? far : later).next(Message.Invocation.class);
        others.close();
    }

    @Test
    void recordsOtherCalleesOfLocalRegistrationDespiteFullBudget() {
        near.register(URI, Dict.of("invoke", "last"));
        MemoryAccount others = fillRouteBudget();
        far.register(URI, Dict.of("invoke", "last"));
        for (boolean isSuspended : List.of(true, false)) {
            node.channels().forEach(channel -> channel.setSuspended(isSuspended));
            nodes.settle();
        }

        near.call(URI);

        far.next(Message.Invocation.class);
        others.close();
    }

    @Test
    void keepsRoomForPatterns() {
        memory.setLimit(1 << 20);
        for (int i = 0; i < 5_000; i++) {
            far.register(URI + i);
        }
        far.register("org.", Dict.of("match", "prefix"));
        nodes.settle();

        assertThat(node.realm().advertisingRealms())
                .extracting(peer -> peer.routes().registrations())
                .noneMatch(summary -> summary.isComplete() || summary.lacksPatterns());
    }

    @Test
    void keepsRoomForRegistrations() {
        memory.setLimit(1 << 20);
        for (TestClient subscriber : List.of(nodes.client(1), far)) {
            for (int i = 0; i < 9_000; i++) {
                subscriber.subscribe(URI + i);
            }
        }
        for (int i = 0; i < 800; i++) {
            far.register(URI + i);
        }
        nodes.settle();

        assertThat(node.realm().advertisingRealms())
                .noneMatch(peer -> peer.routes().subscriptions().isComplete())
                .allMatch(peer -> peer.routes().registrations().isComplete());
    }

    @Test
    void fetchesMissingRoutesOnceThereIsMemory() {
        MemoryAccount others = fillRouteBudget();
        far.subscribe(URI);
        node.advance(Duration.ofMinutes(3));
        assertThat(node.counters().routeResyncs.sum()).isZero();
        assertThat(node.realm().broker().interestedPeers(Uri.of("org.example"))).hasSize(1);

        others.close();
        node.advance(Duration.ofMinutes(3));

        assertThat(node.counters().routeResyncs.sum()).isOne();
        assertThat(node.realm().broker().interestedPeers(Uri.of("org.example"))).isEmpty();
        assertThat(node.realm().broker().interestedPeers(Uri.of(URI))).hasSize(1);
    }

    @Test
    void keepsSessionsOfFullNodeWhenRoutesArrive() {
        nodes.disconnectAll();
        memory.setLimit(1 << 20);
        for (int i = 0; i < 10_000; i++) {
            far.subscribe(URI + i);
        }
        int subscriptions = 0;
        do {
            near.send(
                    new Message.Subscribe(
                            near.nextRequest(), Dict.EMPTY, Uri.of("local" + subscriptions++)));
        } while (near.received().getFirst() instanceof Message.Subscribed);

        nodes.connectAll();

        assertThat(node.counters().routesRejected.sum()).isPositive();
        far.publish("local0");
        near.next(Message.Event.class);
        near.publish(URI + 9_999);
        far.next(Message.Event.class);
    }
}
