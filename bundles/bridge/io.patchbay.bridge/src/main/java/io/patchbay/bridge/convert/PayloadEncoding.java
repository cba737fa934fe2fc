package io.patchbay.bridge.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.json.Json;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.Utf8;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;

/**
 * Encodes and decodes the keys or values of broker records. Methods may block, and throw {@link
 * ConnectorException} if the environment is at fault. Not thread-safe.
 */
public interface PayloadEncoding {
    String contentType();

    byte[] write(String topic, @Nullable Object value) throws ConversionException;

    /**
     * Decodes a payload.
     *
     * @throws RuntimeException if the payload of a built-in encoding is malformed
     */
    @Nullable Object read(String topic, byte[] bytes, DecodeBudget budget)
            throws ConversionException;

    /**
     * Returns the built-in encoding with the given name.
     *
     * @throws IllegalStateException if its serializer is currently unavailable
     */
    static PayloadEncoding forName(String name, FormatLookup formats) {
        return switch (name) {
            case "string" -> new Text();
            case "raw" -> new Raw();
            default -> new Document(formats.require(name));
        };
    }

    /**
     * Interprets a filter result: all values except {@code null}, {@code false}, {@code ""} and
     * {@code "false"} are true.
     */
    static boolean isTruthy(@Nullable Object value) {
        return value != null && !"".equals(value) && !"false".equals(value.toString());
    }

    /** Rejects a number that the format would round or replace with null. */
    private static void requireExactNumbers(String format, @Nullable Object value)
            throws ConversionException {
        if ((value instanceof Map<?, ?> map ? map.values() : value)
                instanceof Collection<?> items) {
            for (Object item : items) {
                requireExactNumbers(format, item);
            }
        } else if (value instanceof Number number && !canRepresent(format, number)) {
            throw new ConversionException(
                    "the " + format + " encoding cannot represent the number " + number);
        }
    }

    private static boolean canRepresent(String format, Number number) {
        return switch (number) {
            case Double real -> Double.isFinite(real) || !format.equals("json");
            case BigInteger integer ->
                    !format.equals("msgpack")
                            || integer.bitLength() < (integer.signum() > 0 ? 65 : 64);
            // Up to 17 digits are the usual way to print a double.
            case BigDecimal decimal -> format.equals("json") || decimal.precision() <= 17;
            default -> true;
        };
    }

    /** Encodes a value as one document of a serialization format. */
    final class Document implements PayloadEncoding {
        /** A writer or reader is replaced after a larger value, because it keeps its buffer. */
        static final int MAX_REUSE_BYTES = 4096;

        private final Format format;
        private final String contentType;
        private ValueWriter writer;
        private ValueReader reader;

        Document(Format format) {
            this.format = format;
            this.contentType = "application/" + format.name();
            this.writer = format.newWriter();
            this.reader = format.newReader();
        }

        @Override
        public String contentType() {
            return contentType;
        }

        @Override
        public byte[] write(String topic, @Nullable Object value) throws ConversionException {
            requireExactNumbers(format.name(), value);
            try {
                writer.write(value);
                return Arrays.copyOf(writer.buffer(), writer.length());
            } finally {
                writer.reset();
                if (writer.buffer().length > MAX_REUSE_BYTES) {
                    writer = format.newWriter();
                }
            }
        }

        @Override
        public @Nullable Object read(String topic, byte[] bytes, DecodeBudget budget) {
            if (bytes.length == 0) {
                return null; // an empty payload is a tombstone
            }
            try {
                return LosslessDecoder.decode(format, reader, bytes, budget);
            } finally {
                reader.reset(new byte[0], 0, 0); // releases the record
                if (bytes.length > MAX_REUSE_BYTES) {
                    reader = format.newReader();
                }
            }
        }
    }

    /** Encodes scalars as UTF-8 text, and maps and collections as JSON. */
    final class Text implements PayloadEncoding {
        @Override
        public String contentType() {
            return "text/plain; charset=utf-8";
        }

        @Override
        public byte[] write(String topic, @Nullable Object value) throws ConversionException {
            if (value instanceof byte[] bytes && Utf8.firstInvalid(bytes, 0, bytes.length) >= 0) {
                throw new ConversionException(
                        "the binary value is not valid UTF-8; use the raw encoding");
            }
            return stringify(value).getBytes(UTF_8);
        }

        static String stringify(@Nullable Object value) {
            return switch (value) {
                case null -> "";
                case byte[] bytes -> new String(bytes, UTF_8);
                case Map<?, ?> map -> new String(Json.write(map), UTF_8);
                case Collection<?> list -> new String(Json.write(list), UTF_8);
                default -> value.toString();
            };
        }

        @Override
        public Object read(String topic, byte[] bytes, DecodeBudget budget) {
            budget.charge(2L * bytes.length);
            if (Utf8.firstInvalid(bytes, 0, bytes.length) >= 0) {
                throw new IllegalArgumentException("the payload is not valid UTF-8");
            }
            return new String(bytes, UTF_8);
        }
    }

    /** The default for keys; see {@link RecordFields#toValue}. */
    final class TextOrBinary implements PayloadEncoding {
        @Override
        public String contentType() {
            return "application/octet-stream";
        }

        @Override
        public byte[] write(String topic, @Nullable Object value) {
            return Objects.requireNonNullElse(RecordFields.toBytes(value), new byte[0]);
        }

        @Override
        public @Nullable Object read(String topic, byte[] bytes, DecodeBudget budget) {
            budget.charge(2L * bytes.length);
            return RecordFields.toValue(bytes);
        }
    }

    /** Passes bytes through unchanged. */
    final class Raw implements PayloadEncoding {
        @Override
        public String contentType() {
            return "application/octet-stream";
        }

        @Override
        public byte[] write(String topic, @Nullable Object value) throws ConversionException {
            return switch (value) {
                case null -> new byte[0];
                case byte[] bytes -> bytes;
                case String text -> text.getBytes(UTF_8);
                default ->
                        throw new ConversionException(
                                "raw encoding requires a binary or string value");
            };
        }

        @Override
        public Object read(String topic, byte[] bytes, DecodeBudget budget) {
            return bytes;
        }
    }
}
