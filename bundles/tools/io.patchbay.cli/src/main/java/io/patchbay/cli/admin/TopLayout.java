package io.patchbay.cli.admin;

import io.patchbay.cli.command.Screen;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.command.Values;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.NumberFormat;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The columns of a view of {@code top}, and their layout on a screen.
 *
 * @param defaultSort the field by which the router sorts unless it is given another
 * @param required the columns that fit on a screen of 80 characters
 * @param optional further columns, the most useful first
 */
record TopLayout(String defaultSort, List<String> required, List<String> optional) {
    private static final String PENDING = "pending_calls/pending_invocations";

    static final TopLayout SESSIONS =
            new TopLayout(
                    "rate_in",
                    List.of(
                            "authid",
                            "session",
                            "in/s=rate_in",
                            "out/s=rate_out",
                            "queue=queue_bytes",
                            "dropped",
                            "pending=" + PENDING),
                    List.of(
                            "realm",
                            "node",
                            "bytes in/s=byte_rate_in",
                            "bytes out/s=byte_rate_out",
                            "age"));
    static final TopLayout URIS =
            new TopLayout(
                    "rate",
                    List.of("uri", "rate", "err/s=error_rate", "mean_ms", "last_error"),
                    List.of("realm", "max_ms", "bytes/s=byte_rate", "kind", "count", "errors"));

    /** The lines below the table: a warning and that of the cursor. */
    private static final int FOOTER_LINES = 2;

    static TopLayout totalsBy(String column) {
        return new TopLayout(
                "publications",
                List.of(
                        column,
                        "sessions",
                        "calls",
                        "errors=call_errors",
                        "publications",
                        "dropped",
                        "denials"),
                List.of("task_ms", "failed_logins", "disconnects", "bytes/s=payload_bytes"));
    }

    /** Returns all columns, including the one by which the rows are sorted. */
    Table table(String sort) {
        return new Table(Stream.concat(required.stream(), optional.stream()).toList())
                .including(columnOf(sort));
    }

    private static String columnOf(String sort) {
        return sort.startsWith("pending_") ? PENDING : sort;
    }

    /** Returns lines that neither wrap nor scroll, which would hide the busiest rows. */
    List<String> render(List<?> items, @Nullable Object totals, String sort, Screen.Size screen) {
        Object latest = abbreviate(JsonValues.asArray(JsonValues.get(totals, "history")).getLast());
        var lines = new ArrayList<String>();
        lines.add(
                "%tT  nodes: %d  sessions: %s  (press q to quit)"
                        .formatted(
                                LocalTime.now(),
                                JsonValues.asArray(JsonValues.get(totals, "nodes")).size(),
                                Values.text(latest, "sessions")));
        lines.add(
                "calls/s: %s  errors/s: %s  publications/s: %s  drops/s: %s"
                        .formatted(
                                Values.text(latest, "calls"),
                                Values.text(latest, "call_errors"),
                                Values.text(latest, "publications"),
                                Values.text(latest, "dropped")));
        lines.add(equals(SESSIONS) ? "pending: calls made/invocations to answer" : "");
        int rows = Math.max(1, screen.rows() - lines.size() - 1 - FOOTER_LINES);
        List<?> visible = items.stream().limit(rows).map(TopLayout::abbreviate).toList();
        lines.addAll(table(sort).fit(visible, screen.columns(), required.size(), columnOf(sort)));
        return lines.stream()
                .map(line -> line.substring(0, Math.min(screen.columns(), line.length())))
                .toList();
    }

    /** Returns a row with short numbers, such as 1.23M. */
    private static Map<String, @Nullable Object> abbreviate(Object item) {
        Map<String, @Nullable Object> row = JsonValues.toMap(item);
        row.replaceAll(
                (key, value) ->
                        value instanceof Number number && !key.equals("session")
                                ? format(number)
                                : value);
        return row;
    }

    private static String format(Number number) {
        var rounded = new BigDecimal(number.doubleValue(), new MathContext(3));
        if (rounded.doubleValue() < 1000) {
            return rounded.stripTrailingZeros().toPlainString();
        }
        NumberFormat compact =
                NumberFormat.getCompactNumberInstance(Locale.US, NumberFormat.Style.SHORT);
        compact.setMaximumFractionDigits(2);
        return compact.format(rounded.doubleValue());
    }
}
