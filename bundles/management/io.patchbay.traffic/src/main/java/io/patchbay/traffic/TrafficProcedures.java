package io.patchbay.traffic;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.spi.traffic.TrafficSource;
import io.patchbay.spi.traffic.TrafficSource.Entries;
import io.patchbay.spi.traffic.TrafficSource.SessionView;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.traffic.*} procedures, and this node's answers to them. */
record TrafficProcedures(NodeTraffic node, QueryWorker queries) {
    private static final List<Report> REPORTS =
            List.of(new TotalsReport(), new SessionReport(), new UriReport(), new FailureReport());
    private static final String GET_SESSION = "traffic.session";
    private static final String SESSION = "session";
    private static final String FOUND = "found";

    List<ManagementProcedure> procedures() {
        var procedures = new ArrayList<ManagementProcedure>();
        for (Report report : REPORTS) {
            Parameter[] parameters = report.parameters().toArray(Parameter[]::new);
            procedures.add(
                    inRealm(ofRealm(report), report.summary(), parameters)
                            .onEveryNode(aggregator(report))
                            .returns(report.resultType())
                            .route("GET /realms/{realm}/traffic" + report.path())
                            .runs(call -> run(call, report, false)));
            procedures.add(
                    onMaster(ofAllRealms(report), report.summary() + " of all realms", parameters)
                            .onEveryNode(aggregator(report))
                            .returns(report.resultType())
                            .route("GET /traffic" + report.path())
                            .runs(call -> run(call, report, true)));
        }
        Schema entry = Schema.object().required(INTEGER, "id").required(STRING, "uri", "match");
        procedures.add(
                inRealm(
                                GET_SESSION,
                                "Get the traffic, subscriptions and registrations of a session",
                                required(SESSION, INTEGER))
                        .onEveryNode(
                                new QueryAggregator(
                                        call -> Map.of(SESSION, call.idArg(SESSION)),
                                        TrafficProcedures::findSession))
                        .returns(
                                SessionReport.ROW
                                        .extend("SessionActivity")
                                        .required(entry.list(), "subscriptions", "registrations")
                                        .required(
                                                INTEGER, "subscription_count", "registration_count")
                                        .required(STRING.list(), Rows.UNANSWERED))
                        .route("GET /realms/{realm}/traffic/sessions/{session}")
                        .runs(this::getSession));
        return procedures;
    }

    private static String ofRealm(Report report) {
        return "traffic." + report.name();
    }

    private static String ofAllRealms(Report report) {
        return "traffic.all." + report.name();
    }

    private static QueryAggregator aggregator(Report report) {
        return new QueryAggregator(
                report::parse,
                (call, answers) -> report.merge(answers, Dict.of(report.parse(call))));
    }

    private CompletionStage<?> run(ManagementCall call, Report report, boolean isAllRealms) {
        return queries.answer(
                call,
                (realm, arguments) -> {
                    Collection<RealmTraffic> realms =
                            isAllRealms ? node.realms() : List.of(node.realm(realm));
                    return report.answer(new Report.Scope(node, realms, isAllRealms), arguments);
                });
    }

    private CompletionStage<?> getSession(ManagementCall call) {
        return queries.answer(call, this::describeSession).thenCompose(answer -> answer);
    }

    private CompletionStage<Map<String, Object>> describeSession(Uri realm, Dict arguments) {
        return node.realm(realm)
                .view
                .session(arguments.integer(SESSION, 0))
                .map(TrafficProcedures::describe)
                .orElseGet(() -> CompletableFuture.completedStage(Map.of()));
    }

    private static Map<String, Object> findSession(ManagementCall call, NodeResults answers) {
        return Rows.ofAllNodes(answers, FOUND)
                .findAny()
                .orElseThrow(() -> notFound(call.idArg(SESSION), answers));
    }

    private static WampException notFound(long id, NodeResults answers) {
        String text =
                answers.unanswered().isEmpty()
                        ? "there is no session " + id
                        : "session %d was not found, but nodes %s did not respond"
                                .formatted(id, answers.unanswered());
        return ManagementError.exception(ManagementError.NOT_FOUND, text, SESSION);
    }

    private static CompletionStage<Map<String, Object>> describe(SessionView view) {
        Map<String, Object> row = SessionReport.row(view, SessionCounters.now());
        return view.subscriptions(Rows.MAX_LIMIT)
                .thenCombine(
                        view.registrations(Rows.MAX_LIMIT),
                        (subscriptions, registrations) -> {
                            putEntries(row, "subscription", subscriptions);
                            putEntries(row, "registration", registrations);
                            return Map.of(FOUND, List.of(row));
                        });
    }

    private static void putEntries(Map<String, Object> row, String noun, Entries entries) {
        row.put(noun + "_count", (long) entries.total());
        row.put(
                noun + "s",
                entries.listed().stream()
                        .sorted(Comparator.comparing(TrafficSource.Entry::uri))
                        .map(
                                entry ->
                                        Map.of(
                                                "id",
                                                entry.id(),
                                                "uri",
                                                Rows.abbreviate(entry.uri().toString()),
                                                "match",
                                                entry.match().wireName()))
                        .toList());
    }
}
