package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.core.broker.RetainedVersion;
import io.patchbay.spi.cluster.Node;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the first node joining two others that have the same retained events. */
class RetainedEventExchangeTest {
    private static final int EVENTS = 300;

    /** Long enough for the versions to take several pages. */
    private static final String TOPIC = "com.example." + "x".repeat(500);

    private final InMemoryCluster nodes = new InMemoryCluster(3);

    @BeforeEach
    void retainEventsWithoutFirstNode() {
        nodes.disconnectAll();
        nodes.get(1).link(nodes.get(2));
        TestClient publisher = nodes.client(1);
        for (int i = 0; i < EVENTS; i++) {
            retain(publisher, i);
        }
        nodes.settle();
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private static void retain(TestClient publisher, int topic) {
        publisher.publish(TOPIC + topic, Dict.of("retain", true), Payload.of("state"));
    }

    private List<byte[]> startJoin() {
        nodes.get(0).linkWithoutSettling(nodes.get(1));
        nodes.get(0).linkWithoutSettling(nodes.get(2));
        return nodes.recordFrames();
    }

    private static long countEvents(List<byte[]> frames) {
        return frames.stream()
                .filter(frame -> new String(frame, ISO_8859_1).endsWith("state"))
                .count();
    }

    private int fetched() {
        return nodes.get(0).realm().broker().retainedCount();
    }

    private void passRound() {
        nodes.get(0).advance(RetainedEventExchange.PERIOD);
        nodes.settle();
    }

    private void step() {
        boolean hasProgressed = false;
        for (int i = 0; i < 9; i++) {
            hasProgressed |= nodes.get(i / 3).loop(i % 3).step();
        }
        assertThat(hasProgressed).isTrue();
    }

    @Test
    void fetchesEachEventOnceBeforeItIsSynced() {
        List<byte[]> frames = startJoin();

        while (!nodes.get(0).peerNodes().isSynced(new Node("n3", 1))) {
            step();
        }

        assertThat(fetched()).isEqualTo(EVENTS);
        assertThat(nodes.get(0).peerNodes().progress()).startsWith(EVENTS + " retained");
        nodes.settle();
        assertThat(countEvents(frames)).isEqualTo(EVENTS);
    }

    @Test
    void fetchesOnlyTheChangesAfterPartition() {
        startJoin();
        nodes.settle();
        nodes.get(0).unlink();
        retain(nodes.client(1), 7);
        retain(nodes.client(0), 8);
        nodes.settle();

        List<byte[]> frames = startJoin();
        nodes.settle();

        assertThat(countEvents(frames)).isBetween(3L, 4L);
        for (int i = 1; i < 3; i++) {
            assertThat(nodes.get(i).realm().broker().retainedDigest())
                    .isEqualTo(nodes.get(0).realm().broker().retainedDigest());
        }
    }

    @Test
    void retainsEventThatIsPublishedBeforeAllChannelsAreOpen() {
        nodes.get(0).linkWithoutSettling(nodes.get(1));
        InMemoryChannel late = nodes.get(0).channels().getLast().other();
        late.freeze();
        nodes.settle();

        retain(nodes.client(1), EVENTS);
        late.unfreeze();
        nodes.settle();

        assertThat(fetched()).isEqualTo(EVENTS + 1);
    }

    @Test
    void fetchesAgainIfAnotherNodeFailsDuringFetch() {
        nodes.get(0).linkWithoutSettling(nodes.get(1));
        while (fetched() == 0) {
            step();
        }
        InMemoryChannel control = nodes.get(0).channels().getFirst();
        control.freeze();
        TestClient publisher = nodes.client(2);
        for (int i = 0; i < EVENTS; i++) {
            retain(publisher, i);
        }
        nodes.settle();
        nodes.get(1).channels().forEach(channel -> channel.setSuspended(true));
        nodes.get(1).unlink();

        control.unfreeze();
        nodes.settle();
        passRound();

        assertThat(nodes.get(0).realm().broker().retainedDigest())
                .isEqualTo(nodes.get(1).realm().broker().retainedDigest());
    }

    @Test
    void fetchesTheRestFromAnotherNodeIfTheFirstIsSuspended() {
        List<byte[]> frames = startJoin();
        while (fetched() == 0) {
            step();
        }

        InMemoryChannel first = nodes.get(0).channels().get(0);
        first.setSuspended(true);
        nodes.settle();

        assertThat(fetched()).isEqualTo(EVENTS);
        assertThat(countEvents(frames)).isLessThan(2 * EVENTS);
        first.setSuspended(false);
        nodes.settle();
        assertThat(nodes.get(0).peerNodes().isSynced(new Node("n2", 1))).isTrue();
    }

    @Test
    void repairsLossThatNoNodeHasNoticed() {
        startJoin();
        nodes.settle();
        nodes.get(0).realm().broker().clearRetained();

        passRound();

        assertThat(fetched()).isEqualTo(EVENTS);
    }

    @Test
    void doesNotListUnchangedEventsAgain() {
        startJoin();
        nodes.settle();
        // An expired event is copied as a tombstone, so the digests stay different.
        Dict options = Dict.of("retain", true).with("_retained_ttl", 1L);
        nodes.client(1).publish(TOPIC, options, Payload.of("brief"));
        nodes.settle();
        nodes.get(0).realm().broker().clearRetained();
        passRound();
        passRound();

        List<byte[]> frames = nodes.recordFrames();
        passRound();

        assertThat(frames).isNotEmpty().allMatch(frame -> frame[0] == FrameType.RETAINED_DIGEST);
    }

    @Test
    void copyDoesNotOutliveExpiringEvent() {
        Dict options = Dict.of("retain", true).with("_retained_ttl", 5L);
        nodes.client(1).publish(TOPIC, options, Payload.of("brief"));
        nodes.settle();
        startJoin();
        nodes.settle();

        passRound();

        long now = nodes.get(0).loop(0).nanoTime();
        assertThat(nodes.get(0).realm().broker().retainedVersions(Uri.of(TOPIC), now))
                .singleElement()
                .matches(RetainedVersion::isTombstone);
    }
}
