package io.patchbay.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;

/** Formats numbers with three significant digits, but at most two decimals. */
final class NumberFormatter {
    private static final MathContext PRECISION = new MathContext(3);

    private NumberFormatter() {}

    static String format(double value) {
        double rounded = BigDecimal.valueOf(value).round(PRECISION).doubleValue();
        String pattern = rounded >= 100 ? "%,.0f" : rounded >= 10 ? "%.1f" : "%.2f";
        return String.format(Locale.ROOT, pattern, rounded);
    }
}
