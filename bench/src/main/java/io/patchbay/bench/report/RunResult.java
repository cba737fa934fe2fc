package io.patchbay.bench.report;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The result of one run: the fields of a flat JSON object, as strings. */
record RunResult(Map<String, String> fields) {
    private static final Pattern FIELD =
            Pattern.compile("\"([^\"]+)\": (?:\"((?:[^\"\\\\]|\\\\.)*)\"|([^,}]+))");

    static RunResult parse(String line) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (Matcher m = FIELD.matcher(line); m.find(); ) {
            fields.put(m.group(1), m.group(2) != null ? m.group(2) : m.group(3));
        }
        return new RunResult(fields);
    }

    /** Returns the value of a field, or an empty string if it is absent. */
    String text(String field) {
        return fields.getOrDefault(field, "");
    }

    /** Returns the numeric value of a field, or empty if it is absent or {@code null}. */
    OptionalDouble number(String field) {
        String text = text(field);
        return text.isEmpty() || text.equals("null")
                ? OptionalDouble.empty()
                : OptionalDouble.of(Double.parseDouble(text));
    }

    /** Returns whether the run completed operations, without errors or lost messages. */
    boolean isValid() {
        return !fields.containsKey("failure")
                && number("errors").orElse(0) == 0
                && number("lost").orElse(0) == 0
                && number(Metric.CPU.field(this)).isPresent();
    }
}
