package io.patchbay.json;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;

import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads and writes complete JSON documents. Thread-safe. */
public final class Json {
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .build();

    private static final int SMALL_BASE_BYTES = 256 << 10;
    private static final int SMALL_EXPANSION = 4;

    /** Output exists in the writer's buffer and in the result. */
    private static final int OUTPUT_COPIES = 2;

    private static final int MAX_DOUBLE_LENGTH = 24;

    /** Matches a source location embedded in a Jackson error message. */
    private static final Pattern SOURCE_LOCATION =
            Pattern.compile("\\[Source: .*?line: (\\d+), column: (\\d+)]");

    private Json() {}

    /**
     * Like {@link #read(byte[])}, for a document from a peer. Keep the budget open while the result
     * is in use.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    public static @Nullable Object readUntrusted(byte[] json, DecodeBudget budget)
            throws InvalidJsonException {
        budget.reserveAhead(json.length);
        // A factory retains thousands of member names of any length, so each document gets its own.
        return read(JSON.copy(), json, budget);
    }

    /**
     * Reads a token or a similar document from a peer without an account. The caller must limit its
     * length, and must not keep the result while it waits.
     *
     * @throws InvalidJsonException also if the values need more than 256 KiB plus four times the
     *     length
     */
    public static @Nullable Object readSmall(byte[] json) throws InvalidJsonException {
        return read(json, SMALL_BASE_BYTES + (long) SMALL_EXPANSION * json.length);
    }

    /**
     * Like {@link #read(byte[])}, for a document that may have been stored with a larger heap.
     *
     * @throws InvalidJsonException also if the values need more memory than the limit
     */
    public static @Nullable Object read(byte[] json, long limitBytes) throws InvalidJsonException {
        try {
            return readUntrusted(json, new DecodeBudget(limitBytes));
        } catch (DecodeLimitException e) {
            throw new InvalidJsonException(String.valueOf(e.getMessage()), true);
        }
    }

    /**
     * Parses a document into insertion-ordered maps, lists, strings, booleans, {@code null} and
     * numbers ({@code Integer}, {@code Long}, {@code BigInteger} or {@code Double}).
     *
     * @throws InvalidJsonException if the document is empty or malformed, or has duplicate keys or
     *     trailing content
     */
    public static @Nullable Object read(byte[] json) throws InvalidJsonException {
        return read(json, Long.MAX_VALUE);
    }

    private static @Nullable Object read(JsonFactory factory, byte[] json, DecodeBudget budget)
            throws InvalidJsonException {
        try (JsonParser parser = factory.createParser(json)) {
            if (parser.nextToken() == null) {
                throw invalid(parser.currentTokenLocation(), "the document is empty");
            }
            Object root = readValue(parser, budget);
            if (parser.nextToken() != null) {
                throw invalid(parser.currentTokenLocation(), "nothing may follow the document");
            }
            return root;
        } catch (JacksonException e) {
            throw invalid(e.getLocation(), e.getOriginalMessage());
        } catch (IOException e) {
            throw invalid(null, "invalid character encoding");
        }
    }

    private static InvalidJsonException invalid(@Nullable JsonLocation location, String message) {
        String problem =
                "expected JSON, "
                        + SOURCE_LOCATION.matcher(message).replaceAll("line $1, column $2");
        if (location == null) {
            return new InvalidJsonException(problem, false);
        }
        String position = "line " + location.getLineNr() + ", column " + location.getColumnNr();
        return new InvalidJsonException(position + ": " + problem, false);
    }

    private static @Nullable Object readValue(JsonParser parser, DecodeBudget budget)
            throws IOException {
        Object value =
                switch (parser.currentToken()) {
                    case START_OBJECT -> readObject(parser, budget);
                    case START_ARRAY -> readArray(parser, budget);
                    case VALUE_STRING -> parser.getText();
                    case VALUE_TRUE -> true;
                    case VALUE_FALSE -> false;
                    case VALUE_NULL -> null;
                    default -> parser.getNumberValue();
                };
        budget.chargeValue(value);
        return value;
    }

