package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

class RouteAntiEntropyTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final Uri STALE_TOPIC = Uri.of("com.example.ghost");
    private static final RouteEntry STALE_ROUTE =
            RouteEntry.ofSubscription(MatchPolicy.EXACT, STALE_TOPIC, true, List.of());

    private final InMemoryCluster nodes = new InMemoryCluster(2);
    private final Realm realm = nodes.get(1).realm();

    /** The second node's view of the first. */
    private final PeerRealm remoteRealm = (PeerRealm) realm.remoteRealms()[0];

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private void runRounds(int rounds) {
        nodes.get(0).advance(Duration.ofSeconds(30L * rounds));
    }

    private long resyncCount(int node) {
        return nodes.get(node).counters().routeResyncs.sum();
    }

    @Test
    void repairsMissingAndStaleRoutes() {
        TestClient callee = nodes.client(0);
        callee.register(PROCEDURE);
        var registry = nodes.get(0).realm().dealer().registry();
        remoteRealm.apply(
                Objects.requireNonNull(registry.bestMatch(Uri.of(PROCEDURE)))
                        .localRoute()
                        .withdrawn());
        remoteRealm.apply(STALE_ROUTE);
        TestClient caller = nodes.client(1);
        caller.call(PROCEDURE);
        assertThat(caller.next(Message.Error.class).error().toString())
                .isEqualTo("wamp.error.no_such_procedure");

        runRounds(2);

        caller.call(PROCEDURE);
        callee.next(Message.Invocation.class);
        assertThat(realm.broker().interestedPeers(STALE_TOPIC)).isEmpty();
        runRounds(10);
        assertThat(resyncCount(1)).isOne();
        assertThat(resyncCount(0)).isZero();
    }

    @Test
    void resyncsOnceForPersistentMismatch() {
        nodes.get(0).realm().routeDigest().add(STALE_ROUTE, 1);

        runRounds(10);

        assertThat(resyncCount(1)).isOne();
    }

    @Test
    void doesNotResyncWhenDigestsMatch() {
        for (int node = 0; node < 2; node++) {
            for (String policy : new String[] {"exact", "prefix", "wildcard"}) {
                Dict options = Dict.of("match", policy).with("invoke", "roundrobin");
                TestClient leaving = nodes.client(node);
                TestClient staying = nodes.client(node);
                for (TestClient client : new TestClient[] {leaving, staying}) {
                    client.register("com.example", options);
                    client.subscribe("com.example", Dict.of("match", policy));
                }
                leaving.disconnect();
            }
        }

        runRounds(3);

        assertThat(resyncCount(0) + resyncCount(1)).isZero();
        assertThat(remoteRealm.routes().digest().snapshot())
                .isEqualTo(nodes.get(0).realm().routeDigest().snapshot());
        assertThat(remoteRealm.routes().digest().snapshot().count()).isEqualTo(6);
    }
}
