package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests routing while a node is unreachable and its channels wait to resume. */
class SuspendedChannelTest {
    private static final String TOPIC = "com.example.topic";
    private static final String PROCEDURE = "com.example.procedure";

    private final InMemoryCluster nodes = new InMemoryCluster(2);
    private final TestClient near = nodes.client(0);
    private final TestClient far = nodes.client(1);

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private void setSuspended(boolean isSuspended) {
        for (InMemoryChannel channel : nodes.get(0).channels()) {
            channel.setSuspended(isSuspended);
            channel.other().setSuspended(isSuspended);
        }
        nodes.settle();
    }

    private List<Object> firstArguments(TestClient subscriber) {
        return subscriber.received(Message.Event.class).stream()
                .map(event -> event.payload().args().getFirst())
                .toList();
    }

    @Test
    void deliversEventsAfterResumeWithoutGapEvent() {
        far.subscribe(TOPIC);
        far.subscribe(EventGaps.TOPIC.toString());

        setSuspended(true);
        near.publish(TOPIC, "first");
        near.publish(TOPIC, "second");
        assertThat(far.received()).isEmpty();
        setSuspended(false);

        assertThat(firstArguments(far)).containsExactly("first", "second");
        assertThat(nodes.get(0).counters().nodeEventsDropped.sum()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsARemotePublisherPausedUntilItsLastPauseEnds(boolean isOutageOneSided) {
        var channel = (PeerChannel) nodes.get(0).channels().getLast().other().handler();
        var publisher =
                new RemoteFlowControl(
                        Objects.requireNonNull(channel), nodes.get(1).realm(), near.session());
        publisher.pause();
        publisher.pause();
        nodes.settle();
        assertThat(near.connection().isReading()).isFalse();

        if (isOutageOneSided) {
            nodes.get(0).channels().forEach(end -> end.setSuspended(true));
        } else {
            setSuspended(true);
        }
        nodes.settle();
        assertThat(near.connection().isReading()).isTrue();
        setSuspended(false);
        publisher.resumeLater();
        nodes.settle();
        assertThat(near.connection().isReading()).isFalse();

        publisher.resumeLater();
        nodes.settle();
        assertThat(near.connection().isReading()).isTrue();
    }

    @Test
    void countsEventsOfWholeOutageAndReportsGapAtItsStartAndEnd() {
        far.subscribe(TOPIC);
        far.subscribe(EventGaps.TOPIC.toString());
        setSuspended(true);
        near.publish(TOPIC, "first");
        near.publish(TOPIC, "second");
        nodes.settle();

        nodes.disconnectAll();
        assertThat(far.next(Message.Event.class).payload().kwargs())
                .isEqualTo(Map.of("node", "n1", "discarded", 0L));
        near.publish(TOPIC, "third");
        near.publish("com.example.unsubscribed", "not missed");
        nodes.settle();
        nodes.connectAll();
        setSuspended(true);
        setSuspended(false);

        assertThat(nodes.get(0).counters().nodeEventsDropped.sum()).isEqualTo(3);
        assertThat(far.received(Message.Event.class))
                .extracting(event -> event.payload().kwargs())
                .containsExactly(Map.of("node", "n1", "discarded", 3L));
    }

    @Test
    void failsCallsAtOnceAndIgnoresLateResult() {
        far.register(PROCEDURE);
        near.call(PROCEDURE);
        long invocation = far.next(Message.Invocation.class).request();
        nodes.get(0).channels().forEach(InMemoryChannel::freeze);
        far.yield(invocation, "late");

        setSuspended(true);
        assertThat(near.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        near.call(PROCEDURE);
        assertThat(near.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        setSuspended(false);

        near.call(PROCEDURE);
        far.yield(far.next(Message.Invocation.class).request(), "current");
        assertThat(near.next(Message.Result.class).payload().args()).containsExactly("current");
        assertThat(near.received()).isEmpty();
    }

    @Test
    void interruptsCalleeAndAnswersCallerIfOnlyCalleeNodeSuspends() {
        near.register(PROCEDURE);
        far.call(PROCEDURE);
        near.next(Message.Invocation.class);

        nodes.get(0).channels().forEach(channel -> channel.setSuspended(true));

        near.next(Message.Interrupt.class);
        assertThat(far.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
    }

    @Test
    void freesRegistrationAndResolvesConflictAfterResume() {
        far.register(PROCEDURE);
        setSuspended(true);
        near.register(PROCEDURE);

        setSuspended(false);

        near.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
        TestClient caller = nodes.client(0);
        caller.call(PROCEDURE);
        far.yield(far.next(Message.Invocation.class).request());
        caller.next(Message.Result.class);
        nodes.get(0).advance(Duration.ofMinutes(2));
        assertThat(nodes.get(0).counters().routeResyncs.sum()).isZero();
    }

    @Test
    void keepsCalleeThatHasMovedDuringTheOutage() {
        long registration = far.register(PROCEDURE);
        setSuspended(true);
        far.send(new Message.Unregister(far.nextRequest(), registration));
        near.register(PROCEDURE);

        setSuspended(false);
        nodes.client(1).call(PROCEDURE);

        near.next(Message.Invocation.class);
    }

    @Test
    void restoresSharedCalleesAfterResume() {
        Dict options = Dict.of("invoke", "roundrobin");
        far.register(PROCEDURE, options);
        near.register(PROCEDURE, options);
        setSuspended(true);
        setSuspended(false);

        TestClient caller = nodes.client(0);
        caller.call(PROCEDURE);
        caller.call(PROCEDURE);

        near.next(Message.Invocation.class);
        far.next(Message.Invocation.class);
    }

    @Test
    void resolvesConflictWithFirstRouteThatArrivesBeforeAllChannelsResume() {
        List<InMemoryChannel> channels = nodes.get(0).channels();
        setSuspended(true);
        far.register(PROCEDURE);
        nodes.get(0).skewClock(Duration.ofSeconds(1));
        near.register(PROCEDURE);

        for (InMemoryChannel channel : channels) {
            channel.setSuspended(false);
            channel.other().setSuspended(false);
            nodes.settle();
        }

        near.expectDisconnect(CloseReason.TRY_AGAIN_LATER);
    }

    @Test
    void namesSuspendedNodeInMetaResult() {
        setSuspended(true);

        near.call("wamp.subscription.list");

        assertThat(near.next(Message.Result.class).details().get("x_unanswered"))
                .isEqualTo(List.of("n2"));
    }

    @Test
    void doesNotAnnounceDeletionOfSubscriptionThatSuspendedNodeHas() {
        TestClient observer = nodes.client(0);
        observer.subscribe("wamp.subscription.on_delete");
        far.subscribe(TOPIC);
        near.subscribe(TOPIC);
        setSuspended(true);

        near.disconnect();
        nodes.settle();

        assertThat(observer.received()).isEmpty();
    }

    @Test
    void exchangesOnlyWhatHasChanged() {
        for (int i = 0; i < 200; i++) {
            near.register(PROCEDURE + i);
            near.subscribe(TOPIC + i);
            far.publish("com.example.state" + i, Dict.of("retain", true), Payload.of("retained"));
        }
        List<byte[]> sent = nodes.recordFrames();
        setSuspended(true);
        near.register(PROCEDURE);

        setSuspended(false);

        assertThat(sent.stream().mapToInt(frame -> frame.length).sum()).isLessThan(500);
        assertThat(nodes.get(1).peerNodes().isSynced(new Node("n1", 1))).isTrue();
        far.call(PROCEDURE);
        far.call(PROCEDURE + 199);
        assertThat(near.received(Message.Invocation.class)).hasSize(2);
    }

    @Test
    void chargesTestamentReplicaUntilItIsPublished() {
        MemoryBudget budget = nodes.get(1).memory().root();
        near.call("wamp.session.add_testament", Payload.of(TOPIC, List.of("x".repeat(50_000))));
        near.next(Message.Result.class);
        assertThat(budget.used()).isGreaterThan(50_000);

        nodes.disconnectAll();
        nodes.get(1).advance(Duration.ofSeconds(11));

        assertThat(budget.used()).isLessThan(50_000);
    }

    @Test
    void countsSuspensionTowardsTestamentGracePeriod() {
        far.subscribe(TOPIC);
        near.call("wamp.session.add_testament", Payload.of(TOPIC, List.of("gone")));
        near.next(Message.Result.class);

        setSuspended(true);
        nodes.get(1).advance(Duration.ofSeconds(12));
        assertThat(far.received()).isEmpty();
        nodes.disconnectAll();
        nodes.get(1).advance(Duration.ofSeconds(1));

        assertThat(firstArguments(far)).containsExactly("gone");
    }
}
