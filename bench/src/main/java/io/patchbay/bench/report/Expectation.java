package io.patchbay.bench.report;

import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A metric to report, with an optional threshold: {@code metric}, {@code metric<=limit} or {@code
 * metric>=limit}.
 */
record Expectation(String metric, boolean isUpperBound, OptionalDouble limit) {
    private static final Pattern SYNTAX = Pattern.compile("(\\w+)(?:([<>])=([0-9.]+))?");

    static Expectation parse(String text) {
        Matcher m = SYNTAX.matcher(text);
        if (!m.matches()) {
            throw new IllegalArgumentException(
                    "expected metric, metric<=limit or metric>=limit, got " + text);
        }
        boolean isUpperBound = !">".equals(m.group(2));
        String limit = m.group(3);
        return new Expectation(
                m.group(1),
                isUpperBound,
                limit == null
                        ? OptionalDouble.empty()
                        : OptionalDouble.of(Double.parseDouble(limit)));
    }

    /** Formats the threshold with a pass or fail mark for {@code value}. */
    String verdict(double value) {
        if (limit.isEmpty()) {
            return "–";
        }
        double bound = limit.getAsDouble();
        boolean satisfied = isUpperBound ? value <= bound : value >= bound;
        return (isUpperBound ? "≤ " : "≥ ")
                + NumberFormatter.format(bound)
                + (satisfied ? " ✓" : " ✗");
    }
}
