package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tests how the dead letters and statuses of several nodes are combined. */
class ClusterViewsTest {

    private static final SortedSet<String> NODES = new TreeSet<>(Set.of("n1", "n2", "n3"));
    private static final ManagementCall CALL =
            new ManagementCall(null, Uri.of("master"), Map.of("name", "m"), Map.of());

    private final NodeAggregator purge = new ClusterDeadLetters.Change("purged");

    private static NodeResults results(Map<String, Object> values) {
        return new NodeResults("n1", new TreeMap<>(values), new TreeMap<>());
    }

    /** Each node has two dead letters, which are so large that a page holds one. */
    private static List<?> page(Object after) {
        var listing = new ClusterDeadLetters.Listing();
        var pages = new TreeMap<String, Object>();
        listing.split(CALL.withKeyword("after", after), NODES)
                .forEach(
                        (node, call) -> {
                            long id = call.longKwarg("after", 9, 0) + 1;
                            pages.put(
                                    node,
                                    ClusterDeadLetters.page(
                                            id > 2 ? List.of() : List.of(Map.of("id", id)),
                                            id < 2));
                        });
        return (List<?>) listing.merge(CALL, results(pages));
    }

    @Test
    void shortPagesSkipNoDeadLetter() {
        var ids = new ArrayList<Object>();
        for (List<?> page = page(null); !page.isEmpty(); page = page(ids.getLast())) {
            page.forEach(letter -> ids.add(((Map<?, ?>) letter).get("id")));
        }

        assertThat(ids).containsExactly("n1:1", "n1:2", "n2:1", "n2:2", "n3:1", "n3:2");
    }

    @Test
    void callsOnlyTheNodesOfTheIds() {
        var calls = purge.split(CALL.withKeyword("ids", List.of("n2:1", "n2:5")), NODES);

        assertThat(calls).containsOnlyKeys("n2");
        assertThat(calls.get("n2").arguments()).containsEntry("ids", List.of(1L, 5L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "n4:1", "n1:", "n1:0"})
    void rejectsInvalidOrAmbiguousId(String id) {
        assertThatThrownBy(() -> purge.split(CALL.withArgument("ids", id), NODES))
                .hasMessageContaining("invalid_value");
    }

    @Test
    void failsChangeThatMissedANode() {
        NodeResults results = results(Map.of("n1", 1L, "n2", 2L));
        assertThat(purge.merge(CALL, results)).isEqualTo(3L);
        results.failures().put("n3", ManagementError.exception(WampError.UNAVAILABLE, "down"));

        assertThatThrownBy(() -> purge.merge(CALL, results))
                .isInstanceOfSatisfying(
                        WampException.class,
                        e -> assertThat(e.text()).contains("purged 3", "n3: down"));
    }

    @Test
    void addsCountersAndKeepsWorstStateAndAge() {
        NodeResults results =
                results(
                        Map.of(
                                "n1",
                                Map.of("state", "running", "queued", 1L, "oldest_ms", 9L),
                                "n2",
                                Map.of("state", "failing", "queued", 2L, "oldest_ms", 5L)));

        assertThat(Dict.copyOf((Map<?, ?>) StatusTotals.merge(CALL, results)).asMap())
                .containsAllEntriesOf(
                        Map.of(
                                "state",
                                "failing",
                                "queued",
                                3L,
                                "oldest_ms",
                                9L,
                                "nodes",
                                results.rows()));
    }
}
