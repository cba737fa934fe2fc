package io.patchbay.bench.report;

import java.util.Locale;

/** Formats numbers for tables, as integers or with about three significant digits. */
final class NumberFormatter {
    private NumberFormatter() {}

    static String format(double value) {
        double magnitude = Math.abs(value);
        String pattern =
                magnitude >= 100 || value == Math.rint(value)
                        ? "%,.0f"
                        : magnitude >= 10 ? "%.1f" : "%.2f";
        return String.format(Locale.ROOT, pattern, value);
    }
}
