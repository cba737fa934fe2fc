package io.patchbay.bridge.schema;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Maps the scalar types of schemas to WAMP values and back. A value that does not fit its type is
 * rejected instead of being truncated. Thread-safe.
 *
 * @param isInt64String whether 64-bit integers are decoded to strings, for JavaScript clients
 */
public record ScalarMapping(boolean isInt64String) {
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,20}");
    private static final double MAX_EXACT_INTEGER = 0x1p53;

    /** Reads the {@code int64} setting. */
    public static ScalarMapping of(ConfigReader settings) {
        return new ScalarMapping(settings.getChoice("int64", "number", "string").equals("string"));
    }

    /** Returns the WAMP value of a signed 64-bit integer. */
    public Object fromInt64(long value) {
        return isInt64String ? Long.toString(value) : (Object) value;
    }

    /** Returns the WAMP value of an unsigned 64-bit integer. */
    public Object fromUint64(long bits) {
        if (bits >= 0) {
            return fromInt64(bits);
        }
        String digits = Long.toUnsignedString(bits);
        return isInt64String ? digits : new BigInteger(digits);
    }

    /** Returns a number, or a string for NaN and the infinities, which JSON cannot represent. */
    public static Object fromDouble(double value) {
        return Double.isFinite(value) ? (Object) value : Double.toString(value);
    }

    /** Like {@link #fromDouble}, but keeps the shortest decimal form, so that 0.1f yields 0.1. */
    public static Object fromFloat(float value) {
        double shortest = Double.parseDouble(Float.toString(value));
        return fromDouble((float) shortest == value ? shortest : value);
    }

    /** Decodes text and rejects malformed UTF-8. */
    public static String fromUtf8(ByteBuffer bytes) throws InvalidDataException {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw new InvalidDataException("the string is not valid UTF-8");
        }
    }

    /** Converts an integer, an exact floating-point number or a string of digits. */
    public static long toSigned(@Nullable Object value, int bits) throws InvalidDataException {
        BigInteger number = toInteger(value);
        if (number.bitLength() >= bits) {
            throw new InvalidDataException("expected a signed " + bits + "-bit integer");
        }
        return number.longValue();
    }

    /** Like {@link #toSigned}, but returns the bits of an unsigned integer. */
    public static long toUnsigned(@Nullable Object value, int bits) throws InvalidDataException {
        BigInteger number = toInteger(value);
        if (number.signum() < 0 || number.bitLength() > bits) {
            throw new InvalidDataException("expected an unsigned " + bits + "-bit integer");
        }
        return number.longValue();
    }

    private static BigInteger toInteger(@Nullable Object value) throws InvalidDataException {
        return switch (value) {
            case Long number -> BigInteger.valueOf(number);
            case BigInteger number -> number;
            case BigDecimal number when number.stripTrailingZeros().scale() <= 0 ->
                    number.toBigInteger();
            case Number number
                    when !(number instanceof BigDecimal) && isExactInteger(number.doubleValue()) ->
                    BigInteger.valueOf(number.longValue());
            case String text when INTEGER.matcher(text).matches() -> new BigInteger(text);
            case null, default -> throw mismatch("an integer", value);
        };
    }

    private static boolean isExactInteger(double value) {
        return value == Math.rint(value) && Math.abs(value) <= MAX_EXACT_INTEGER;
    }

    /** Converts a number, or a string that {@link #fromDouble} returns. */
    public static double toDouble(@Nullable Object value) throws InvalidDataException {
        return switch (value) {
            case Number number -> number.doubleValue();
            case String text when List.of("NaN", "Infinity", "-Infinity").contains(text) ->
                    Double.parseDouble(text);
            case null, default -> throw mismatch("a number", value);
        };
    }

    /** Like {@link #toDouble}, but rounds to single precision and rejects an overflow. */
    public static float toFloat(@Nullable Object value) throws InvalidDataException {
        double number = toDouble(value);
        if (Double.isFinite(number) && Float.isInfinite((float) number)) {
            throw new InvalidDataException("the number is too large for a float");
        }
        return (float) number;
    }

    /** Casts a value to {@code Boolean}, {@code String}, {@code byte[]}, a list or a map. */
    public static <T> T require(Class<T> type, @Nullable Object value) throws InvalidDataException {
        if (value == null || !type.isInstance(value)) {
            throw mismatch(describe(type), value);
        }
        return type.cast(value);
    }

    /** Creates an exception that names the type of a value but not its content. */
    public static InvalidDataException mismatch(String expected, @Nullable Object value) {
        String actual = value == null ? "null" : describe(value.getClass());
        return new InvalidDataException("expected " + expected + ", found " + actual);
    }

    /** Creates an exception for a map key that is not a field of the schema. */
    public static InvalidDataException unknownField(Object key, String type) {
        String name = key.toString();
        return new InvalidDataException(type + " has no such field")
                .within(name.substring(0, Math.min(name.length(), 64)));
    }

    private static String describe(Class<?> type) {
        if (Map.class.isAssignableFrom(type)) {
            return "an object";
        } else if (List.class.isAssignableFrom(type)) {
            return "an array";
        } else if (Number.class.isAssignableFrom(type)) {
            return "a number";
        } else if (type == byte[].class) {
            return "binary data";
        }
        return type == Boolean.class ? "a boolean" : "a string";
    }
}
