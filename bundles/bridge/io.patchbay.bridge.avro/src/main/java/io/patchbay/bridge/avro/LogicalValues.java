package io.patchbay.bridge.avro;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.ScalarMapping;

import org.apache.avro.Conversions;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Converts between Avro's logical types and exact WAMP values: decimal strings, UUID strings and
 * ISO 8601 dates and times. Unknown or invalid logical types are treated as their underlying type,
 * as the specification requires.
 */
final class LogicalValues {
    /** Limits decimals, because converting them to and from text takes quadratic time. */
    private static final int MAX_DECIMAL_DIGITS = 1000;

    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final List<String> DURATION_FIELDS = List.of("months", "days", "milliseconds");
    private static final Pattern TEXT_TYPES =
            Pattern.compile("(big-)?decimal|uuid|date|(time|(local-)?timestamp)-.*");
    private static final Conversions.BigDecimalConversion BIG_DECIMAL =
            new Conversions.BigDecimalConversion();

    private LogicalValues() {}

    /** Returns whether the schema has a logical type whose WAMP value is a string. */
    static boolean isText(Schema schema) {
        return schema.getLogicalType() != null && TEXT_TYPES.matcher(nameOf(schema)).matches();
    }

    static boolean isDuration(Schema schema) {
        return nameOf(schema).equals("duration");
    }

    private static String nameOf(Schema schema) {
        LogicalType type = schema.getLogicalType();
        return type == null ? "" : type.getName();
    }

    private static long nanosPerUnit(String type) {
        return type.endsWith("millis") ? 1_000_000 : type.endsWith("micros") ? 1000 : 1;
    }

