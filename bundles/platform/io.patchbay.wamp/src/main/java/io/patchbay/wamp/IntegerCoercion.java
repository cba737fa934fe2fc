package io.patchbay.wamp;

import org.jspecify.annotations.Nullable;

/** Coerces decoded numbers to integers. Some clients encode integers above 2^32 as floats. */
public final class IntegerCoercion {
    private IntegerCoercion() {}

    /**
     * Returns a {@code Long} unchanged, and converts any other integral number with a magnitude of
     * at most 2^53. Returns {@code null} for all other values.
     */
    public static @Nullable Long toLong(@Nullable Object value) {
        return switch (value) {
            case Long number -> number;
            case Number number when isExactInteger(number.doubleValue()) -> number.longValue();
            case null, default -> null;
        };
    }

    private static boolean isExactInteger(double number) {
        return number == Math.rint(number) && Math.abs(number) <= Ids.MAX;
    }
}
