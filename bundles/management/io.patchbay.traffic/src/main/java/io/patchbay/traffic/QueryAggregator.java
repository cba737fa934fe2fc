package io.patchbay.traffic;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.NodeResults;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Sends the same parsed arguments to all nodes, and adds those that did not answer to the result.
 */
record QueryAggregator(
        Function<ManagementCall, Map<String, Object>> parser,
        BiFunction<ManagementCall, NodeResults, Map<String, Object>> merger)
        implements NodeAggregator {

    @Override
    public Map<String, ManagementCall> split(ManagementCall call, SortedSet<String> nodes) {
        var query = new ManagementCall(call.caller(), call.realm(), parser.apply(call), Map.of());
        return NodeAggregator.super.split(query, nodes);
    }

    @Override
    public Object merge(ManagementCall call, NodeResults results) {
        var result = new LinkedHashMap<>(merger.apply(call, results));
        result.putIfAbsent(Rows.UNANSWERED, results.unanswered());
        return result;
    }
}
