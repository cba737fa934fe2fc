package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Message;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests the events of another node that cannot be dispatched when they arrive. */
class RemoteSendersTest {
    private static final String TOPIC = "com.example.topic";

    private final InMemoryCluster nodes = new InMemoryCluster(2);
    private final RouterKit receiver = nodes.get(1);
    private final TestClient publisher = nodes.client(0);
    private final TestClient subscriber = nodes.client(1);

    @BeforeEach
    void subscribe() {
        subscriber.subscribe(TOPIC);
        nodes.settle();
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private List<Object> received() {
        nodes.settle();
        return subscriber.received(Message.Event.class).stream()
                .map(event -> event.payload().args().getFirst())
                .toList();
    }

    /** Returns the receiving node's handles of the publisher, one for each data channel. */
    private List<RemoteFlowControl> handles() {
        return nodes.get(0).channels().stream()
                .map(end -> (PeerChannel) Objects.requireNonNull(end.other().handler()))
                .filter(channel -> channel.index > 0)
                .map(
                        channel ->
                                new RemoteFlowControl(
                                        channel, receiver.realm(), publisher.session()))
                .toList();
    }

    /** Pauses the publisher when the events are already on their way. */
    private List<RemoteFlowControl> publishBeforePause(List<String> values) {
        nodes.get(0).channels().forEach(end -> end.other().freeze());
        values.forEach(value -> publisher.publish(TOPIC, value));
        List<RemoteFlowControl> handles = handles();
        handles.forEach(RemoteFlowControl::pause);
        nodes.settle();
        nodes.get(0).channels().forEach(end -> end.other().unfreeze());
        return handles;
    }

    private void useUpTimeOfRealm() {
        for (int i = 0; i < 3; i++) {
            Runnable slowWork = () -> receiver.loop(0).spend(Duration.ofSeconds(1));
            receiver.state(i).incrementalTasks().runInTurn(receiver.realm().uri(), slowWork);
        }
    }

    @Test
    void metaEventsWaitInOrderAndPauseTheirSessions() {
        TestClient other = nodes.client(0);
        subscriber.subscribe("wamp.subscription.on_subscribe");
        nodes.settle();
        subscriber.received();
        useUpTimeOfRealm();
        List<byte[]> frames = nodes.recordFrames();

        publisher.subscribe("first");
        other.subscribe("second");
        publisher.subscribe("third");
        receiver.advance(Duration.ZERO);

        assertThat(received())
                .containsExactly(publisher.session(), other.session(), publisher.session());
        assertThat(frames).anyMatch(frame -> frame[0] == FrameType.PAUSE);
        assertThat(publisher.connection().isReading()).isTrue();
    }

    @Test
    void gapEventOfThePeerFollowsTheWaitingMetaEvents() {
        long metaEvents = subscriber.subscribe("wamp.subscription.on_subscribe");
        long gaps = subscriber.subscribe(EventGaps.TOPIC.toString());
        nodes.settle();
        subscriber.received();
        InMemoryChannel control = nodes.get(0).channels().getFirst();
        var sending = (PeerChannel) Objects.requireNonNull(control.handler());
        var receiving = (PeerChannel) Objects.requireNonNull(control.other().handler());
        var metaEventQueue = new RemoteFlowControl(receiving, receiver.realm(), 0);
        metaEventQueue.pause();

        publisher.subscribe("first");
        sending.peerNode.onEventDropped(sending.counters(), nodes.get(0).realm());
        receiver.advance(Duration.ofSeconds(2));
        assertThat(subscriber.received()).isEmpty();
        metaEventQueue.resumeLater();

        List<Message.Event> events = subscriber.received(Message.Event.class);
        assertThat(events)
                .extracting(Message.Event::subscription)
                .containsExactly(metaEvents, gaps);
        assertThat(events.getLast().payload().kwargs())
                .isEqualTo(Map.of("node", "n1", "discarded", 1L));
    }

    @Test
    void waitingEventsOutlastABacklogOfTheirRealm() {
        List<RemoteFlowControl> handles = publishBeforePause(List.of("first", "second"));
        nodes.settle();
        ManualLoop stalledLoop = nodes.fillHandOffs(1);
        handles.forEach(RemoteFlowControl::resumeLater);
        assertThat(received()).isEmpty();

        stalledLoop.runUntilIdle();
        receiver.advance(Duration.ofSeconds(1));

        assertThat(received()).containsExactly("first", "second");
    }

    @Test
    void realmWithoutTimeLeftDoesNotMatchEventsWhileTheChannelIsRead() {
        useUpTimeOfRealm();
        List<byte[]> frames = nodes.recordFrames();

        publisher.publish(TOPIC, "first");
        publisher.publish(TOPIC, "second");
        receiver.advance(Duration.ZERO);

        assertThat(received()).containsExactly("first", "second");
        assertThat(frames).anyMatch(frame -> frame[0] == FrameType.PAUSE);
        assertThat(publisher.connection().isReading()).isTrue();
    }

    @Test
    void eventsOfAPausedPublisherWaitAndOthersPass() {
        List<RemoteFlowControl> handles = publishBeforePause(List.of("first", "second"));
        nodes.client(0).publish(TOPIC, "other");
        assertThat(received()).containsExactly("other");
        assertThat(receiver.memory().handOffs().used()).isPositive();

        handles.forEach(RemoteFlowControl::resumeLater);

        assertThat(received()).containsExactly("first", "second");
        assertThat(receiver.memory().handOffs().used()).isZero();
        assertThat(publisher.connection().isReading()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitingEventsOutlastTheirChannelUntilThePeerReconnects(boolean reconnects) {
        List<RemoteFlowControl> handles = publishBeforePause(List.of("first", "second"));
        nodes.settle();
        nodes.disconnectAll();
        if (reconnects) {
            nodes.connectAll();
        }

        handles.forEach(RemoteFlowControl::resumeLater);

        assertThat(received()).isEqualTo(reconnects ? List.of() : List.of("first", "second"));
        assertThat(receiver.counters().eventsDropped.sum()).isEqualTo(reconnects ? 2 : 0);
        receiver.advance(Duration.ofSeconds(1));
    }
}
