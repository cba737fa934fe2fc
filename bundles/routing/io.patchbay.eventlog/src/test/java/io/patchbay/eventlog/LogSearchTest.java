package io.patchbay.eventlog;

import static io.patchbay.eventlog.SimulatedCluster.TOPIC;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.eventlog.SimulatedCluster.SimulatedNode;
import io.patchbay.eventlog.SimulatedCluster.TopicReader;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.LongStream;

class LogSearchTest {
    private static final int EVENTS = 6000;

    @ParameterizedTest
    @CsvSource({"EXACT, com.example.orders", "PREFIX, com.example."})
    void examinesFewEventsForEachPageOfLatestEvents(
            MatchPolicy match, String pattern, @TempDir Path root) throws IOException {
        var rule = new HistoryRule(match, Uri.of(pattern), EVENTS, 16 << 20, Duration.ZERO, false);
        try (var cluster = new SimulatedCluster(root, 2, rule)) {
            SimulatedNode node = cluster.nodes.getFirst();
            for (int id = 0; id < EVENTS; id++) {
                // Some events are larger than the distance between checkpoints.
                node.publish(id, new byte[id % 1000 == 500 ? 50_000 : 200]);
            }
            cluster.settle();
            node.kill(); // it then rebuilds its index
            cluster.heal();
            cluster.advance(Duration.ofSeconds(1));

            for (SimulatedNode serving : cluster.nodes) {
                var end = serving.read(ReadRequest.LATEST, 1, null);
                cluster.settle();
                String position = end.getNow(null).position();
                var ids = new ArrayList<Long>();
                while (ids.size() < EVENTS) {
                    var reader = new TopicReader(MatchPolicy.EXACT, TOPIC);
                    var result = serving.readBefore(position, 50, reader);
                    cluster.settle();
                    EventPage page = result.getNow(null);

                    assertThat(page.events()).hasSize(50);
                    assertThat(reader.examined).isLessThan(400);
                    page.events().stream().map(LoggedEvent::publication).forEach(ids::add);
                    position = page.position();
                }
                assertThat(ids.reversed()).isEqualTo(LongStream.range(0, EVENTS).boxed().toList());
            }
        }
    }
}
