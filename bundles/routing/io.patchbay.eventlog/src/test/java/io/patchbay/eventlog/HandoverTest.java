package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.disk.DataCatalog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

class HandoverTest {
    @TempDir private Path directory;

    private static List<String> handOver(SimulatedCluster cluster) {
        var answer = cluster.nodes.getFirst().service.handOverTo(Set.of("n1"));
        cluster.advance(Duration.ofSeconds(1));
        return answer.resultNow();
    }

    @Test
    void waitsForCopyAndLeavesNoGapEvenAfterCancellation() {
        try (var cluster = new SimulatedCluster(directory, 2, 100, true)) {
            var leaving = cluster.nodes.getFirst();
            var staying = cluster.nodes.getLast();
            var start = staying.read("latest", 10, null);
            cluster.settle();
            for (int publication = 1; publication <= 2; publication++) {
                leaving.stall(staying);
                var stored = leaving.publish(publication, new byte[1]);
                handOver(cluster);
                assertThat(handOver(cluster)).singleElement().asString().contains("copied to n1");
                cluster.heal();
                assertThat(handOver(cluster)).isEmpty();
                assertThat(stored).isCompleted();
            }
            cluster.removedNodes.add(leaving.name);
            leaving.kill();
            cluster.advance(Duration.ofSeconds(2));

            var page = staying.read(start.resultNow().position(), 10, null);
            cluster.settle();
            assertThat(page.resultNow().events()).hasSize(2);
            var next = staying.read(page.resultNow().position(), 10, null);
            cluster.settle();
            assertThat(next).isCompleted();
        }
    }

    @Test
    void waitsWhileAnotherCopyHasHoleThatOnlyThisNodeCovers() {
        var rule = SimulatedCluster.prefixRule(2, 64 << 20);
        try (var cluster = new SimulatedCluster(directory, 2, rule)) {
            var leaving = cluster.nodes.getFirst();
            var tooLargeToCopy = leaving.publish(1, new byte[15 << 20]);
            cluster.advance(Duration.ofSeconds(10));
            assertThat(tooLargeToCopy).isCompleted();
            for (int second = 0; second < 30; second++) {
                assertThat(handOver(cluster)).isNotEmpty();
            }

            for (int publication = 2; publication <= 4; publication++) {
                var evicting = cluster.nodes.getLast().publish(publication, new byte[1]);
                cluster.advance(Duration.ofSeconds(10));
                assertThat(evicting).isCompleted();
            }
            assertThat(handOver(cluster)).isEmpty();
        }
    }

    @Test
    void waitsForDetachedLogUnlessItsRealmWasDeleted() {
        try (var cluster = new SimulatedCluster(directory, 2, 100, true)) {
            var stored = cluster.nodes.getFirst().publish(1, new byte[1]);
            cluster.settle();
            assertThat(stored).isCompleted();
            cluster.nodes.getFirst().service.detach(cluster.log);
            cluster.advance(Duration.ofSeconds(1));

            assertThat(handOver(cluster))
                    .singleElement()
                    .asString()
                    .containsPattern("give up its [1-9][0-9]* bytes with 'patchbay detached purge");
            assertThat(
                            DataCatalog.mayListData(
                                    cluster.nodes.getFirst().directory.resolve("catalog")))
                    .isTrue();

            var leaving = cluster.nodes.getFirst();
            leaving.service.catalog().setRealmDeletions((realm, generation) -> Optional.of(true));
            cluster.advance(Duration.ofSeconds(1));
            assertThat(handOver(cluster)).isEmpty();
            assertThat(leaving.uncopied(leaving.service.checkCopies())).isEmpty();
        }
    }
}
