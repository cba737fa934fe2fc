package io.patchbay.wamp.format;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A streaming writer that encodes one document into an internal buffer. Nesting deeper than {@link
 * ValueReader#MAX_DEPTH} causes an {@link EncodeLimitException}. Reusable; not thread-safe.
 */
public interface ValueWriter {
    /** Discards the current document and starts a new one. */
    void reset();

    /**
     * Returns the buffer that holds the document at [0, {@link #length}). Valid until the next
     * write or reset.
     */
    byte[] buffer();

    int length();

    /**
     * Opens a list.
     *
     * @param size the number of elements, or -1 if unknown
     */
    void beginList(int size);

    void endList();

    /**
     * Opens a map. For each entry, call {@link #writeKey} and then write the value.
     *
     * @param size the number of entries, or -1 if unknown
     */
    void beginMap(int size);

    void writeKey(String key);

    /** Writes a key from bytes that must be valid UTF-8. */
    default void writeKey(byte[] utf8, int offset, int length) {
        writeKey(new String(utf8, offset, length, StandardCharsets.UTF_8));
    }

    void endMap();

    /**
     * Ends the output inside the outermost list. The caller appends the last {@code count} elements
     * as raw bytes from another document of this format, delimited by {@link ValueReader#tailEnd}.
     * If {@code count} is 0, the list is closed.
     */
    void endWithTail(int count);

    void writeNull();

    void writeBoolean(boolean value);

    void writeLong(long value);

    /** Writes an integer, or the nearest {@code double} if the format cannot represent it. */
    void writeBigInteger(BigInteger value);

    /** Writes a decimal, or the nearest {@code double} if the format has no exact decimals. */
    default void writeBigDecimal(BigDecimal value) {
        writeDouble(value.doubleValue());
    }

    /**
     * Writes a floating-point number, or null if the format cannot represent it, as with NaN in
     * JSON.
     */
    void writeDouble(double value);

    /** Writes a string. Unpaired surrogates become question marks. */
    void writeString(String value);

    /** Writes a string from bytes that must be valid UTF-8. */
    default void writeString(byte[] utf8, int offset, int length) {
        writeString(new String(utf8, offset, length, StandardCharsets.UTF_8));
    }

    void writeBinary(byte[] value);

    default void writeBinary(byte[] data, int offset, int length) {
        writeBinary(Arrays.copyOfRange(data, offset, offset + length));
    }

    /**
     * Writes any value that {@link ValueReader#read} returns, or any other {@link Number}. Other
     * objects are written as strings.
     */
    default void write(@Nullable Object value) {
        switch (value) {
            case null -> writeNull();
            case Boolean bool -> writeBoolean(bool);
            case String string -> writeString(string);
            case Long number -> writeLong(number);
            case Integer number -> writeLong(number);
            case Short number -> writeLong(number);
            case Byte number -> writeLong(number);
            case BigInteger number -> writeBigInteger(number);
            case BigDecimal number -> writeBigDecimal(number);
            case Number number -> writeDouble(number.doubleValue());
            case byte[] binary -> writeBinary(binary);
            case List<?> list -> {
                beginList(list.size());
                list.forEach(this::write);
                endList();
            }
            case Map<?, ?> map -> {
                beginMap(map.size());
                map.forEach(
                        (key, item) -> {
                            writeKey(String.valueOf(key));
                            write(item);
                        });
                endMap();
            }
            default -> writeString(value.toString());
        }
    }
}