    /** Returns the WAMP value of an {@code int} or {@code long}. */
    static Object fromInteger(Schema schema, long raw, ScalarMapping scalars)
            throws InvalidDataException {
        if (!isText(schema)) {
            return schema.getType() == Schema.Type.LONG ? scalars.fromInt64(raw) : (Object) raw;
        }
        String type = nameOf(schema);
        if (type.equals("date")) {
            return LocalDate.ofEpochDay(raw).toString();
        }
        long unit = nanosPerUnit(type);
        long perSecond = NANOS_PER_SECOND / unit;
        Instant instant = Instant.ofEpochSecond(raw / perSecond, raw % perSecond * unit);
        if (type.startsWith("timestamp")) {
            return instant.toString();
        }
        LocalDateTime local = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
        if (type.startsWith("local")) {
            return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local);
        }
        if (!local.toLocalDate().equals(LocalDate.EPOCH)) {
            throw new InvalidDataException("the time of day is out of range");
        }
        return DateTimeFormatter.ISO_LOCAL_TIME.format(local);
    }

    /** Returns the WAMP value of {@code bytes} or a {@code fixed}. */
    static Object fromBytes(Schema schema, byte[] raw) throws InvalidDataException {
        ByteBuffer bytes = ByteBuffer.wrap(raw);
        return switch (nameOf(schema)) {
            case "decimal" -> {
                int scale = ((LogicalTypes.Decimal) schema.getLogicalType()).getScale();
                BigDecimal number = toDecimal(raw, scale);
                yield scale > MAX_DECIMAL_DIGITS ? number.toString() : number.toPlainString();
            }
            case "big-decimal" -> readBigDecimal(raw).toString();
            case "uuid" -> new UUID(bytes.getLong(), bytes.getLong()).toString();
            case "duration" -> {
                bytes.order(ByteOrder.LITTLE_ENDIAN);
                var fields = new LinkedHashMap<String, Object>();
                DURATION_FIELDS.forEach(
                        it -> fields.put(it, Integer.toUnsignedLong(bytes.getInt())));
                yield fields;
            }
            default -> raw;
        };
    }

    /** Reads the unscaled value and the scale, without trusting the declared length. */
    private static BigDecimal readBigDecimal(byte[] raw) throws InvalidDataException {
        try {
            BinaryDecoder in = DecoderFactory.get().binaryDecoder(raw, null);
            byte[] unscaled = new byte[Math.clamp(in.readLong(), 0, raw.length)];
            in.readFixed(unscaled);
            return toDecimal(unscaled, in.readInt());
        } catch (IOException e) {
            throw new InvalidDataException("the big-decimal is malformed");
        }
    }

    private static BigDecimal toDecimal(byte[] unscaled, int scale) throws InvalidDataException {
        if (unscaled.length == 0 || unscaled.length > MAX_DECIMAL_DIGITS / 2) {
            throw new InvalidDataException("the decimal is empty or has too many digits");
        }
        return new BigDecimal(new BigInteger(unscaled), scale);
    }

    /** Converts a logical value to its underlying type. Returns other values unchanged. */
    static @Nullable Object toRaw(Schema schema, @Nullable Object value)
            throws InvalidDataException {
        String type = nameOf(schema);
        try {
            if (type.endsWith("decimal") && (value instanceof Number || value instanceof String)) {
                return decimalToBytes(schema, value.toString());
            } else if (value instanceof Map<?, ?> fields && isDuration(schema)) {
                return durationToBytes(fields);
            } else if (value instanceof String text && isText(schema)) {
                return type.equals("uuid") ? uuidToRaw(schema, text) : timeToRaw(type, text);
            }
            return value;
        } catch (DateTimeException | ArithmeticException | IllegalArgumentException e) {
            throw new InvalidDataException("expected a " + type + " that fits without rounding");
        }
    }

    private static byte[] decimalToBytes(Schema schema, String text) {
        if (text.length() > 2 * MAX_DECIMAL_DIGITS) {
            throw new ArithmeticException();
        }
        var number = new BigDecimal(text);
        if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
            ByteBuffer encoded = BIG_DECIMAL.toBytes(number, schema, schema.getLogicalType());
            return Arrays.copyOfRange(encoded.array(), encoded.position(), encoded.limit());
        }
        // Checked first, because rescaling a number such as 1e999999999 exhausts the heap.
        if (Math.abs((long) number.scale() - decimal.getScale()) > MAX_DECIMAL_DIGITS) {
            throw new ArithmeticException();
        }
        BigDecimal scaled = number.setScale(decimal.getScale(), RoundingMode.UNNECESSARY);
        if (scaled.precision() > decimal.getPrecision()) {
            throw new ArithmeticException();
        }
        return schema.getType() == Schema.Type.FIXED
                ? new Conversions.DecimalConversion().toFixed(scaled, schema, decimal).bytes()
                : scaled.unscaledValue().toByteArray();
    }

    private static byte[] durationToBytes(Map<?, ?> fields) throws InvalidDataException {
        if (fields.size() != DURATION_FIELDS.size()) {
            throw new InvalidDataException("expected the fields " + DURATION_FIELDS);
        }
        ByteBuffer bytes = ByteBuffer.allocate(12).order(ByteOrder.LITTLE_ENDIAN);
        for (String field : DURATION_FIELDS) {
            bytes.putInt((int) ScalarMapping.toUnsigned(fields.get(field), Integer.SIZE));
        }
        return bytes.array();
    }

    private static Object uuidToRaw(Schema schema, String text) {
        if (!UUID.fromString(text).toString().equalsIgnoreCase(text)) {
            throw new IllegalArgumentException();
        }
        return schema.getType() == Schema.Type.FIXED
                ? HexFormat.of().parseHex(text.replace("-", ""))
                : text;
    }

    private static long timeToRaw(String type, String text) {
        if (type.equals("date")) {
            return LocalDate.parse(text).toEpochDay();
        }
        Instant instant;
        if (type.startsWith("timestamp")) {
            instant = Instant.parse(text);
        } else if (type.startsWith("local")) {
            instant = LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
        } else {
            instant = Instant.EPOCH.plusNanos(LocalTime.parse(text).toNanoOfDay());
        }
        return BigDecimal.valueOf(instant.getEpochSecond())
                .add(BigDecimal.valueOf(instant.getNano(), 9))
                .multiply(BigDecimal.valueOf(NANOS_PER_SECOND / nanosPerUnit(type)))
                .longValueExact();
    }
}
