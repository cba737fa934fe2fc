package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Tests advanced RPC features with callees on three nodes. */
class ThreeNodeDealerTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final Dict ROUNDROBIN = Dict.of("invoke", "roundrobin");
    private static final Dict FORCED = Dict.of("force_reregister", true);
    private static final Dict ROLES =
            TestClient.roles(Set.of(), Set.of("registration_revocation", "call_reroute"));

    private final InMemoryCluster nodes = new InMemoryCluster(3);
    private final List<TestClient> callees = new ArrayList<>();

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    /** Joins a callee that supports revocation and rerouting. */
    private TestClient callee(int node) {
        TestClient callee = nodes.get(node).connect();
        callee.join(RouterKit.REALM, ROLES);
        callees.add(callee);
        return callee;
    }

    private void register(Dict options, int... nodeIndexes) {
        IntStream.of(nodeIndexes).forEach(node -> callee(node).register(PROCEDURE, options));
    }

    /** Returns the index of the callee that received an invocation. */
    private int invokedCallee() {
        nodes.settle();
        return IntStream.range(0, callees.size())
                .filter(i -> !callees.get(i).received(Message.Invocation.class).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private int call(int node, Dict options) {
        nodes.client(node).call(PROCEDURE, options, Payload.EMPTY);
        return invokedCallee();
    }

    @Test
    void triesEachCalleeOnceWhenAllDecline() {
        register(ROUNDROBIN, 0, 1, 1, 2);
        TestClient caller = nodes.client(0);
        caller.call(PROCEDURE);

        var invoked = new HashSet<Integer>();
        for (int i = 0; i < 4; i++) {
            int callee = invokedCallee();
            invoked.add(callee);
            callees.get(callee).fail(1, "wamp.error.unavailable");
        }

        assertThat(invoked).hasSize(4);
        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.NO_AVAILABLE_CALLEE);
    }

    @Test
    void routesKeyToSameCalleeFromEveryNode() {
        register(ROUNDROBIN, 0, 1, 1, 2);

        for (int key = 0; key < 10; key++) {
            Dict options = Dict.of(Map.of("runmode", "partition", "rkey", "key-" + key));
            int callee = call(0, options);
            assertThat(call(1, options)).isEqualTo(callee);
            assertThat(call(2, options)).isEqualTo(callee);
        }
    }

    @Test
    void forcedRegistrationRevokesCalleesOnAllNodes() {
        register(ROUNDROBIN, 1, 2, 2);

        callee(0).register(PROCEDURE, FORCED);

        for (TestClient replaced : callees.subList(0, 3)) {
            replaced.next(Message.Unregistered.class);
        }
        for (int node = 0; node < 3; node++) {
            assertThat(call(node, Dict.EMPTY)).isEqualTo(3);
        }
    }

    @Test
    void concurrentForcedRegistrationsHaveOneWinner() {
        register(Dict.EMPTY, 2);
        for (int node : new int[] {0, 1}) {
            TestClient contender = callee(node);
            contender.send(
                    new Message.Register(contender.nextRequest(), FORCED, Uri.of(PROCEDURE)));
        }
        nodes.settle();

        List<List<Message>> received = callees.stream().map(TestClient::received).toList();

        assertThat(received.get(0)).hasOnlyElementsOfType(Message.Unregistered.class).hasSize(1);
        assertThat(received.subList(1, 3)).extracting(List::size).containsExactlyInAnyOrder(1, 2);
        int winner = received.get(1).size() == 1 ? 1 : 2;
        for (int node = 0; node < 3; node++) {
            assertThat(call(node, Dict.EMPTY)).isEqualTo(winner);
        }
    }

    @Test
    void triesRemoteCalleesBeforeQueueing() {
        register(ROUNDROBIN.with("concurrency", 1L), 0, 1, 2);
        TestClient caller = nodes.client(0);

        for (int i = 0; i < 4; i++) {
            caller.call(PROCEDURE, i);
        }
        nodes.settle();
        assertThat(callees)
                .allSatisfy(
                        callee -> assertThat(callee.received(Message.Invocation.class)).hasSize(1));
        callees.forEach(callee -> callee.yield(1));

        callees.get(invokedCallee()).yield(2);
        assertThat(caller.received(Message.Result.class)).hasSize(4);
    }
}
