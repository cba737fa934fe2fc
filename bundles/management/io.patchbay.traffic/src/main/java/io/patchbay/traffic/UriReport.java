package io.patchbay.traffic;

import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.traffic.Rows.KIND;
import static io.patchbay.traffic.Rows.LIMIT;
import static io.patchbay.traffic.Rows.MAX_LIMIT;
import static io.patchbay.traffic.Rows.NODE;
import static io.patchbay.traffic.Rows.NUMBER;
import static io.patchbay.traffic.Rows.REALM;
import static io.patchbay.traffic.Rows.SEARCH;
import static io.patchbay.traffic.Rows.SORT;
import static io.patchbay.traffic.Rows.number;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.spi.traffic.TrafficMonitor.UriKind;
import io.patchbay.traffic.UriTable.Counts;
import io.patchbay.traffic.UriTable.Usage;
import io.patchbay.wamp.Dict;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The busiest, slowest or most failing procedures and topics. */
final class UriReport implements Report {
    private static final String URIS = "uris";
    private static final String URI = "uri";
    private static final String RATE = "rate";
    private static final String BYTE_RATE = "byte_rate";
    private static final String ERROR_RATE = "error_rate";
    private static final String MEAN = "mean_ms";
    private static final String MAX = "max_ms";
    private static final String COUNT = "count";
    private static final String ERRORS = "errors";
    private static final String LAST_ERROR = "last_error";

    /** The weight of a node's mean, which is not part of the result. */
    private static final String TIMED = "timed";

    private static final List<String> COLUMNS =
            List.of(RATE, BYTE_RATE, ERROR_RATE, MEAN, MAX, COUNT, ERRORS);
    private static final List<String> KINDS = Rows.namesOf(UriKind.values());
    private static final int DEFAULT_LIMIT = 20;
    private static final double NANOS_PER_MILLI = 1e6;

    @Override
    public String name() {
        return URIS;
    }

    @Override
    public String summary() {
        return "List the busiest, slowest or most failing procedures and topics";
    }

    @Override
    public List<Parameter> parameters() {
        return List.of(
                keyword(SORT, Rows.enumOf(COLUMNS)),
                keyword(KIND, Rows.enumOf(KINDS)),
                Parameter.limit(MAX_LIMIT),
                Parameter.SEARCH);
    }

    @Override
    public Schema resultType() {
        Schema row =
                Schema.object("UriTraffic")
                        .required(STRING, REALM, URI)
                        .required(Rows.enumOf(KINDS), KIND)
                        .required(NUMBER, COLUMNS.toArray(String[]::new))
                        .optional(STRING, LAST_ERROR);
        return Rows.resultType("TopUris").required(row.list(), URIS);
    }

    @Override
    public Map<String, Object> parse(ManagementCall call) {
        return Map.of(
                SORT, Rows.choice(call, SORT, COLUMNS, RATE),
                KIND, Rows.choice(call, KIND, KINDS, ""),
                LIMIT, call.longKwarg(LIMIT, MAX_LIMIT, DEFAULT_LIMIT),
                SEARCH, call.stringKwarg(SEARCH, ""));
    }

    /**
     * Returns more rows than the limit, because a URI may be among the heaviest only in the sum.
     */
    @Override
    public Map<String, Object> answer(Scope scope, Dict arguments) {
        String wanted = arguments.string(KIND, "");
        Predicate<String> contains = ManagementCall.searchFilter(arguments.string(SEARCH, ""));
        var rows = new ArrayList<Map<String, Object>>();
        for (UriKind kind : UriKind.values()) {
            if (wanted.isEmpty() || wanted.equals(Rows.nameOf(kind))) {
                for (RealmTraffic realm : scope.realms()) {
                    realm.table(kind).usages().stream()
                            .filter(usage -> contains.test(usage.uri()))
                            .forEach(usage -> rows.add(row(realm, kind, usage)));
                }
            }
        }
        return Map.of(URIS, rows.stream().sorted(order(arguments)).limit(MAX_LIMIT).toList());
    }

    /** URIs without recent requests are ordered by their totals. */
    private static Comparator<Map<String, Object>> order(Dict arguments) {
        String column = arguments.string(SORT, RATE);
        return Rows.descendingBy(column)
                .thenComparing(Rows.descendingBy(column.equals(ERROR_RATE) ? ERRORS : COUNT));
    }

    private static Map<String, Object> row(RealmTraffic realm, UriKind kind, Usage usage) {
        Counts recent = usage.recent();
        var row = new LinkedHashMap<String, Object>();
        row.put(REALM, realm.uri.toString());
        row.put(KIND, Rows.nameOf(kind));
        row.put(URI, usage.uri());
        row.put(COUNT, usage.total().requests());
        row.put(ERRORS, usage.total().errors());
        row.put(RATE, recent.requests() / usage.seconds());
        row.put(BYTE_RATE, recent.bytes() / usage.seconds());
        row.put(ERROR_RATE, recent.errors() / usage.seconds());
        row.put(MEAN, recent.meanNanos() / NANOS_PER_MILLI);
        row.put(MAX, usage.maxNanos() / NANOS_PER_MILLI);
        row.put(TIMED, recent.timed());
        if (usage.lastError() != null) {
            row.put(LAST_ERROR, usage.lastError());
        }
        return row;
    }

    @Override
    public Map<String, Object> merge(NodeResults answers, Dict arguments) {
        var byUri = new TreeMap<String, Map<String, Object>>();
        Rows.ofAllNodes(answers, URIS)
                .forEach(
                        row ->
                                byUri.merge(
                                        row.get(REALM) + " " + row.get(KIND) + " " + row.get(URI),
                                        row,
                                        UriReport::add));
        return Map.of(
                URIS,
                byUri.values().stream()
                        .sorted(order(arguments))
                        .limit(arguments.integer(LIMIT, DEFAULT_LIMIT))
                        .map(UriReport::finish)
                        .toList());
    }

    private static Map<String, Object> add(Map<String, Object> sum, Map<String, Object> row) {
        double millis =
                number(sum, MEAN) * number(sum, TIMED) + number(row, MEAN) * number(row, TIMED);
        for (String key : List.of(COUNT, ERRORS, TIMED)) {
            sum.put(key, (long) (number(sum, key) + number(row, key)));
        }
        for (String key : List.of(RATE, BYTE_RATE, ERROR_RATE)) {
            sum.put(key, number(sum, key) + number(row, key));
        }
        sum.put(MEAN, millis / Math.max(1, number(sum, TIMED)));
        sum.put(MAX, Math.max(number(sum, MAX), number(row, MAX)));
        row.forEach(sum::putIfAbsent);
        return sum;
    }

    private static Map<String, Object> finish(Map<String, Object> row) {
        row.keySet().removeAll(List.of(NODE, TIMED));
        List.of(RATE, BYTE_RATE, ERROR_RATE, MEAN, MAX)
                .forEach(key -> row.put(key, Rows.round(number(row, key))));
        return row;
    }
}
