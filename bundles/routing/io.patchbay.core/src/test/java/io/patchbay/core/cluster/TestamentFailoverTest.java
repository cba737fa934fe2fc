package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Tests the testaments of sessions whose node fails. */
class TestamentFailoverTest {
    private static final String TOPIC = "com.example.last.words";
    private static final String CACHED_TOPIC = "com.example.cached";
    private static final Duration PAST_GRACE_PERIOD = Duration.ofSeconds(11);

    private final InMemoryCluster nodes = new InMemoryCluster(3);
    private final List<TestClient> subscribers = List.of(nodes.client(1), nodes.client(2));

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private TestClient joinWithTestaments() {
        subscribers.forEach(subscriber -> subscriber.subscribe(TOPIC));
        TestClient client = nodes.client(0);
        for (String scope : List.of("destroyed", "detached")) {
            client.call(
                    "wamp.session.add_testament",
                    Payload.of(List.of(TOPIC, List.of(scope)), Map.of("scope", scope)));
            client.next(Message.Result.class);
        }
        return client;
    }

    private void assertAllReceived(Object... expected) {
        assertThat(subscribers)
                .allSatisfy(
                        subscriber ->
                                assertThat(subscriber.received(Message.Event.class))
                                        .extracting(event -> event.payload().args().getFirst())
                                        .containsExactly(expected));
    }

    @Test
    void backupPublishesOnceAfterNodeFailure() {
        joinWithTestaments();

        nodes.isolate(0);
        assertAllReceived();
        nodes.get(1).advance(PAST_GRACE_PERIOD);

        assertAllReceived("detached", "destroyed");
    }

