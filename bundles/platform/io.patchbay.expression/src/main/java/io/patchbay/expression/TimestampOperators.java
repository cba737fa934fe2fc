package io.patchbay.expression;

import static io.patchbay.expression.ValueConversions.asNumber;
import static io.patchbay.expression.ValueConversions.asText;

import io.patchbay.expression.Operator.InvalidOperandException;

import org.jspecify.annotations.Nullable;

import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;

/** The operators that convert between text and timestamps in milliseconds since the epoch. */
final class TimestampOperators {
    private static final int MAX_PATTERN_LENGTH = 128;
    private static final int MAX_TEXT_LENGTH = 512;
    private static final String ISO = "iso";

    /** RFC 3339 with a constant width, so that timestamps in one zone sort as text. */
    private static final DateTimeFormatter RFC_3339 =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    static final List<Operator> ALL =
            List.of(
                    Operator.of(
                            "timestamp:format",
                            0,
                            2,
                            TimestampOperators::format,
                            pattern -> formatter(pattern, RFC_3339),
                            TimestampOperators::zone),
                    Operator.of(
                            "timestamp:parse",
                            0,
                            2,
                            TimestampOperators::parse,
                            pattern -> formatter(pattern, DateTimeFormatter.ISO_DATE_TIME),
                            TimestampOperators::zone));

    private TimestampOperators() {}

    private static DateTimeFormatter formatter(@Nullable Object argument, DateTimeFormatter iso) {
        String pattern = asText(argument);
        if (pattern.equals(ISO)) {
            return iso;
        }
        if (pattern.length() > MAX_PATTERN_LENGTH) {
            throw new InvalidOperandException(
                    "the pattern has more than " + MAX_PATTERN_LENGTH + " characters");
        }
        try {
            // A string literal cannot contain the single quotes that enclose literal text.
            return new DateTimeFormatterBuilder()
                    .appendPattern(pattern.replace('`', '\''))
                    .parseDefaulting(ChronoField.ERA, 1) // lets strict parsing resolve yyyy
                    .toFormatter(Locale.ENGLISH)
                    .withResolverStyle(ResolverStyle.STRICT);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new InvalidOperandException("invalid date pattern: " + e.getMessage());
        }
    }

    private static ZoneId zone(@Nullable Object argument) {
        try {
            return ZoneId.of(asText(argument));
        } catch (DateTimeException e) {
            throw new InvalidOperandException(
                    "unknown time zone, expected an ID such as UTC, Europe/Paris or +02:00");
        }
    }

    private static DateTimeFormatter formatterOf(
            List<@Nullable Object> args, DateTimeFormatter fallback) {
        return !args.isEmpty() && args.getFirst() instanceof DateTimeFormatter given
                ? given
                : fallback;
    }

    private static ZoneId zoneOf(List<@Nullable Object> args) {
        return args.size() == 2 && args.getLast() instanceof ZoneId zone ? zone : ZoneOffset.UTC;
    }

    private static String format(@Nullable Object value, List<@Nullable Object> args) {
        try {
            long millis = asNumber(value).setScale(0, RoundingMode.FLOOR).longValueExact();
            return formatterOf(args, RFC_3339)
                    .format(Instant.ofEpochMilli(millis).atZone(zoneOf(args)));
        } catch (ArithmeticException | DateTimeException e) {
            throw new InvalidOperandException("the timestamp is out of range");
        }
    }

    /** Parses a date with an optional time. The zone applies only if the text has none. */
    private static Long parse(@Nullable Object value, List<@Nullable Object> args) {
        String text = asText(value);
        if (text.length() > MAX_TEXT_LENGTH) {
            throw notATimestamp();
        }
        try {
            TemporalAccessor parsed =
                    formatterOf(args, DateTimeFormatter.ISO_DATE_TIME).parse(text);
            if (parsed.isSupported(ChronoField.INSTANT_SECONDS)) {
                return Instant.from(parsed).toEpochMilli();
            }
            LocalTime time = parsed.query(TemporalQueries.localTime());
            if (time == null && hasPartialTime(parsed)) {
                throw notATimestamp();
            }
            ZoneId zone = parsed.query(TemporalQueries.zone());
            return LocalDate.from(parsed)
                    .atTime(time == null ? LocalTime.MIDNIGHT : time)
                    .atZone(zone == null ? zoneOf(args) : zone)
                    .toInstant()
                    .toEpochMilli();
        } catch (ArithmeticException | DateTimeException e) {
            throw notATimestamp();
        }
    }

    /** Detects time fields that do not resolve, such as {@code hh} without AM or PM. */
    private static boolean hasPartialTime(TemporalAccessor parsed) {
        for (ChronoField field : ChronoField.values()) {
            if (field.isTimeBased() && parsed.isSupported(field)) {
                return true;
            }
        }
        return false;
    }

    private static InvalidOperandException notATimestamp() {
        return new InvalidOperandException("the text is not a timestamp in the expected format");
    }
}
