package io.patchbay.traffic;

import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.traffic.Rows.KIND;
import static io.patchbay.traffic.Rows.LIMIT;
import static io.patchbay.traffic.Rows.MAX_LIMIT;
import static io.patchbay.traffic.Rows.NODE;
import static io.patchbay.traffic.Rows.REALM;
import static io.patchbay.traffic.Rows.SEARCH;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.support.log.ClientFailure.Kind;
import io.patchbay.wamp.Dict;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The recent refused connections, failed logins, denials and disconnects. */
final class FailureReport implements Report {
    private static final String FAILURES = "failures";
    private static final String TIME = "time";
    private static final List<String> KINDS = Rows.namesOf(ClientFailure.Kind.values());
    private static final int DEFAULT_LIMIT = 50;

    @Override
    public String name() {
        return FAILURES;
    }

    @Override
    public String summary() {
        return "List the recent failed logins, denials and disconnects";
    }

    @Override
    public List<Parameter> parameters() {
        return List.of(
                keyword(KIND, Rows.enumOf(KINDS)), Parameter.limit(MAX_LIMIT), Parameter.SEARCH);
    }

    @Override
    public Schema resultType() {
        Schema row =
                Schema.object("ClientFailure")
                        .required(INTEGER, TIME, "first_time", "count")
                        .required(Rows.enumOf(KINDS), KIND)
                        .required(STRING, NODE, "address", "transport", ClientFailure.REASON)
                        .optional(INTEGER, "session")
                        .optional(STRING, REALM, "authid", "authmethod", "permission", "uri");
        return Rows.resultType("RecentFailures").required(row.list(), FAILURES);
    }

    @Override
    public Map<String, Object> parse(ManagementCall call) {
        return Map.of(
                KIND, Rows.choice(call, KIND, KINDS, ""),
                LIMIT, call.longKwarg(LIMIT, MAX_LIMIT, DEFAULT_LIMIT),
                SEARCH, call.stringKwarg(SEARCH, ""));
    }

    @Override
    public Map<String, Object> answer(Scope scope, Dict arguments) {
        var rows = new ArrayList<Map<String, Object>>();
        for (RealmTraffic realm : scope.realms()) {
            for (Map<String, Object> row : realm.failures.rows()) {
                row.put(REALM, realm.uri.toString());
                rows.add(row);
            }
        }
        if (scope.isAllRealms()) {
            rows.addAll(scope.node().failures.rows());
        }
        String kind = arguments.string(KIND, "");
        Predicate<String> contains = ManagementCall.searchFilter(arguments.string(SEARCH, ""));
        if (kind.isEmpty() && arguments.string(SEARCH, "").isEmpty()) {
            // A GOODBYE is no failure. It matters only to someone who looks for a lost session.
            rows.removeIf(row -> Rows.nameOf(Kind.GOODBYE).equals(row.get(KIND)));
        }
        return newest(
                rows.stream()
                        .filter(row -> kind.isEmpty() || kind.equals(row.get(KIND)))
                        .filter(row -> searchableValues(row).anyMatch(contains)),
                arguments);
    }

    private static Stream<String> searchableValues(Map<String, Object> row) {
        return row.entrySet().stream()
                .filter(
                        member ->
                                member.getValue() instanceof String
                                        || member.getKey().equals("session"))
                .map(member -> member.getValue().toString());
    }

    @Override
    public Map<String, Object> merge(NodeResults answers, Dict arguments) {
        return newest(Rows.ofAllNodes(answers, FAILURES), arguments);
    }

    private static Map<String, Object> newest(Stream<Map<String, Object>> rows, Dict arguments) {
        return Map.of(
                FAILURES,
                rows.sorted(Rows.descendingBy(TIME))
                        .limit(arguments.integer(LIMIT, DEFAULT_LIMIT))
                        .toList());
    }
}