    @SuppressWarnings("NullAway") // JSON values may be null.
    private static Object readObject(JsonParser parser, DecodeBudget budget) throws IOException {
        var object = new LinkedHashMap<String, Object>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.currentName();
            budget.chargeEntry(key);
            parser.nextToken();
            object.put(key, readValue(parser, budget));
        }
        return object;
    }

    @SuppressWarnings("NullAway") // JSON values may be null.
    private static Object readArray(JsonParser parser, DecodeBudget budget) throws IOException {
        var array = new ArrayList<Object>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(readValue(parser, budget));
        }
        return array;
    }

    /**
     * Serializes a value as UTF-8 JSON, with fields in map iteration order. Byte arrays follow the
     * WAMP convention of a NUL character followed by Base64. Unsupported types are written as
     * strings.
     */
    public static byte[] write(@Nullable Object value) {
        return serialize(value, null);
    }

    /**
     * Like {@link #write(Object)}, for values that a peer controls.
     *
     * @throws DecodeLimitException if the output exceeds the budget
     */
    public static byte[] write(@Nullable Object value, DecodeBudget budget) {
        chargeOutput(value, budget);
        return write(value);
    }

    /**
     * Charges the memory for writing a value as JSON or in a more compact format. The output can be
     * much larger than the value, because of escapes and of parts that occur repeatedly.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    public static void chargeOutput(@Nullable Object value, DecodeBudget budget) {
        long length =
                switch (value) {
                    case String text -> escapedLength(text);
                    case Long number ->
                            2 + (Long.SIZE - Long.numberOfLeadingZeros(Math.abs(number))) / 3;
                    case Double number -> MAX_DOUBLE_LENGTH;
                    case byte[] binary -> escapedLength("\0") + 4L * Math.ceilDiv(binary.length, 3);
                    case Map<?, ?> object -> {
                        for (var member : object.entrySet()) {
                            chargeOutput(member.getKey(), budget);
                            chargeOutput(member.getValue(), budget);
                        }
                        yield 2;
                    }
                    case Collection<?> array -> {
                        for (Object item : array) {
                            chargeOutput(item, budget);
                        }
                        yield 2;
                    }
                    case null, default -> escapedLength(String.valueOf(value));
                };
        budget.charge(OUTPUT_COPIES * (length + 1)); // with a separator
    }

    private static long escapedLength(String text) {
        long length = 2L + text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\' || c == '\n') {
                length++;
            } else if (c < ' ' || Character.isSurrogate(c)) {
                length += 5;
            } else if (c >= 0x80) {
                length += 2;
            }
        }
        return length;
    }

    /** Like {@link #write(Object)}, with one member or item per line. */
    public static String indented(@Nullable Object value) {
        Separators separators =
                Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withObjectEmptySeparator("")
                        .withArrayEmptySeparator("");
        var printer =
                new DefaultPrettyPrinter(separators)
                        .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);
        return new String(serialize(value, printer), StandardCharsets.UTF_8);
    }

    private static byte[] serialize(@Nullable Object value, @Nullable PrettyPrinter printer) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = JSON.createGenerator(bytes).setPrettyPrinter(printer)) {
            write(value, generator);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Not expected when writing to memory.
        }
        return bytes.toByteArray();
    }

    /** Serializes a value with sorted keys, so that equal values produce identical bytes. */
    public static byte[] canonical(@Nullable Object value) {
        return write(sorted(value));
    }

    private static @Nullable Object sorted(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> object -> {
                var sorted = new TreeMap<String, @Nullable Object>();
                object.forEach((key, member) -> sorted.put(String.valueOf(key), sorted(member)));
                yield sorted;
            }
            case Collection<?> array -> {
                var items = new ArrayList<@Nullable Object>(array.size());
                array.forEach(item -> items.add(sorted(item)));
                yield items;
            }
            case null, default -> value;
        };
    }

    private static void write(@Nullable Object value, JsonGenerator generator) throws IOException {
        switch (value) {
            case null -> generator.writeNull();
            case Map<?, ?> object -> {
                generator.writeStartObject();
                for (var member : object.entrySet()) {
                    generator.writeFieldName(String.valueOf(member.getKey()));
                    write(member.getValue(), generator);
                }
                generator.writeEndObject();
            }
            case Collection<?> array -> {
                generator.writeStartArray();
                for (Object item : array) {
                    write(item, generator);
                }
                generator.writeEndArray();
            }
            case Boolean bool -> generator.writeBoolean(bool);
            case Integer number -> generator.writeNumber(number);
            case Long number -> generator.writeNumber(number);
            case Double number -> generator.writeNumber(number);
            case BigInteger number -> generator.writeNumber(number);
            case BigDecimal number -> generator.writeNumber(number);
            case byte[] binary ->
                    generator.writeString("\0" + Base64.getEncoder().encodeToString(binary));
            default -> generator.writeString(value.toString());
        }
    }
}
