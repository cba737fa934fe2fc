package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests that each way to lose events between nodes is reported and counted. */
class EventGapTest {
    private static final String TOPIC = "com.example.topic";

    private final InMemoryCluster nodes = new InMemoryCluster(2);
    private final TestClient publisher = nodes.client(0);
    private final TestClient subscriber = nodes.client(1);
    private final TestClient watcher = watch(nodes.get(1));

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private static TestClient watch(RouterKit node) {
        TestClient client = node.join();
        client.subscribe(EventGaps.TOPIC.toString());
        return client;
    }

    /** Asserts the gap events since the last call, by their numbers of discarded events. */
    private static void assertGaps(TestClient client, Long... discarded) {
        assertThat(client.received(Message.Event.class))
                .extracting(event -> event.payload().kwargs())
                .isEqualTo(
                        List.of(discarded).stream()
                                .map(count -> Map.of("node", "n1", "discarded", count))
                                .toList());
    }

    private void publish(int events) {
        for (int i = 0; i < events; i++) {
            publisher.publish(TOPIC, "x".repeat(1000));
        }
        nodes.settle();
    }

    private long dropped() {
        return nodes.get(0).counters().nodeEventsDropped.sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void reportsGapWhenNodeReturnsWithNewBootId(int updatedNode) {
        subscriber.subscribe(TOPIC);
        subscriber.subscribe("com.", Dict.of("match", "prefix"));
        nodes.disconnectAll();
        assertGaps(watcher, 0L);
        publish(5);

        nodes.get(updatedNode).changeBootId();
        nodes.connectAll();
        publish(1);

        assertGaps(watcher, 5L);
        assertThat(dropped()).isEqualTo(5);
        assertThat(subscriber.received()).hasSize(2);
    }

    @Test
    void reportsEventsForWhichTheRealmHasNoMemory() {
        subscriber.subscribe(TOPIC);
        nodes.settle();
        RouterKit node = nodes.get(1);
        ManualLoop stalledLoop = nodes.fillHandOffs(1);

        publisher.publish(TOPIC, Dict.of("retain", true), Payload.of("kept"));
        publish(2);
        stalledLoop.runUntilIdle();
        node.advance(Duration.ofSeconds(1));

        assertThat(subscriber.received()).isEmpty();
        assertGaps(watcher, 3L);
        assertThat(node.counters().eventsDropped.sum()).isEqualTo(3);
        assertThat(node.realm().broker().retainedCount()).isOne();
        publish(1);
        assertThat(subscriber.received()).hasSize(1);
    }

    @Test
    void stopsCountingForNodeThatStaysAway() {
        subscriber.subscribe(TOPIC);
        nodes.disconnectAll();
        publish(1);

        nodes.get(0).advance(Duration.ofHours(1));
        publish(1);

        assertThat(dropped()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsGapOnFirstContactOnlyIfEventsWerePublished(boolean hasPublished) {
        List<ManualLoop> loops = ManualLoop.group(2);
        try (var first = new RouterKit(loops.subList(0, 1), "n1");
                var second = new RouterKit(loops.subList(1, 2), "n2")) {
            TestClient client = watch(second);
            if (hasPublished) {
                first.join().publish(TOPIC, "unheard");
                first.settle();
            }

            first.link(second);

            assertThat(client.received()).hasSize(hasPublished ? 1 : 0);
            first.unlink();
        }
    }

    @Test
    void reportsGapOnFirstContactIfMetaEventsWerePublished() {
        List<ManualLoop> loops = ManualLoop.group(2);
        try (var first = new RouterKit(loops.subList(0, 1), "n1");
                var second = new RouterKit(loops.subList(1, 2), "n2")) {
            TestClient client = watch(second);
            first.join().register("com.example.unheard");

            first.link(second);

            assertGaps(client, 0L);
            first.unlink();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsGapAtRestartOnlyIfNodeWasCutOff(boolean wasCutOff) {
        if (wasCutOff) {
            nodes.get(0).channels().forEach(channel -> channel.other().setSuspended(true));
        }
        nodes.disconnectAll();
        assertGaps(watcher, 0L);

        // The new process has nothing to report.
        nodes.get(0).realm().broker().missedEvents().take("n2");
        nodes.get(0).changeBootId();
        nodes.connectAll();

        assertThat(watcher.received()).hasSize(wasCutOff ? 1 : 0);
    }

    @Test
    void reportsEventsThatOverloadedChannelDrops() {
        subscriber.subscribe(TOPIC);
        nodes.get(0).channelBytes(20_000);
        nodes.get(0).burstBytes(0);
        nodes.get(0).channels().forEach(channel -> channel.other().freeze());
        publish(100);
        nodes.get(0).advance(Duration.ofMillis(251));

        nodes.get(0).channels().stream()
                .map(InMemoryChannel::other)
                .forEach(InMemoryChannel::unfreeze);
        nodes.get(0).advance(Duration.ofSeconds(5));

        assertThat(dropped()).isPositive().isEqualTo(100 - subscriber.received().size());
        assertGaps(watcher, dropped());
    }
}
