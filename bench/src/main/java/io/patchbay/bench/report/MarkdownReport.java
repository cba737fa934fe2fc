package io.patchbay.bench.report;

import io.patchbay.bench.report.Comparison.Case;
import io.patchbay.bench.report.Comparison.Server;

/** Renders a comparison as Markdown: the environment, followed by one table. */
final class MarkdownReport {
    private static final String HEADER =
            """
            | Case | Server | Operations/s | CPU per operation, µs | p50, µs | p99, µs | Core usage, server / driver |
            |---|---|--:|--:|--:|--:|--:|
            """;

    private MarkdownReport() {}

    static String render(Comparison comparison) {
        StringBuilder out = new StringBuilder();
        if (comparison.wasMachineBusy()) {
            out.append(
                    "**Other processes were busy during this run, so the figures are unreliable.**\n\n");
        }
        comparison
                .environment()
                .fields()
                .forEach((name, value) -> out.append("- %s: %s\n".formatted(name, value)));
        Series noise = comparison.noise();
        out.append(
                "- CPU used by other processes: %s of a core in the median run, at most %s\n"
                        .formatted(percent(noise.median()), percent(noise.max())));
        out.append("- Runs excluded because of errors or lost messages: ")
                .append(comparison.excluded());
        out.append("\n\n").append(HEADER);
        for (Case c : comparison.cases()) {
            String label = c.name();
            for (Server server : c.servers()) {
                out.append(row(label, server));
                label = "";
            }
        }
        return out.toString();
    }

    private static String row(String label, Server server) {
        StringBuilder row = new StringBuilder("| " + label + " | " + server.name());
        for (Metric metric : Metric.values()) {
            Series series = server.series(metric);
            row.append(" | ").append(NumberFormatter.format(series.median()));
            row.append(" ±").append(percent(series.spread()));
        }
        return row
                + " | %s / %s |\n"
                        .formatted(
                                percent(Series.of(server.runs(), "router_cpu_util").median()),
                                percent(Series.of(server.runs(), "loadgen_cpu_util").median()));
    }

    private static String percent(double fraction) {
        return Math.max(0, Math.round(100 * fraction)) + "%";
    }
}
