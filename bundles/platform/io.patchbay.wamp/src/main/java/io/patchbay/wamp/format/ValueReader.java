package io.patchbay.wamp.format;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A pull parser for one document, which lets a caller decode only the head of a message. Reusable
 * through {@link #reset}; not thread-safe.
 *
 * <p>All input that is read or skipped is validated: strings must be UTF-8, nesting must not exceed
 * {@link #MAX_DEPTH}, and lengths must lie within the document. Invalid input, or a value of a type
 * other than the requested one, causes a {@link MalformedDocumentException}. Declared sizes never
 * cause an allocation larger than the document. Any value that {@link #skip} accepts can also be
 * read and copied.
 */
public interface ValueReader {
    /** The maximum nesting depth of lists and maps. */
    int MAX_DEPTH = 128;

    /**
     * Starts a document. The array is not copied and must not be modified while it is being read.
     */
    void reset(byte[] data, int offset, int length);

    /**
     * Starts reading the {@code count} values of a message tail, as if the enclosing list were
     * open.
     *
     * @see #tailEnd
     */
    void resetToTail(byte[] data, int offset, int length, int count);

    /** Returns the index of the next byte to read. */
    int position();

    /**
     * Returns the exclusive end index of the tail, in the form that {@link ValueWriter#endWithTail}
     * expects. In text formats the tail includes the closing bracket. Valid only after the
     * outermost list has been read to its end.
     */
    int tailEnd();

    /** Returns the type of the next value without consuming it. */
    ValueKind peek();

    /**
     * Describes what reading the next value would discard although another decoder may apply it,
     * such as a tag. Consumes nothing, and ignores the elements of a list or map. A reader must
     * override this method if it reads different values of its format as the same value.
     *
     * @return a noun phrase that does not quote the value, such as "a MessagePack extension", or
     *     empty if nothing is discarded
     * @see Ambiguity
     */
    default Optional<String> peekAmbiguity() {
        return Optional.empty();
    }

    /**
     * Like {@link #peekAmbiguity}, for the next map key, which is ambiguous unless it is a string.
     */
    default Optional<String> peekKeyAmbiguity() {
        return peek() == ValueKind.STRING
                ? peekAmbiguity()
                : Optional.of("a key that is not a string");
    }

    /** Enters a list. Read one element each time {@link #hasNext} returns {@code true}. */
    void beginList();

    /**
     * Enters a map. Each time {@link #hasNext} returns {@code true}, call {@link #readKey} and then
     * read the value.
     */
    void beginMap();

    /** Returns the size of the most recently entered list or map, or -1 if it is unknown. */
    int size();

    /**
     * Advances to the next element of the current list or map. If there is none, leaves the
     * container and returns {@code false}. Call it exactly once per element.
     */
    boolean hasNext();

    /**
     * Reads a map key, converting other scalars to strings. Lists and maps are rejected as keys.
     */
    String readKey();

    /** Reads a map key, which must be a string, and converts it. */
    default <T> T readKey(StringConverter<T> converter) {
        return readString(converter);
    }

    void readNull();

    boolean readBoolean();

    /** Reads an {@link ValueKind#INTEGER}. */
    long readLong();

    /** Reads an {@link ValueKind#INTEGER} or {@link ValueKind#BIG_INTEGER}. */
    BigInteger readBigInteger();

    /** Reads a {@link ValueKind#DECIMAL}. */
    double readDouble();

    String readString();

    /** Reads a string and converts it. */
    <T> T readString(StringConverter<T> converter);

    byte[] readBinary();

    /** Validates and skips the next value. */
    void skip();

    /** Validates and skips the next value, which must be a map with string keys. */
    void skipDict();

    /** Checks that the entire document has been consumed. */
    void end();

    /** Decodes the next value within the default {@link DecodeBudget}. */
    default @Nullable Object read() {
        return read(new DecodeBudget());
    }

    /**
     * Decodes the next value and charges it to the budget.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    default @Nullable Object read(DecodeBudget budget) {
        Object value =
                switch (peek()) {
                    case NULL -> {
                        readNull();
                        yield null;
                    }
                    case BOOLEAN -> readBoolean();
                    case INTEGER -> readLong();
                    case BIG_INTEGER -> readBigInteger();
                    case DECIMAL -> readDouble();
                    case STRING -> readString();
                    case BINARY -> readBinary();
                    case LIST -> readList(budget);
                    case MAP -> readMap(budget);
                };
        budget.chargeValue(value);
        return value;
    }

    /** Decodes a list within the default {@link DecodeBudget}. */
    default List<Object> readList() {
        return readList(new DecodeBudget());
    }

    /** Decodes a list and charges its elements to the budget. */
    @SuppressWarnings("NullAway") // Callers expect null elements.
    default List<Object> readList(DecodeBudget budget) {
        var list = new ArrayList<Object>();
        beginList();
        while (hasNext()) {
            list.add(read(budget));
        }
        return list;
    }

    /** Decodes a map within the default {@link DecodeBudget}. */
    default Map<String, Object> readMap() {
        return readMap(new DecodeBudget());
    }

    /** Decodes a map and charges its entries to the budget. */
    @SuppressWarnings("NullAway") // Callers expect null values.
    default Map<String, Object> readMap(DecodeBudget budget) {
        beginMap();
        var map = new LinkedHashMap<String, Object>();
        while (hasNext()) {
            String key = readKey();
            budget.chargeEntry(key);
            map.put(key, read(budget));
        }
        return map;
    }

    /** Transcodes the next value, of any type, to the writer. */
    default void copyTo(ValueWriter writer) {
        switch (peek()) {
            case NULL -> {
                readNull();
                writer.writeNull();
            }
            case BOOLEAN -> writer.writeBoolean(readBoolean());
            case INTEGER -> writer.writeLong(readLong());
            case BIG_INTEGER -> writer.writeBigInteger(readBigInteger());
            case DECIMAL -> writer.writeDouble(readDouble());
            case STRING -> copyString(writer);
            case BINARY -> copyBinary(writer);
            case LIST -> {
                beginList();
                writer.beginList(size());
                while (hasNext()) {
                    copyTo(writer);
                }
                writer.endList();
            }
            case MAP -> {
                beginMap();
                writer.beginMap(size());
                while (hasNext()) {
                    copyKey(writer);
                    copyTo(writer);
                }
                writer.endMap();
            }
        }
    }

    /** Copies a key, without decoding it if the formats allow. */
    default void copyKey(ValueWriter writer) {
        writer.writeKey(readKey());
    }

    /** Copies a {@link ValueKind#STRING}, without decoding it if the formats allow. */
    default void copyString(ValueWriter writer) {
        writer.writeString(readString());
    }

    /** Copies a {@link ValueKind#BINARY}, without an intermediate array if the formats allow. */
    default void copyBinary(ValueWriter writer) {
        writer.writeBinary(readBinary());
    }
}
