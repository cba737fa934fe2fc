package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.eventlog.SimulatedCluster.TopicReader;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.store.Change;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Tests topics that share a log of ten events on two nodes. */
class SharedLogTest {
    private static final Uri QUIET = Uri.of("com.example.quiet");
    private static final Uri BUSY = Uri.of("com.example.busy");

    private SimulatedCluster cluster;
    private SimulatedNode a;
    private SimulatedNode b;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new SimulatedCluster(root, 2, SimulatedCluster.prefixRule(10, 1 << 20));
        a = cluster.nodes.getFirst();
        b = cluster.nodes.getLast();
        cluster.advance(Duration.ofSeconds(1));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private <T> T await(CompletableFuture<T> result) {
        cluster.settle();
        assertThat(result).isDone();
        return result.join();
    }

    private void publish(SimulatedNode node, Uri topic, long... ids) {
        LongStream.of(ids).forEach(id -> await(node.publish(topic, id, new byte[10])));
    }

    private void clear(Uri topic) {
        cluster.nodes.forEach(node -> await(node.service.clear(cluster.log, topic)));
    }

    private EventPage last(SimulatedNode node, Uri topic, int count) {
        String end = await(node.read(ReadRequest.LATEST, 1, null)).position();
        return await(node.readBefore(end, count, new TopicReader(MatchPolicy.EXACT, topic)));
    }

    private static List<Long> ids(EventPage page) {
        return page.events().stream().map(LoggedEvent::publication).toList();
    }

    @Test
    void reportsTruncationOnlyForShortPageOfTopicThatHasLostEvents() {
        publish(a, QUIET, 1, 2);
        assertThat(last(b, QUIET, 5).isTruncated()).isFalse();

        publish(b, BUSY, 11, 12, 13, 14, 15, 16, 17, 18, 19);

        for (SimulatedNode node : cluster.nodes) {
            assertThat(ids(last(node, QUIET, 5))).containsExactly(2L);
            assertThat(last(node, QUIET, 5).isTruncated()).isTrue();
            assertThat(last(node, QUIET, 1).isTruncated()).isFalse();
            assertThat(last(node, BUSY, 20).isTruncated()).isFalse();
        }
        clear(QUIET);
        assertThat(last(a, QUIET, 5).isTruncated()).isFalse();
    }

    @Test
    void hidesEventsOfClearedTopicFromEveryKindOfReadAndAfterRestart() {
        publish(a, QUIET, 1);
        publish(b, BUSY, 2);
        b.stall(a);
        b.publish(QUIET, 3, new byte[10]);

        clear(QUIET);
        cluster.heal();
        publish(a, QUIET, 4);
        b.kill();
        cluster.heal();
        cluster.advance(Duration.ofSeconds(1));

        for (SimulatedNode node : cluster.nodes) {
            var all = new TopicReader(MatchPolicy.PREFIX, cluster.rule.uri());
            assertThat(ids(last(node, QUIET, 5))).containsExactly(4L);
            assertThat(ids(await(node.read(ReadRequest.EARLIEST, all, Duration.ZERO))))
                    .containsExactly(2L, 4L);
            assertThat(ids(await(node.service.query(EventQuery.newest(cluster.log, 5), all))))
                    .containsExactly(4L, 2L);
        }
    }

    @Test
    void purgeRemovesTheRecordsOfClearedTopics() {
        clear(QUIET);
        assertThat(cluster.store.map(ClearedTopics.MAP).size()).isEqualTo(2);

        var purge = a.service.purge(cluster.log.realm(), "prefix", cluster.rule.uri());
        cluster.advance(Duration.ofSeconds(3));

        assertThat(purge).isCompletedWithValue(true);
        assertThat(cluster.store.map(ClearedTopics.MAP).size()).isZero();
    }

    @Test
    void readsFrozenRecordOfClearedTopic() throws Exception {
        publish(a, QUIET, 1);
        clear(QUIET);
        long log = Position.parse(await(a.read(ReadRequest.LATEST, 1, null)).position()).log();
        var frozen = new FrozenSamples("history-cleared");
        frozen.updateOnRequest(() -> FrozenSamples.samplesOf(cluster.store));

        for (Map<String, byte[]> samples : frozen.ofSupportedVersions()) {
            assertThat(
                            new ClearedTopics(FrozenSamples.storeOf(samples))
                                    .startOf(log, QUIET)
                                    .marks())
                    .hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesReadsOfTopicWithDamagedRecordUntilItIsClearedAgain(boolean isCorrupt) {
        publish(a, BUSY, 1);
        publish(a, QUIET, 2);
        publish(a, BUSY, 3);
        clear(QUIET);
        var keys = new ArrayList<String>();
        cluster.store.map(ClearedTopics.MAP).forEach("", (key, value) -> keys.add(key));
        keys.add(keys.getFirst().substring(0, 32) + Keys.hex(Keys.of("removed node")));
        for (String key : keys) {
            if (isCorrupt) {
                cluster.store.corrupt(ClearedTopics.MAP, key);
            } else {
                cluster.store.commit(List.of(Change.put(ClearedTopics.MAP, key, new byte[1])));
            }
        }

        var all = new TopicReader(MatchPolicy.PREFIX, cluster.rule.uri());
        var busy = new TopicReader(MatchPolicy.EXACT, BUSY);
        assertUnavailable(() -> last(a, QUIET, 5));
        assertUnavailable(() -> await(a.read(ReadRequest.EARLIEST, all, Duration.ZERO)));
        assertUnavailable(() -> await(a.service.query(EventQuery.newest(cluster.log, 5), all)));
        assertThat(ids(last(a, BUSY, 5))).containsExactlyInAnyOrder(1L, 3L);
        assertThat(ids(await(a.read(ReadRequest.EARLIEST, busy, Duration.ZERO))))
                .containsExactly(1L, 3L);

        clear(QUIET);
        publish(a, QUIET, 4);
        assertThat(ids(last(a, QUIET, 5))).containsExactly(4L);
    }

    private static void assertUnavailable(Runnable read) {
        assertThatThrownBy(read::run)
                .cause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        e -> assertThat(e.error()).isEqualTo(WampError.UNAVAILABLE));
    }
}
