package io.patchbay.api.internal;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations and sizes, written as a non-negative integer and a case-sensitive unit. */
public final class Units {
    private static final Pattern QUANTITY = Pattern.compile("([0-9]+) *([A-Za-z]*)");
    private static final Map<String, Long> MILLIS =
            Map.of("", 1L, "ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
    private static final Map<String, Long> BYTES =
            Map.of("", 1L, "B", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30);
    private static final long MAX_MILLIS = Long.MAX_VALUE / 1_000_000;

    private Units() {}

    /**
     * Parses a duration in {@code ms} (the default), {@code s}, {@code m}, {@code h} or {@code d}.
     *
     * @return empty if the text is invalid or the duration would overflow {@link Duration#toNanos}
     */
    public static Optional<Duration> parseDuration(String text) {
        return parse(text, MILLIS).filter(millis -> millis <= MAX_MILLIS).map(Duration::ofMillis);
    }

    /**
     * Parses a size in {@code B} (the default), {@code KiB}, {@code MiB} or {@code GiB}. Units such
     * as {@code MB} are invalid because they are ambiguous.
     *
     * @return the number of bytes, or empty if the text is invalid
     */
    public static Optional<Long> parseSize(String text) {
        return parse(text, BYTES);
    }

    /** Returns whether the text is a number without a unit. Zero needs none. */
    public static boolean lacksUnit(String text) {
        return text.strip().matches("0*[1-9][0-9]*");
    }

    private static Optional<Long> parse(String text, Map<String, Long> factors) {
        Matcher matcher = QUANTITY.matcher(text.strip());
        try {
            return Optional.ofNullable(matcher.matches() ? factors.get(matcher.group(2)) : null)
                    .map(factor -> Math.multiplyExact(Long.parseLong(matcher.group(1)), factor));
        } catch (NumberFormatException | ArithmeticException overflow) {
            return Optional.empty();
        }
    }
}
