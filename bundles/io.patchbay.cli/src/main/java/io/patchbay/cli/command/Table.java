package io.patchbay.cli.command;

import io.patchbay.json.Json;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Prints JSON objects as aligned columns with a header on a terminal, and otherwise as
 * tab-separated lines without one.
 *
 * @param columns the path of each column's member, optionally preceded by {@code TITLE=}; the
 *     default title is the last key of the path
 */
public record Table(List<String> columns) {
    /** The width at which a cell is truncated on a terminal, unless it is in the last column. */
    private static final int MAX_CELL_WIDTH = 60;

    private static final int MIN_CELL_WIDTH = 20;

    public static Table of(String... columns) {
        return new Table(List.of(columns));
    }

    /**
     * Prints the items as JSON if the command has {@link Option#JSON}, and otherwise as a table.
     */
    public void print(Invocation invocation, List<?> items) {
        Terminal terminal = invocation.terminal();
        if (invocation.has(Option.JSON)) {
            terminal.println(Json.indented(items));
        } else {
            print(terminal, items);
        }
    }

    /** Returns a table that has the column, at the end if this one lacks it. */
    public Table including(String column) {
        return columns.contains(column)
                ? this
                : new Table(Stream.concat(columns.stream(), Stream.of(column)).toList());
    }

    /** Returns the escaped cells of each item. */
    public List<List<String>> rows(List<?> items) {
        return items.stream()
                .map(item -> columns.stream().map(column -> cell(item, column)).toList())
                .toList();
    }

    private static String cell(Object item, String column) {
        String path = column.substring(column.indexOf('=') + 1);
        Object value = Values.get(item, path);
        if (value instanceof Number time
                && path.matches("time|ts|last_used")
                && time.longValue() > 0) {
            return Instant.ofEpochMilli(time.longValue())
                    .truncatedTo(ChronoUnit.SECONDS)
                    .toString();
        }
        if (value instanceof Double number && Double.isFinite(number)) {
            return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
        }
        return Terminal.escape(Values.text(value));
    }

    private void print(Terminal terminal, List<?> items) {
        var rows = new ArrayList<>(rows(items));
        if (!terminal.isInteractive()) {
            rows.forEach(row -> terminal.out().println(String.join("\t", row)));
        } else if (rows.isEmpty()) {
            terminal.info("No entries.");
        } else {
            rows.addFirst(columns.stream().map(Table::title).toList());
            align(rows, MAX_CELL_WIDTH).forEach(terminal.out()::println);
        }
        terminal.out().flush();
    }

    private static String title(String column) {
        return column.replaceFirst("=.*", "")
                .replaceFirst(".*\\.", "")
                .replace('_', ' ')
                .toUpperCase(Locale.ROOT);
    }

    /**
     * Returns the header and the rows as lines that do not wrap. Columns that do not fit are left
     * out, from the right.
     *
     * @param essential a column that is kept in any case
     */
    public List<String> fit(List<?> items, int width, String essential) {
        var cells = new ArrayList<>(rows(items));
        cells.addFirst(columns.stream().map(Table::title).toList());
        List<String> lines =
                align(cells, Math.clamp(width * 2L / 5, MIN_CELL_WIDTH, MAX_CELL_WIDTH));
        if (columns.size() <= 2 || lines.stream().allMatch(line -> line.length() <= width)) {
            return lines.stream()
                    .map(line -> line.substring(0, Math.min(width, line.length())))
                    .toList();
        }
        var fewer = new ArrayList<>(columns);
        fewer.remove(columns.size() - (columns.getLast().equals(essential) ? 2 : 1));
        return new Table(fewer).fit(items, width, essential);
    }

    private List<String> align(List<List<String>> rows, int maxCellWidth) {
        var lines = new ArrayList<String>();
        int[] widths = new int[columns.size() - 1];
        for (List<String> row : rows) {
            Arrays.setAll(widths, i -> Math.clamp(row.get(i).length(), widths[i], maxCellWidth));
        }
        for (List<String> row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = row.get(i);
                line.append(
                                cell.length() > widths[i]
                                        ? cell.substring(0, widths[i] - 3) + "..."
                                        : cell + " ".repeat(widths[i] - cell.length()))
                        .append("  ");
            }
            lines.add(line.append(row.getLast()).toString().stripTrailing());
        }
        return lines;
    }
}
