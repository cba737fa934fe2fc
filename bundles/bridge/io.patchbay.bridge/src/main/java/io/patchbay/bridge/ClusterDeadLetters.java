package io.patchbay.bridge;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.NodeResults;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Presents the dead letters of all nodes as one list, ordered by node and number. Callers use IDs
 * of the form {@code NODE:NUMBER}, and each node sees only its own numbers.
 */
final class ClusterDeadLetters {

    static final int MAX_PAGE_SIZE = 10_000;

    private static final Pattern ID = Pattern.compile("(?:(.{1,255}):)?([1-9]\\d{0,14})");
    private static final String IDS = "ids";
    private static final String AFTER = "after";
    private static final String LETTERS = "letters";
    private static final String HAS_MORE = "has_more";

    private ClusterDeadLetters() {}

    private record Id(String node, long number) {

        /** Accepts a number alone only if one node is selected. */
        static Id parse(@Nullable Object value, SortedSet<String> nodes, String argument) {
            Matcher id = ID.matcher(String.valueOf(value));
            if (id.matches()) {
                String node =
                        id.group(1) == null && nodes.size() == 1 ? nodes.first() : id.group(1);
                if (node != null && nodes.contains(node)) {
                    return new Id(node, Long.parseLong(id.group(2)));
                }
            }
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "'%s' is invalid, expected NODE:NUMBER with one of the nodes %s"
                            .formatted(argument, nodes),
                    argument);
        }
    }

    static int limit(ManagementCall call) {
        return (int) call.longKwarg("limit", MAX_PAGE_SIZE, 100);
    }

    /** Returns the result of one node for {@link Listing}. */
    static Map<String, Object> page(List<Map<String, Object>> letters, boolean hasMore) {
        return Map.of(LETTERS, letters, HAS_MORE, hasMore);
    }

    /** Adds up the dead letters that the nodes have changed, or fails unless all have answered. */
    static long count(NodeResults results, String verb) {
        long count = results.values().values().stream().mapToLong(Long.class::cast).sum();
        results.requireAll(verb + " " + count + " dead letters");
        return count;
    }

    /** Lists one page. */
    record Listing() implements NodeAggregator {

        @Override
        public Map<String, ManagementCall> split(ManagementCall call, SortedSet<String> nodes) {
            if (call.keywords().get(AFTER) == null) {
                return NodeAggregator.super.split(call, nodes);
            }
            Id after = Id.parse(call.keywords().get(AFTER), nodes, AFTER);
            var calls = new TreeMap<String, ManagementCall>();
            nodes.tailSet(after.node)
                    .forEach(node -> calls.put(node, call.withKeyword(AFTER, null)));
            calls.put(after.node, call.withKeyword(AFTER, after.number));
            return calls;
        }

        @Override
        public Object merge(ManagementCall call, NodeResults results) {
            var merged = new ArrayList<Map<String, Object>>();
            for (Map.Entry<String, Dict> page : results.byNode().entrySet()) {
                String node = page.getKey();
                if (page.getValue().get(LETTERS) instanceof List<?> letters) {
                    for (Object each : letters) {
                        Dict letter = Dict.copyOf((Map<?, ?>) each);
                        merged.add(
                                letter.with("id", node + ":" + letter.get("id"))
                                        .with("node", node)
                                        .asMap());
                    }
                }
                if (page.getValue().bool(HAS_MORE, false)) {
                    break; // the next page would otherwise start after the rest of this node
                }
            }
            return merged.stream().limit(limit(call)).toList();
        }
    }

    /** Changes the dead letters with the given IDs, or all, and counts them. */
    record Change(String verb) implements NodeAggregator {

        @Override
        public Map<String, ManagementCall> split(ManagementCall call, SortedSet<String> nodes) {
            // Ignoring a keyword argument would select all dead letters.
            Object given = call.has(IDS) ? call.arguments().get(IDS) : call.keywords().get(IDS);
            List<?> ids = given instanceof List<?> list ? list : Stream.ofNullable(given).toList();
            if (ids.isEmpty()) {
                return NodeAggregator.super.split(call, nodes);
            }
            var numbers = new TreeMap<String, List<Long>>();
            for (Object each : ids) {
                Id id = Id.parse(each, nodes, IDS);
                numbers.computeIfAbsent(id.node, node -> new ArrayList<>()).add(id.number);
            }
            var calls = new TreeMap<String, ManagementCall>();
            numbers.forEach((node, own) -> calls.put(node, call.withArgument(IDS, own)));
            return calls;
        }

        @Override
        public Object merge(ManagementCall call, NodeResults results) {
            return count(results, verb);
        }
    }
}
