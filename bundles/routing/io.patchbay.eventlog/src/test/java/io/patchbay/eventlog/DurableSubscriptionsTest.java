package io.patchbay.eventlog;

import static io.patchbay.eventlog.DurableSubscriptions.MAP;
import static io.patchbay.eventlog.DurableSubscriptions.PAGE_RECORDS;
import static io.patchbay.eventlog.SimulatedCluster.LOG;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.Position.Mark;
import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.json.Json;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.store.Change;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

class DurableSubscriptionsTest {
    private static final SubscriptionName NAME =
            new SubscriptionName(LOG.realm(), 0, "test", "alice", "", "work");
    private static final String KEY = DurableSubscriptions.keyOf(NAME);

    @TempDir Path root;
    private SimulatedCluster cluster;
    private SimulatedNode a;
    private SimulatedNode b;
    private String start;

    @BeforeEach
    void startCluster() {
        cluster = new SimulatedCluster(root, 2, 100, false);
        a = cluster.nodes.getFirst();
        b = cluster.nodes.getLast();
        start = latest(a);
        cluster.advance(Duration.ofSeconds(10));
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

    private String latest(SimulatedNode node) {
        return await(node.read(ReadRequest.LATEST, 1, null)).position();
    }

    private String publish(SimulatedNode node, long id) {
        await(node.publish(id, new byte[10]));
        return latest(node);
    }

    private void acknowledge(SimulatedNode node, String position) {
        await(node.read(position, 1, NAME));
    }

    private List<Long> due() {
        return await(a.read(null, 100, NAME)).events().stream()
                .map(LoggedEvent::publication)
                .toList();
    }

    private static byte[] record(String topic, String position) {
        return Json.write(
                new DurableSubscription("work", "test", "alice", "exact", topic, position, 0)
                        .toJson());
    }

    private static byte[] record(String position) {
        return record(LOG.uri().toString(), position);
    }

    private void store(String key, byte[] record) {
        cluster.store.commit(List.of(Change.put(MAP, key, record)));
    }

    private static byte[] merge(byte[]... values) {
        return new SubscriptionMergeRule().merge(MAP, KEY, Arrays.asList(values));
    }

    private void partition() {
        a.unlink(b);
        cluster.advance(Duration.ofSeconds(10));
    }

    @Test
    void ignoresLateAcknowledgement() {
        String first = publish(a, 1);
        String second = publish(a, 2);
        publish(b, 3);

        a.read(start, 1, NAME);
        a.read(second, 1, NAME);
        acknowledge(a, first);
        acknowledge(b, start);

        assertThat(due()).containsExactly(3L);
    }

    @Test
    void keepsMarkThatIsAheadOfThisNodesCopy() {
        partition();
        acknowledge(b, publish(b, 1));
        acknowledge(a, publish(a, 2));
        cluster.heal();
        publish(b, 3);

        assertThat(due()).containsExactly(3L);
    }

    @Test
    void keepsAcknowledgementThatArrivesDuringCommit() {
        String first = publish(a, 1);
        Change remote = Change.put(MAP, KEY, record(publish(a, 2)));
        publish(a, 3);
        cluster.store.raceWithNextComparison(remote);

        acknowledge(a, first);

        assertThat(due()).containsExactly(3L);
    }

    @Test
    void mergesConcurrentRecordsPerOrigin() {
        partition();
        byte[] left = record(publish(a, 1));
        byte[] right = record(publish(b, 2));
        cluster.heal();
        byte[] both = record(latest(a));
        byte[] otherTopic = record("other", start);
        byte[] otherLog = record(Position.startOf(1).format());

        assertThat(merge(left, right)).isEqualTo(both);
        assertThat(merge(right, otherLog, left, new byte[1])).isEqualTo(both);
        assertThat(merge(left, otherTopic)).isEqualTo(otherTopic);
        assertThat(merge(left, otherLog)).isEqualTo(otherLog);
        assertThat(merge(null, right)).isNull();
    }

    @Test
    void continuesAfterGapOfEveryInvalidMark() {
        Position valid = Position.parse(publish(a, 1));
        var invalid =
                new ArrayList<>(
                        List.of(
                                new Position(valid.log() + 1, valid.marks()),
                                valid.including(Set.of(42L))));
        var own =
                valid.marks().entrySet().stream()
                        .filter(mark -> mark.getValue().offset() > 1)
                        .findFirst()
                        .orElseThrow();
        long epoch = own.getValue().epoch();
        for (Mark mark :
                List.of(
                        new Mark(epoch, 7),
                        new Mark(epoch, 1 << 30),
                        new Mark(epoch + 1, 0),
                        Mark.NOT_RECORDING)) {
            invalid.add(Position.parse(valid.format()));
            invalid.getLast().marks().put(own.getKey(), mark);
        }

        for (Position position : invalid) {
            store(KEY, record(position.format()));
            Throwable failure = await(a.read(null, 1, NAME).handle((page, cause) -> cause));
            assertThat(((WampException) WampException.unwrap(failure)).error())
                    .isEqualTo(Errors.GAP);

            acknowledge(a, latest(a));
            publish(a, 2);

            assertThat(due()).as("after %s", position).containsExactly(2L);
        }
    }

    @Test
    void movesBackAfterPipelinedDeletion() {
        acknowledge(a, publish(a, 1));
        // Its commit makes the following writes wait.
        store(KEY + "0", record(start));
        a.service.deleteSubscription(LOG.realm(), KEY.substring(KEY.length() - 32) + "0");

        a.service.unsubscribe(NAME);
        acknowledge(a, start);

        assertThat(due()).containsExactly(1L);
    }

    @Test
    void listsAndExpiresOnePagePerRound() {
        int count = 3 * PAGE_RECORDS;
        for (int i = 0; i < count; i++) {
            store(KEY + i, record(start));
        }
        var examined = new AtomicInteger();
        var last =
                a.service.subscriptionsOf(
                        LOG.realm(), "", any -> examined.incrementAndGet() == count, 10);
        a.loop.step();
        assertThat(examined).hasValue(PAGE_RECORDS);
        assertThat(await(last)).hasSize(1);
        assertThat(await(a.service.subscriptionsOf(LOG.realm(), "", any -> true, count - 1)))
                .doesNotHaveDuplicates()
                .hasSize(count - 1);

        b.stop();
        var deletions = new ArrayList<Integer>();
        cluster.store.listen(changes -> deletions.add(changes.size()));
        cluster.advance(Duration.ofSeconds(10));
        assertThat(deletions).containsExactly(PAGE_RECORDS, PAGE_RECORDS, PAGE_RECORDS);
    }
}
