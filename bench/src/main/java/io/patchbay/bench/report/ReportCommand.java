package io.patchbay.bench.report;

import io.patchbay.bench.report.Comparison.Case;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * Prints the results of {@code compare.sh}, and optionally updates the published table and charts.
 */
@Command(name = "report", description = "Prints the results of compare.sh as a Markdown table.")
public final class ReportCommand implements Callable<Integer> {
    private static final String BEGIN = "<!-- results -->";
    private static final String END = "<!-- /results -->";

    @Parameters(paramLabel = "FILE", description = "results in JSON Lines format")
    private Path file = Path.of("");

    @Option(
            names = "--update",
            paramLabel = "DIR",
            description =
                    "also rewrite the table in bench/README.md and the charts in this source tree")
    private @Nullable Path root;

    @Override
    public Integer call() throws IOException {
        try {
            Comparison comparison = Comparison.parse(Files.readAllLines(file));
            String table = MarkdownReport.render(comparison);
            System.out.print(table);
            if (root != null) {
                updateTable(root.resolve("bench/README.md"), table);
                updateCharts(root, comparison);
            }
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            System.err.println("Cannot report " + file + ": " + e.getMessage());
            return ExitCode.SOFTWARE;
        }
    }

    private static void updateTable(Path readme, String table) throws IOException {
        String text = Files.readString(readme);
        int begin = text.indexOf(BEGIN);
        int end = text.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IllegalArgumentException(
                    readme + " lacks the lines " + BEGIN + " and " + END);
        }
        Files.writeString(
                readme,
                text.substring(0, begin) + BEGIN + "\n\n" + table + "\n" + text.substring(end));
    }

    private static void updateCharts(Path root, Comparison comparison) throws IOException {
        write(
                root.resolve("distribution/docs/images/benchmark.svg"),
                BarChart.render(
                        "Calls and events on one core",
                        comparison,
                        select(comparison, Case::isInSummary),
                        Metric.THROUGHPUT,
                        Metric.CPU));
        write(
                root.resolve("bench/images/throughput.svg"),
                BarChart.render(
                        "Throughput and CPU cost on one core",
                        comparison,
                        select(comparison, c -> !c.hasFixedRate()),
                        Metric.THROUGHPUT,
                        Metric.CPU));
        write(
                root.resolve("bench/images/latency.svg"),
                BarChart.render(
                        "Latency at a fixed rate",
                        comparison,
                        select(comparison, Case::hasFixedRate),
                        Metric.P50,
                        Metric.P99));
    }

    /** Omits cases with one server, because a single bar on its own scale shows nothing. */
    private static List<Case> select(Comparison comparison, Predicate<Case> filter) {
        return comparison.cases().stream()
                .filter(c -> c.servers().size() > 1)
                .filter(filter)
                .toList();
    }

    private static void write(Path chart, String svg) throws IOException {
        Files.createDirectories(chart.resolveSibling(""));
        Files.writeString(chart, svg);
    }
}
