package io.patchbay.traffic;

import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.traffic.Rows.NODE;
import static io.patchbay.traffic.Rows.NUMBER;
import static io.patchbay.traffic.Rows.REALM;
import static io.patchbay.traffic.Rows.number;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.traffic.History.Series;
import io.patchbay.wamp.Dict;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The totals of the last minutes. The samples of the nodes are aligned by their age, so the clocks
 * need not agree.
 */
final class TotalsReport implements Report {
    private static final String HISTORY = "history";
    private static final String NODES = "nodes";
    private static final String REALMS = "realms";
    private static final String QUOTAS = "quotas";
    private static final String SESSIONS = Rows.nameOf(Series.SESSIONS);
    private static final List<String> SERIES = Rows.namesOf(Series.values());
    private static final int MAX_REALMS = 100;

    /** Weighs time against requests, because a long task can keep a realm busy without any. */
    private static final int REQUESTS_PER_TASK_MS = 100;

    @Override
    public String name() {
        return "totals";
    }

    @Override
    public String summary() {
        return "Get the traffic of the last five minutes";
    }

    @Override
    public String path() {
        return "";
    }

    @Override
    public List<Parameter> parameters() {
        return List.of();
    }

    @Override
    public Schema resultType() {
        Schema sample =
                Schema.object("TrafficSample")
                        .describedAs(
                                "The number of sessions, and rates per second. `task_ms` is the time used on the event loops")
                        .required(NUMBER, SERIES.toArray(String[]::new))
                        .optional(INTEGER, "time")
                        .optional(STRING, NODE, REALM)
                        .optional(Schema.OBJECT, QUOTAS);
        return Rows.resultType("TrafficTotals")
                .required(INTEGER, "interval")
                .required(sample.list(), HISTORY, NODES, REALMS);
    }

    @Override
    public Map<String, Object> parse(ManagementCall call) {
        return Map.of();
    }

    @Override
    public Map<String, Object> answer(Scope scope, Dict arguments) {
        History history =
                scope.isAllRealms()
                        ? scope.node().history
                        : scope.realms().iterator().next().history;
        Map<String, Object> node = history.latest();
        node.put(
                SESSIONS,
                scope.realms().stream().mapToLong(realm -> realm.view.sessionCount()).sum());
        if (!scope.isAllRealms()) {
            node.put(QUOTAS, scope.realms().iterator().next().view.quotaUsage());
        }
        return Map.of(
                HISTORY,
                history.rows(),
                NODES,
                List.of(node),
                REALMS,
                busiest(scope.realms().stream().map(TotalsReport::latest)));
    }

    private static Map<String, Object> latest(RealmTraffic realm) {
        Map<String, Object> row = realm.history.latest();
        row.put(SESSIONS, (long) realm.view.sessionCount());
        row.put(REALM, realm.uri.toString());
        return row;
    }

    private static List<Map<String, Object>> busiest(Stream<Map<String, Object>> realms) {
        Comparator<Map<String, Object>> byLoad =
                Comparator.comparingDouble(
                        row ->
                                -number(row, Rows.nameOf(Series.CALLS))
                                        - number(row, Rows.nameOf(Series.PUBLICATIONS))
                                        - REQUESTS_PER_TASK_MS
                                                * number(row, Rows.nameOf(Series.TASK_MS)));
        return realms.sorted(byLoad.thenComparing(Rows.descendingBy(SESSIONS)))
                .limit(MAX_REALMS)
                .toList();
    }

    @Override
    public Map<String, Object> merge(NodeResults answers, Dict arguments) {
        var byTime = new TreeMap<Long, Map<String, Object>>();
        var byRealm = new TreeMap<String, Map<String, Object>>();
        long now = System.currentTimeMillis();
        for (Dict answer : answers.byNode().values()) {
            long time = now;
            for (Map<String, Object> sample : Rows.in(answer, HISTORY)) {
                sample.put("time", time);
                byTime.merge(time, sample, TotalsReport::add);
                time -= History.INTERVAL_SECONDS * 1000L;
            }
            Rows.in(answer, REALMS)
                    .forEach(
                            row ->
                                    byRealm.merge(
                                            String.valueOf(row.get(REALM)),
                                            row,
                                            TotalsReport::add));
        }
        return Map.of(
                "interval",
                (long) History.INTERVAL_SECONDS,
                HISTORY,
                List.copyOf(byTime.values()),
                NODES,
                Rows.ofAllNodes(answers, NODES).toList(),
                REALMS,
                busiest(byRealm.values().stream()));
    }

    private static Map<String, Object> add(Map<String, Object> sum, Map<String, Object> sample) {
        SERIES.forEach(key -> sum.put(key, Rows.round(number(sum, key) + number(sample, key))));
        sum.put(SESSIONS, (long) number(sum, SESSIONS));
        return sum;
    }
}
