package io.patchbay.cli.admin;

import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Values;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The option {@code --node}, and the presentation of results from several nodes. */
final class Nodes {

    static final Option ONE =
            Option.of("--node", "NODE", "Name of the node. Default: the connected one.");
    static final Option ALL =
            Option.of("--node", "NODE", "Name of one node, or * for all.").withDefault("*");

    private static final String NODE = "node";

    private Nodes() {}

    /** Returns the rows of a list, each with its node. */
    static List<Map<String, @Nullable Object>> rows(AdminRequest.Call call, @Nullable Object list) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (Object item : JsonValues.asArray(list)) {
            Map<String, @Nullable Object> row = JsonValues.toMap(item);
            row.putIfAbsent(NODE, call.invocation().get(ALL));
            rows.add(row);
        }
        return rows;
    }

    /** Requests a list of named objects. In a table, nodes with equal cells share a row. */
    static List<?> grouped(AdminRequest.Call call, String... cells) throws IOException {
        List<Map<String, @Nullable Object>> rows = rows(call, call.send("GET"));
        rows.sort(Comparator.comparing(row -> Values.text(row, "name")));
        if (call.invocation().has(Option.JSON)) {
            return rows;
        }
        var groups = new LinkedHashMap<List<String>, Map<String, @Nullable Object>>();
        for (Map<String, @Nullable Object> row : rows) {
            var first =
                    groups.putIfAbsent(
                            Stream.of(cells).map(cell -> Values.text(row, cell)).toList(), row);
            if (first != null) {
                first.put(NODE, first.get(NODE) + "," + row.get(NODE));
            }
        }
        return List.copyOf(groups.values());
    }

    /** In a table, follows each total with the rows in its member {@code nodes}. */
    static List<?> withBreakdown(AdminRequest.Call call, @Nullable Object totals) {
        if (call.invocation().has(Option.JSON)) {
            return JsonValues.asArray(totals);
        }
        var rows = new ArrayList<Object>();
        for (Map<String, @Nullable Object> total : rows(call, totals)) {
            List<?> nodes = JsonValues.asArray(total.get("nodes"));
            if (nodes.size() != 1) {
                rows.add(total);
            }
            rows.addAll(nodes);
        }
        return rows;
    }
}
