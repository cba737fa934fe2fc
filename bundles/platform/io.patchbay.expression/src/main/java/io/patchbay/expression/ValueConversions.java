package io.patchbay.expression;

import io.patchbay.expression.Operator.InvalidOperandException;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Type checks and conversions for operands. */
final class ValueConversions {
    /**
     * The maximum number of digits. Larger exponents are rejected before the number is expanded.
     */
    private static final int MAX_DIGITS = 400;

    private ValueConversions() {}

    /**
     * Converts a value to a string: strings are unchanged, byte arrays become Base64, and other
     * values become JSON.
     */
    static String asString(@Nullable Object value) {
        return switch (value) {
            case String text -> text;
            case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
            case Map<?, ?> map -> json(map);
            case Collection<?> list -> json(list);
            case null, default -> String.valueOf(value);
        };
    }

    private static String json(Object value) {
        return new String(Json.write(value), StandardCharsets.UTF_8);
    }

    /** Returns the type name for error messages, which must not reveal values. */
    static String typeName(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case String text -> "text";
            case Number number -> "a number";
            case Boolean bool -> "a boolean";
            case Map<?, ?> map -> "an object";
            case Collection<?> list -> "a list";
            default -> "binary";
        };
    }

    /** Casts a value to a map. As in Bondy, the string {@code $map} denotes the empty map. */
    static Map<?, ?> asMap(@Nullable Object value) {
        if ("$map".equals(value)) {
            return Map.of();
        }
        return value instanceof Map<?, ?> map ? map : typeMismatch("an object", value);
    }

    static List<?> asList(@Nullable Object value) {
        return value instanceof List<?> list ? list : typeMismatch("a list", value);
    }

    static String asKey(@Nullable Object value) {
        return value instanceof String text ? text : typeMismatch("a string key", value);
    }

    static String asText(@Nullable Object value) {
        return value instanceof String text ? text : typeMismatch("text", value);
    }

    /** Converts a whole number within inclusive bounds. */
    static int asInt(@Nullable Object value, int min, int max) {
        try {
            int number = value instanceof Integer parsed ? parsed : asNumber(value).intValueExact();
            if (number >= min && number <= max) {
                return number;
            }
        } catch (ArithmeticException e) {
            // Reported below.
        }
        throw new InvalidOperandException("expected a whole number from " + min + " to " + max);
    }

    /** Converts a number or a numeric string. */
    static BigDecimal asNumber(@Nullable Object value) {
        try {
            BigDecimal number =
                    switch (value) {
                        case BigDecimal decimal -> decimal;
                        case BigInteger integer -> new BigDecimal(integer);
                        case Double real -> BigDecimal.valueOf(real);
                        case Float real -> BigDecimal.valueOf(real);
                        case Number integer -> BigDecimal.valueOf(integer.longValue());
                        case String text when text.length() <= MAX_DIGITS ->
                                new BigDecimal(text.strip());
                        case null, default -> typeMismatch("a number", value);
                    };
            if (Math.abs((long) number.precision() - number.scale()) <= MAX_DIGITS
                    && number.precision() <= 2 * MAX_DIGITS) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        return typeMismatch("a number of at most " + MAX_DIGITS + " digits", value);
    }

    /** Returns the number as a {@code Long} if it fits, and unchanged otherwise. */
    static Number narrow(BigInteger number) {
        return number.bitLength() < Long.SIZE ? (Number) number.longValue() : number;
    }

    static <T> T typeMismatch(String expected, @Nullable Object value) {
        throw new InvalidOperandException("expected " + expected + ", got " + typeName(value));
    }
}
