package io.patchbay.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Writes comparisons as Markdown, ratios first. */
final class MarkdownReport {
    private static final List<String> RATIO_HEADER =
            List.of(
                    "case",
                    "metric",
                    "B ÷ A",
                    "range",
                    "limit",
                    "A",
                    "B",
                    "A /s",
                    "B /s",
                    "A p50 · p99 µs",
                    "B p50 · p99 µs",
                    "noise");
    private static final List<String> VALUE_HEADER =
            List.of("case", "metric", "B", "range", "limit", "B /s", "B p50 · p99 µs", "noise");
    private static final List<String> THROUGHPUTS =
            List.of("calls_per_s", "events_per_s", "connects_per_s");
    private static final String NONE = "–";

    private MarkdownReport() {}

    /** Renders one table for cases with both sides and one for cases with only side B. */
    static String render(List<CaseComparison> comparisons) {
        List<List<String>> ratios =
                comparisons.stream()
                        .filter(CaseComparison::hasBothSides)
                        .flatMap(c -> ratioRows(c).stream())
                        .toList();
        List<List<String>> values =
                comparisons.stream()
                        .filter(c -> c.a().isEmpty())
                        .flatMap(c -> valueRows(c).stream())
                        .toList();
        return table(RATIO_HEADER, ratios) + table(VALUE_HEADER, values);
    }

    private static List<List<String>> ratioRows(CaseComparison c) {
        return c.expectations().stream()
                .filter(
                        e ->
                                !Series.of(c.a(), e.metric()).isEmpty()
                                        && !Series.of(c.b(), e.metric()).isEmpty())
                .map(e -> ratioRow(c, e))
                .toList();
    }

    private static List<String> ratioRow(CaseComparison c, Expectation e) {
        double ratio = c.ratio(e.metric());
        return List.of(
                c.name(),
                e.metric(),
                "**" + NumberFormatter.format(ratio) + "**",
                range(c.ratios(e.metric())),
                e.verdict(ratio),
                median(c.a(), e.metric()),
                median(c.b(), e.metric()),
                throughput(c.a()),
                throughput(c.b()),
                latency(c.a()),
                latency(c.b()),
                noise(c));
    }

    private static List<List<String>> valueRows(CaseComparison c) {
        return c.expectations().stream()
                .filter(e -> !Series.of(c.b(), e.metric()).isEmpty())
                .map(e -> valueRow(c, e))
                .toList();
    }

    private static List<String> valueRow(CaseComparison c, Expectation e) {
        Series values = Series.of(c.b(), e.metric());
        return List.of(
                c.name(),
                e.metric(),
                "**" + NumberFormatter.format(values.median()) + "**",
                range(values),
                e.verdict(values.median()),
                throughput(c.b()),
                latency(c.b()),
                noise(c));
    }

    private static String median(List<RunResult> runs, String metric) {
        Series values = Series.of(runs, metric);
        return values.isEmpty() ? NONE : NumberFormatter.format(values.median());
    }

    private static String range(Series values) {
        return values.isEmpty()
                ? NONE
                : NumberFormatter.format(values.min())
                        + " … "
                        + NumberFormatter.format(values.max());
    }

    private static String throughput(List<RunResult> runs) {
        return THROUGHPUTS.stream()
                .map(metric -> median(runs, metric))
                .filter(text -> !text.equals(NONE))
                .findFirst()
                .orElse(NONE);
    }

    private static String latency(List<RunResult> runs) {
        return median(runs, "p50_us") + " · " + median(runs, "p99_us");
    }

    /** Formats the highest CPU usage by unrelated processes in any run, in cores. */
    private static String noise(CaseComparison c) {
        List<RunResult> runs = new ArrayList<>(c.a());
        runs.addAll(c.b());
        Series others = Series.of(runs, "other_cpu_util");
        return others.isEmpty() ? NONE : NumberFormatter.format(Math.max(0, others.max()));
    }

    private static String table(List<String> header, List<List<String>> rows) {
        if (rows.isEmpty()) {
            return "";
        }
        String rule =
                header.stream().map(column -> "---").collect(Collectors.joining("|", "|", "|\n"));
        return row(header)
                + rule
                + rows.stream().map(MarkdownReport::row).collect(Collectors.joining())
                + "\n";
    }

    private static String row(List<String> cells) {
        return cells.stream().collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}
