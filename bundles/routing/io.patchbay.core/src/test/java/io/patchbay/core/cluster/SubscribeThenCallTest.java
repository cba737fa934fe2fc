package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.LocalSession;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls from the first node while its routes to the third node are delayed. */
class SubscribeThenCallTest {
    private static final String TOPIC = "com.example.progress";
    private static final String OTHER_TOPIC = "com.example.news";
    private static final String PROCEDURE = "com.example.start";

    private final InMemoryCluster nodes = new InMemoryCluster(3);
    private final TestClient client = nodes.client(0);
    private final TestClient watcher = nodes.client(0);

    /** The first node's end of its control channel to the third. */
    private final InMemoryChannel routes = nodes.get(0).channels().get(3);

    @BeforeEach
    void delayRoutes() {
        watcher.subscribe(EventGaps.TOPIC.toString());
        routes.other().freeze();
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private TestClient callee(int node) {
        TestClient callee = nodes.client(node);
        callee.register(PROCEDURE);
        return callee;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void callWaitsUntilEveryNodeHasTheSubscription(int calleeNode) {
        TestClient callee = callee(calleeNode);
        client.subscribe(TOPIC);
        client.call(PROCEDURE, "first");
        client.call(PROCEDURE, "second");
        assertThat(callee.received()).isEmpty();

        routes.other().unfreeze();

        assertThat(callee.received(Message.Invocation.class))
                .extracting(invocation -> invocation.payload().args().getFirst())
                .containsExactly("first", "second");
        nodes.client(2).publish(TOPIC, "started");
        client.next(Message.Event.class);
        assertThat(watcher.received()).isEmpty();
    }

    @Test
    void waitsForRouteThatAnotherSessionHasAdded() {
        TestClient callee = callee(1);
        nodes.client(0).subscribe(TOPIC);
        client.subscribe(TOPIC);

        client.call(PROCEDURE);

        assertThat(callee.received()).isEmpty();
    }

    @Test
    void waitsForRegistration() {
        TestClient callee = callee(1);
        client.register("com.example.callback");

        client.call(PROCEDURE);

        assertThat(callee.received()).isEmpty();
    }

    @Test
    void queuesMoreMessagesThanTheLimitOfPendingCalls() {
        SessionLimits limits = nodes.get(0).limits();
        nodes.get(0)
                .limits(
                        new SessionLimits(
                                limits.helloTimeout(),
                                limits.goodbyeTimeout(),
                                limits.outboundBytes(),
                                limits.slowConsumerTimeout(),
                                1,
                                limits.callTimeout(),
                                limits.maxCallTimeout(),
                                limits.maxSubscriptions(),
                                limits.maxRegistrations(),
                                limits.maxConnections(),
                                limits.requestIds()));
        TestClient callee = callee(1);
        callee.subscribe(OTHER_TOPIC);
        client.subscribe(TOPIC);

        client.call(PROCEDURE);
        for (int i = 0; i < 5; i++) {
            client.publish(OTHER_TOPIC);
        }
        nodes.settle();
        routes.other().unfreeze();

        callee.next(Message.Invocation.class);
        assertThat(callee.received(Message.Event.class)).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handlesWaitingMessagesOfClientThatLeaves(boolean isInProcess) {
        TestClient callee = callee(1);
        callee.subscribe(OTHER_TOPIC);

        if (isInProcess) {
            LocalSession local = nodes.get(0).local("anonymous");
            local.subscribe(Uri.of(TOPIC), Dict.EMPTY, (id, details, payload) -> {});
            local.call(Uri.of(PROCEDURE), Dict.EMPTY, Payload.EMPTY);
            local.publish(Uri.of(OTHER_TOPIC), Dict.EMPTY, Payload.EMPTY);
            local.close();
        } else {
            client.subscribe(TOPIC);
            client.call(PROCEDURE);
            client.publish(OTHER_TOPIC);
            nodes.settle();
            client.disconnect();
        }

        callee.next(Message.Invocation.class);
        callee.next(Message.Event.class);
    }

    @Test
    void doesNotDelaySessionWithoutNewRoutes() {
        TestClient callee = callee(1);
        nodes.client(0).subscribe(TOPIC);

        client.call(PROCEDURE);

        callee.next(Message.Invocation.class);
    }

    @Test
    void waitsForSlowNodeOnceAndReportsGap() {
        TestClient callee = callee(1);
        client.subscribe(TOPIC);
        client.call(PROCEDURE);
        nodes.settle();
        nodes.get(0).advance(RouteAcknowledgements.TIMEOUT);
        callee.next(Message.Invocation.class);

        client.subscribe(TOPIC + ".other");
        client.call(PROCEDURE);
        callee.next(Message.Invocation.class);
        assertThat(watcher.received()).isEmpty();

        routes.other().unfreeze();
        assertThat(watcher.received(Message.Event.class)).hasSize(1);
    }

    @Test
    void stopsWaitingForSuspendedNodeAndReportsGap() {
        TestClient callee = callee(1);
        client.subscribe(TOPIC);
        client.call(PROCEDURE);
        nodes.settle();

        routes.setSuspended(true);
        callee.next(Message.Invocation.class);

        routes.setSuspended(false);
        routes.other().unfreeze();
        assertThat(watcher.received(Message.Event.class)).hasSize(1);
    }

    @Test
    void stopsWaitingForDisconnectedNode() {
        TestClient callee = callee(1);
        client.subscribe(TOPIC);
        client.call(PROCEDURE);
        nodes.settle();

        routes.disconnect();

        callee.next(Message.Invocation.class);
    }
}
