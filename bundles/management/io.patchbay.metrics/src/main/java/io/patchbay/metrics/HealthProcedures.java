package io.patchbay.metrics;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Schema.STRING;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Schema;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Provides {@code bondy.cluster.health}, from which the console derives the alarms of all nodes.
 */
@Component(immediate = true)
public final class HealthProcedures implements ManagementProcedures {

    private static final String METRICS = "metrics";
    private static final String PROBLEMS = "problems";
    private static final String SAMPLES = "samples";
    private static final String NODES = "nodes";
    private static final String LOCAL_NODE = "local_node";
    private static final String UNANSWERED = "unanswered_nodes";
    private static final int MAX_PROBLEMS = 100;

    private final MetricsRoute metrics;

    @Activate
    public HealthProcedures(@Reference MetricsRoute metrics) {
        this.metrics = metrics;
    }

    @Override
    public List<ManagementProcedure> procedures() {
        Schema problem =
                Schema.object()
                        .required(STRING, "kind", "severity", "subject", "message", "fix", "since");
        Schema sample =
                Schema.object()
                        .required(STRING, "name")
                        .required(Schema.mapOf(STRING), "labels")
                        .required(Schema.ANY.with("type", "number"), "value");
        Schema node =
                Schema.object("NodeHealth")
                        .required(problem.list(), PROBLEMS)
                        .required(sample.list().describedAs("The samples other than 0"), SAMPLES);
        return List.of(
                onMaster(
                                "cluster.health",
                                "Get the problems and some metrics of all nodes",
                                keyword(METRICS, STRING.describedAs("Comma-separated names")))
                        .onEveryNode((call, results) -> merge(results))
                        .returns(
                                Schema.object("ClusterHealth")
                                        .required(Schema.mapOf(node), NODES)
                                        .required(STRING, LOCAL_NODE)
                                        .required(STRING.list(), UNANSWERED))
                        .route("GET /cluster/health")
                        .runs(
                                call ->
                                        CompletableFuture.supplyAsync(
                                                () -> answer(call), Thread::startVirtualThread)));
    }

    private static Map<String, Object> merge(NodeResults answers) {
        var byNode = new TreeMap<String, Object>();
        answers.byNode().forEach((node, answer) -> byNode.put(node, answer.asMap()));
        return Map.of(
                NODES, byNode, LOCAL_NODE, answers.localNode(), UNANSWERED, answers.unanswered());
    }

    private Map<String, Object> answer(ManagementCall call) {
        var sink = new SelectingSink(List.of(call.stringKwarg(METRICS, "").split(",")));
        metrics.collect(sink);
        return Map.of(
                PROBLEMS,
                NodeHealth.problems().stream().limit(MAX_PROBLEMS).map(Problem::toMap).toList(),
                SAMPLES,
                sink.samples());
    }
}
