package io.patchbay.metrics;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;

import java.util.List;

/** Exports the node's problems. Their messages are omitted, because they vary. Thread-safe. */
final class ProblemMetrics implements MetricSource {
    @Override
    public void collect(Sink sink) {
        List<Problem> problems = NodeHealth.problems();
        sink.gauge("patchbay_problems", "Current problems of the node", problems.size());
        for (Problem problem : problems) {
            String[] labels = {
                "kind", problem.kind().label(),
                "severity", problem.kind().severity().label(),
                "subject", problem.subject()
            };
            sink.gauge(
                    "patchbay_problem_info",
                    "Always 1; one series for each current problem",
                    1,
                    labels);
        }
    }
}