    @Test
    void chargesIdentityOfReplicaAndRemovesItFromFullRealm() {
        Dict authextra = Dict.of("meta", "x".repeat(100_000));
        nodes.get(0)
                .addAuthMethod(
                        "ticket",
                        ScriptedAuth.acceptingAs(
                                new Identity("ann", "user", "test", "test", authextra)));
        TestClient client = nodes.get(0).connect();
        client.join(RouterKit.REALM, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        nodes.settle();
        List<MemoryBudget> backups =
                Stream.of(1, 2)
                        .<MemoryBudget>map(i -> nodes.get(i).realm().policy().memory())
                        .toList();
        LongSupplier used = () -> backups.stream().mapToLong(MemoryBudget::used).sum();
        long before = used.getAsLong();

        client.call("wamp.session.add_testament", TOPIC);
        client.next(Message.Result.class);
        assertThat(used.getAsLong()).isGreaterThan(before + 100_000);

        List<MemoryAccount> fillers =
                backups.stream().map(it -> it.openUnsheddable("the test")).toList();
        fillers.forEach(account -> account.reserve(backups.getFirst().limit()));
        client.disconnect();
        nodes.settle();
        fillers.forEach(MemoryAccount::close);

        assertThat(used.getAsLong()).isLessThan(before + 100_000);
    }

    @Test
    void neverPublishesFlushedTestamentWhoseBackupWasFull() {
        subscribers.forEach(subscriber -> subscriber.subscribe(TOPIC));
        TestClient client = nodes.client(0);
        client.call("wamp.session.add_testament", TOPIC, List.of("flushed"));
        client.next(Message.Result.class);
        var large = List.<Object>of("com.example.other", List.of("x".repeat(20_000)));
        client.call("wamp.session.add_testament", Payload.of(large, Map.of("scope", "detached")));
        client.next(Message.Result.class);

        List<MemoryAccount> fillers = List.of(nodes.fillRealm(1), nodes.fillRealm(2));
        client.call("wamp.session.flush_testaments");
        client.next(Message.Result.class);
        fillers.forEach(MemoryAccount::close);
        nodes.isolate(0);
        nodes.get(1).advance(PAST_GRACE_PERIOD);

        assertAllReceived();
    }

    @Test
    void publishesManyTestamentsInBatches() {
        int sessions = 3 * IncrementalTaskQueue.BATCH_SIZE;
        joinWithOneTestamentEach(sessions);

        assertPublishedOnceAfterNodeIsGone(sessions);
    }

    @Test
    void withdrawsReplicasOfManySessions() {
        int sessions = 3 * PendingNodeQueries.MAX_IN_FLIGHT_PER_REALM;
        List<TestClient> clients = joinWithOneTestamentEach(sessions);
        LongAdder unsettled = nodes.get(0).counters().sessionsWithTestaments;
        nodes.get(0).channels().forEach(InMemoryChannel::freeze);

        nodes.get(0).drain();
        clients.forEach(TestClient::disconnect);
        nodes.settle();
        assertThat(unsettled.sum()).isEqualTo(sessions);
        nodes.get(0).channels().forEach(InMemoryChannel::unfreeze);
        nodes.settle();

        assertThat(unsettled.sum()).isZero();
        assertPublishedOnceAfterNodeIsGone(sessions);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupPublishesWhatAStoppingNodeHasNotStored(boolean hasWriteFailed) {
        var stored = new CompletableFuture<Void>();
        TestClient client = joinWithOneTestamentEach(1).getFirst();
        Identity owner = new Identity("bridge", "bridge", "test", "test", Dict.EMPTY);
        nodes.get(0)
                .realm()
                .broker()
                .taps()
                .add(owner, MatchPolicy.EXACT, Uri.of(TOPIC), (id, details, payload) -> stored);

        nodes.get(0).drain();
        client.disconnect();
        assertThat(subscribers.getFirst().received(Message.Event.class)).hasSize(1);
        if (hasWriteFailed) {
            stored.completeExceptionally(new IllegalStateException("expected by the test"));
        }
        nodes.settle();

        assertPublishedOnceAfterNodeIsGone(1);
        stored.complete(null);
        nodes.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupPublishesWhatAStoppingNodeCannotAuthorize(boolean isBackupFull) {
        String realm =
                """
                [{"uri": "realm1", "authmethods": ["anonymous", "ticket"],
                  "dynamic_authorizer": "com.example.authorize",
                  "groups": [{"name": "staff"}],
                  "sources": [
                    {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "0.0.0.0/0"},
                    {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
                  "grants": [{"roles": ["anonymous", "staff"], "uri": "", "match": "prefix",
                    "permissions": ["wamp.register", "wamp.call", "wamp.publish",
                      "wamp.subscribe"]}]}]
                """;
        TestClient authorizer = nodes.client(1);
        authorizer.register("com.example.authorize");
        subscribers.forEach(subscriber -> subscriber.subscribe(TOPIC));
        List.of(0, 1, 2).forEach(node -> nodes.get(node).realms(realm));
        allowAll(authorizer);
        TestClient client = nodes.get(0).joinAs(0, "kim", "staff");
        for (String topic : List.of(CACHED_TOPIC, TOPIC)) {
            client.call("wamp.session.add_testament", topic, List.of(topic));
            allowAll(authorizer);
            client.next(Message.Result.class);
        }
        for (TestClient subscriber : subscribers) {
            long request = subscriber.nextRequest();
            subscriber.send(new Message.Subscribe(request, Dict.EMPTY, Uri.of(CACHED_TOPIC)));
            allowAll(authorizer);
            subscriber.next(Message.Subscribed.class);
        }

        var fillers = new ArrayList<MemoryAccount>();
        for (int node : isBackupFull ? List.of(1, 2) : List.<Integer>of()) {
            MemoryBudget budget = nodes.get(node).realm().policy().memory();
            // An account may only take a share of the room that the others leave.
            for (long room = Long.MAX_VALUE; room > 100; ) {
                fillers.add(budget.openUnsheddable("the test"));
                room = fillers.getLast().threshold(MemoryBudget.Use.STATE);
                fillers.getLast().reserve(room);
            }
        }

        nodes.get(0).drain();
        client.disconnect();
        assertAllReceived(CACHED_TOPIC);
        allowAll(authorizer);
        assertAllReceived(TOPIC);
        fillers.forEach(MemoryAccount::close);

        nodes.isolate(0);
        nodes.get(1).advance(PAST_GRACE_PERIOD);
        allowAll(authorizer);
        subscribers.forEach(it -> assertThat(it.received(Message.Event.class)).isEmpty());
    }

    /** Answers the requests to an authorizer until there are no more. */
    private static void allowAll(TestClient authorizer) {
        List<Message.Invocation> requests;
        do {
            requests = authorizer.received(Message.Invocation.class);
            for (Message.Invocation request : requests) {
                boolean isCached = request.payload().args().get(1).equals(CACHED_TOPIC);
                authorizer.yield(request.request(), Map.of("allow", true, "cache", isCached));
            }
        } while (!requests.isEmpty());
    }

    private List<TestClient> joinWithOneTestamentEach(int sessions) {
        subscribers.getFirst().subscribe(TOPIC);
        var clients = new ArrayList<TestClient>();
        for (int i = 0; i < sessions; i++) {
            TestClient client = nodes.client(0);
            client.call("wamp.session.add_testament", TOPIC, List.of(i));
            client.next(Message.Result.class);
            clients.add(client);
        }
        return clients;
    }

    private void assertPublishedOnceAfterNodeIsGone(int sessions) {
        nodes.isolate(0);
        nodes.get(1).advance(PAST_GRACE_PERIOD);

        assertThat(subscribers.getFirst().received(Message.Event.class))
                .extracting(event -> event.payload().args())
                .doesNotHaveDuplicates()
                .hasSize(sessions);
    }

    @Test
    void publishesOnceAfterTemporaryPartition() {
        TestClient client = joinWithTestaments();

        nodes.disconnectAll();
        nodes.connectAll();
        nodes.get(1).advance(PAST_GRACE_PERIOD);
        assertAllReceived();
        client.disconnect();
        nodes.isolate(0);
        nodes.get(1).advance(PAST_GRACE_PERIOD);

        assertAllReceived("detached", "destroyed");
    }

    @Test
    void replicatesToNewBackupWhenBackupFails() {
        joinWithTestaments();

        nodes.isolate(1);
        nodes.get(2).advance(PAST_GRACE_PERIOD);
        nodes.isolate(0);
        nodes.get(2).advance(PAST_GRACE_PERIOD);

        assertThat(subscribers.get(1).received(Message.Event.class)).hasSize(2);
    }
}
