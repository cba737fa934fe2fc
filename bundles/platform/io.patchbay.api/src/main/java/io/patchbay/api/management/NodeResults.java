package io.patchbay.api.management;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.WampError;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the nodes have answered to a management call. The maps must not be modified.
 *
 * @param localNode the name of this node, which need not be among the called ones
 * @param values the first positional result by node name, or an empty dictionary if there is none
 * @param failures the error by node name, also of nodes that are unreachable or have timed out
 */
public record NodeResults(
        String localNode,
        SortedMap<String, Object> values,
        SortedMap<String, WampException> failures) {

    /** The keyword result that names the nodes which a result does not cover, if there are any. */
    public static final String UNANSWERED = "x_unanswered";

    /** Returns the sorted names of the nodes without a result. */
    public List<String> unanswered() {
        return List.copyOf(failures.keySet());
    }

    /** Returns the results that are dictionaries, by node name. */
    public SortedMap<String, Dict> byNode() {
        var byNode = new TreeMap<String, Dict>();
        values.forEach(
                (node, value) -> {
                    if (value instanceof Map<?, ?> map) {
                        byNode.put(node, Dict.copyOf(map));
                    }
                });
        return byNode;
    }

    /**
     * Returns a modifiable row for each result, or for each element of a result that is a list, in
     * the order of the nodes. The member {@code node} names its node. A value that is no
     * dictionary, or whose own {@code node} is another one, becomes the member {@code value}.
     */
    public List<Map<String, Object>> rows() {
        var rows = new ArrayList<Map<String, Object>>();
        values.forEach(
                (node, value) -> {
                    for (Object item : value instanceof List<?> list ? list : List.of(value)) {
                        rows.add(row(node, item));
                    }
                });
        return rows;
    }

    /** Returns the {@link #rows} grouped by the values of some members, in order of appearance. */
    public Collection<List<Dict>> rowsBy(String... keys) {
        var groups = new LinkedHashMap<String, List<Dict>>();
        for (Map<String, Object> row : rows()) {
            String group =
                    Stream.of(keys)
                            .map(key -> String.valueOf(row.get(key)))
                            .collect(Collectors.joining(" "));
            groups.computeIfAbsent(group, absent -> new ArrayList<>()).add(Dict.of(row));
        }
        return groups.values();
    }

    private static Map<String, Object> row(String node, Object item) {
        var row = new LinkedHashMap<String, Object>();
        row.put(ManagementOperation.NODE, node);
        if (item instanceof Map<?, ?> map
                && (!map.containsKey(ManagementOperation.NODE)
                        || node.equals(map.get(ManagementOperation.NODE)))) {
            map.forEach((key, member) -> row.put(String.valueOf(key), member));
        } else {
            row.put("value", item);
        }
        return row;
    }

    /**
     * Fails a change that did not take effect on all nodes.
     *
     * @param effect what has happened on the others, such as "restarted the mapping"
     * @throws WampException with the name and the cause of each node without a result
     */
    public void requireAll(String effect) {
        if (!failures.isEmpty()) {
            throw ManagementError.exception(
                    WampError.UNAVAILABLE,
                    "%s on %s only; %s"
                            .formatted(
                                    effect,
                                    String.join(", ", values.keySet()),
                                    describeFailures()));
        }
    }

    /** Returns the name and the cause of each node without a result, for an error message. */
    public String describeFailures() {
        return failures.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue().text())
                .collect(Collectors.joining("; "));
    }
}
