package io.patchbay.bench.report;

import io.patchbay.bench.report.Comparison.Case;
import io.patchbay.bench.report.Comparison.Server;

import java.util.List;
import java.util.Locale;

/**
 * An SVG chart with one group of horizontal bars per case and one column per metric. A bar shows
 * the median and its whisker the range. Each group has its own linear scale, which starts at zero.
 */
final class BarChart {
    private static final int WIDTH = 840;
    private static final int MARGIN = 20;
    private static final int FIRST_COLUMN = 210;
    private static final int COLUMN_WIDTH = 310;
    private static final int BAR_WIDTH = 225;
    private static final int ROW_HEIGHT = 20;
    private static final String BOLD = " font-weight=\"bold\"";
    private static final String MUTED = " font-size=\"12\" fill=\"#59636e\"";

    private final StringBuilder body = new StringBuilder();
    private final List<Metric> metrics;
    private int y = MARGIN + 12;

    private BarChart(List<Metric> metrics) {
        this.metrics = metrics;
    }

    static String render(
            String title, Comparison comparison, List<Case> cases, Metric left, Metric right) {
        BarChart chart = new BarChart(List.of(left, right));
        chart.addHeader(title);
        cases.forEach(chart::addCase);
        chart.addFooter(comparison);
        return """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" role="img" \
                font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#1f2328">
                <title>%3$s</title>
                <rect width="100%%" height="100%%" fill="#fff"/>
                %4$s</svg>
                """
                .formatted(WIDTH, chart.y + MARGIN, escape(title), chart.body);
    }

    private void addHeader(String title) {
        text(MARGIN, title, " font-size=\"17\"" + BOLD);
        y += 30;
        for (int i = 0; i < metrics.size(); i++) {
            text(columnX(i), metrics.get(i).title(), BOLD);
        }
        y += 16;
        for (int i = 0; i < metrics.size(); i++) {
            text(columnX(i), metrics.get(i).hint(), MUTED);
        }
    }

    private void addCase(Case c) {
        add("<path d=\"M%d %dH%d\" stroke=\"#d1d9e0\"/>", MARGIN, y + 12, WIDTH - MARGIN);
        y += 32;
        text(MARGIN, c.name(), BOLD);
        for (Server server : c.servers()) {
            y += ROW_HEIGHT;
            text(MARGIN, server.name(), "");
            for (int i = 0; i < metrics.size(); i++) {
                Metric metric = metrics.get(i);
                double max =
                        c.servers().stream()
                                .mapToDouble(s -> s.series(metric).max())
                                .max()
                                .orElseThrow();
                addBar(
                        columnX(i),
                        server.series(metric),
                        max > 0 ? BAR_WIDTH / max : 0,
                        color(server));
            }
        }
    }

    private void addBar(int x, Series series, double scale, String color) {
        add(
                "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"15\" fill=\"%s\"/>",
                x, y - 12, series.median() * scale, color);
        double end = x + series.max() * scale;
        add(
                "<path d=\"M%.1f %dv7m0 -3.5H%.1fm0 -3.5v7\" stroke=\"#1f2328\" fill=\"none\"/>",
                x + series.min() * scale, y - 8, end);
        text((int) end + 7, NumberFormatter.format(series.median()), "");
    }

    private void addFooter(Comparison comparison) {
        RunResult environment = comparison.environment();
        y += 32;
        text(
                MARGIN,
                "Bars show the median and whiskers the range of "
                        + environment.text("Repetitions")
                        + ". Each group has its own scale. The bare relay only forwards bytes.",
                MUTED);
        y += 16;
        text(MARGIN, environment.text("Software") + ". " + environment.text("Date") + ".", MUTED);
        y += 16;
        text(
                MARGIN,
                environment.text("Machine") + ". The server and the load driver use one core each.",
                MUTED);
        if (comparison.wasMachineBusy()) {
            y += 16;
            text(
                    MARGIN,
                    "Other processes were busy during this run, so the figures are unreliable.",
                    MUTED + BOLD);
        }
    }

    private static int columnX(int column) {
        return FIRST_COLUMN + column * COLUMN_WIDTH;
    }

    private static String color(Server server) {
        if (server.name().startsWith("Patchbay")) {
            return "#4493f8";
        }
        return server.name().startsWith("NATS") ? "#e8a33d" : "#b7bfc7";
    }

    private void text(int x, String text, String attributes) {
        add("<text x=\"%d\" y=\"%d\"%s>%s</text>", x, y, attributes, escape(text));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the Error Prone annotations are not a dependency
    private void add(String format, Object... arguments) {
        body.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
