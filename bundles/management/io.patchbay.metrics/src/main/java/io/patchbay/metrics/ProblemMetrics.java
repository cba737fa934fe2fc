package io.patchbay.metrics;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;

import java.util.List;

/** Exports the node's problems. Their messages are omitted, because they vary. Thread-safe. */
final class ProblemMetrics implements MetricSource {
    @Override
    public void collect(Sink sink) {
        List<Problem> problems = NodeHealth.problems();
        sink.gauge("patchbay_problems", "Current problems of the node", problems.size());
        // Metrics need no login, so they omit the subjects, which name topics and files.
        for (ProblemKind kind : problems.stream().map(Problem::kind).distinct().toList()) {
            String[] labels = {"kind", kind.label(), "severity", kind.severity().label()};
            sink.gauge(
                    "patchbay_problem_info",
                    "Always 1; one series for each kind of current problem",
                    1,
                    labels);
        }
    }
}
