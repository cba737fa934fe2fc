package io.patchbay.cli.command;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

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
 *     default title is the last key of the path. Paths that are joined with a slash share a cell.
 */
public record Table(List<String> columns) {
    /** The width at which a cell is truncated on a terminal, unless it is in the last column. */
    private static final int MAX_CELL_WIDTH = 60;

    /** The length of a session ID. */
    private static final int MIN_CELL_WIDTH = 16;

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
        return columns.stream().map(Table::pathOf).anyMatch(column::equals)
                ? this
                : new Table(Stream.concat(columns.stream(), Stream.of(column)).toList());
    }

    public List<String> titles() {
        return columns.stream().map(Table::title).toList();
    }

    /** Returns the escaped cells of each item. */
    public List<List<String>> rows(List<?> items) {
        return items.stream()
                .map(item -> columns.stream().map(column -> cell(item, column)).toList())
                .toList();
    }

    private static String pathOf(String column) {
        return column.substring(column.indexOf('=') + 1);
    }

    /** A path whose first key names an array selects a member of each element. */
    private static @Nullable Object valueAt(Object item, String path) {
        if (path.contains("/")) {
            return String.join(
                    "/", Stream.of(path.split("/")).map(part -> Values.text(item, part)).toList());
        }
        String[] keys = path.split("\\.", 2);
        if (keys.length == 2 && JsonValues.get(item, keys[0]) instanceof List<?> elements) {
            return elements.stream().map(element -> Values.text(element, keys[1])).toList();
        }
        return JsonValues.get(item, path);
    }

    private static String cell(Object item, String column) {
        String path = pathOf(column);
        Object value = valueAt(item, path);
        if (value instanceof Number time
                && path.matches("time|ts|last_used|deadline")
                && time.longValue() > 0) {
            return Instant.ofEpochMilli(time.longValue())
                    .truncatedTo(ChronoUnit.SECONDS)
                    .toString();
        }
        if (value instanceof Double number && Double.isFinite(number)) {
            return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
        }
        String text = Terminal.escape(Values.text(value));
        return title(column).equals("REALM") ? MasterRealm.withAlias(text) : text;
    }

    private void print(Terminal terminal, List<?> items) {
        var rows = new ArrayList<>(rows(items));
        if (!terminal.isInteractive()) {
            rows.forEach(row -> terminal.out().println(String.join("\t", row)));
        } else if (rows.isEmpty()) {
            terminal.info("No entries.");
        } else {
            rows.addFirst(titles());
            align(rows, MAX_CELL_WIDTH, Integer.MAX_VALUE).forEach(terminal.out()::println);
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
     * Returns the header and the rows as lines that fit a width if possible. First the optional
     * columns are left out, from the right, then long cells are shortened, and then the required
     * columns are left out.
     *
     * @param required the number of leading columns that are not optional
     * @param essential the path of a column that is kept in any case
     */
    public List<String> fit(List<?> items, int width, int required, String essential) {
        var cells = new ArrayList<>(rows(items));
        cells.addFirst(titles());
        int last = columns.size() - (pathOf(columns.getLast()).equals(essential) ? 2 : 1);
        int narrowest = last < required ? MIN_CELL_WIDTH : MAX_CELL_WIDTH;
        List<String> lines = List.of();
        for (int limit = MAX_CELL_WIDTH; limit >= narrowest; limit--) {
            lines = align(cells, limit, limit);
            if (lines.stream().allMatch(line -> line.length() <= width)) {
                return lines;
            }
        }
        if (columns.size() <= 2) {
            return lines;
        }
        var fewer = new ArrayList<>(columns);
        fewer.remove(last);
        return new Table(fewer).fit(items, width, required, essential);
    }

    private List<String> align(List<List<String>> rows, int maxCellWidth, int maxLastWidth) {
        var lines = new ArrayList<String>();
        int[] widths = new int[columns.size() - 1];
        for (List<String> row : rows) {
            Arrays.setAll(widths, i -> Math.clamp(row.get(i).length(), widths[i], maxCellWidth));
        }
        for (List<String> row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = shorten(row.get(i), widths[i]);
                line.append(cell).repeat(' ', widths[i] - cell.length() + 2);
            }
            lines.add(line.append(shorten(row.getLast(), maxLastWidth)).toString().stripTrailing());
        }
        return lines;
    }

    private static String shorten(String cell, int width) {
        return cell.length() > width ? cell.substring(0, width - 3) + "..." : cell;
    }
}
