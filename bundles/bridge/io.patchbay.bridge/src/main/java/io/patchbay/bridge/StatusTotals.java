package io.patchbay.bridge;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.NodeResults;
import io.patchbay.wamp.Dict;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Combines the statuses that a mapping has on the nodes. */
final class StatusTotals {

    private static final String LAST_ERROR_TIME = "last_error_time";
    private static final List<String> BAD_STATES = List.of("starting", "degraded", "failing");

    private StatusTotals() {}

    static Object merge(ManagementCall call, NodeResults results) {
        List<Map<String, Object>> totals =
                results.rowsBy("name").stream().map(StatusTotals::total).toList();
        return call.has("name") ? totals.getFirst() : totals;
    }

    /** Adds up the counters. The state is that of the node in the worst one. */
    private static Map<String, Object> total(List<Dict> nodes) {
        Dict worst =
                Collections.max(
                        nodes,
                        Comparator.comparingInt(
                                node -> BAD_STATES.indexOf(node.string("state", ""))));
        var total = new LinkedHashMap<>(worst.asMap());
        total.putAll(sum(nodes));
        total.put("dropped", sum(nodes.stream().map(node -> node.dict("dropped")).toList()));
        total.put("oldest_ms", max(nodes, "oldest_ms").integer("oldest_ms", 0));
        Dict latest = max(nodes, LAST_ERROR_TIME);
        total.put("last_error", latest.string("last_error", ""));
        total.put(LAST_ERROR_TIME, latest.integer(LAST_ERROR_TIME, 0));
        total.keySet().removeAll(Set.of("node", "follower", "replicas", "dead_letter_error"));
        total.put("nodes", nodes.stream().map(Dict::asMap).toList());
        return total;
    }

    private static Dict max(List<Dict> nodes, String key) {
        return Collections.max(nodes, Comparator.comparingLong(node -> node.integer(key, 0)));
    }

    private static Map<String, Long> sum(List<Dict> counters) {
        var sums = new TreeMap<String, Long>();
        for (Dict each : counters) {
            for (Map.Entry<String, Object> member : each.asMap().entrySet()) {
                if (member.getValue() instanceof Long count) {
                    sums.merge(member.getKey(), count, Long::sum);
                }
            }
        }
        return sums;
    }
}
