package io.patchbay.bench.wire;

import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * A minimal, stateless codec for one serialization format. It writes values for pre-encoded
 * messages, but reads only array headers and IDs.
 */
public sealed interface Syntax permits JsonSyntax, MsgpackSyntax, CborSyntax {
    /** Writes a non-negative integer. */
    void writeNumber(ByteArrayBuilder out, long value);

    /** Returns the encoded size of {@code value} in bytes. */
    int numberSize(long value);

    void writeBoolean(ByteArrayBuilder out, boolean value);

    /** Writes a string. For JSON, the string must not require escaping. */
    void writeString(ByteArrayBuilder out, String value);

    void beginArray(ByteArrayBuilder out, int size);

    void endArray(ByteArrayBuilder out);

    void beginMap(ByteArrayBuilder out, int size);

    void endMap(ByteArrayBuilder out);

    /** Writes the separator between two elements, if the format has one. */
    void writeElementSeparator(ByteArrayBuilder out);

    /** Writes the separator between a key and its value, if the format has one. */
    void writeKeySeparator(ByteArrayBuilder out);

    /** Advances past an array header to the first element. */
    void enterArray(MessageCursor in);

    /**
     * Reads a non-negative number, skipping leading separators and discarding any fractional part.
     */
    long readNumber(MessageCursor in);

    /** Writes a boolean, a non-negative integer, a string, or a list or map of these. */
    default void writeValue(ByteArrayBuilder out, Object value) {
        switch (value) {
            case Boolean b -> writeBoolean(out, b);
            case Number n -> writeNumber(out, n.longValue());
            case String s -> writeString(out, s);
            case List<?> list -> writeArray(out, list);
            case Map<?, ?> map -> writeMap(out, map);
            default ->
                    throw new IllegalArgumentException(
                            "unsupported value type: " + value.getClass());
        }
    }

    private void writeArray(ByteArrayBuilder out, List<?> elements) {
        beginArray(out, elements.size());
        for (Iterator<?> i = elements.iterator(); i.hasNext(); ) {
            writeValue(out, i.next());
            if (i.hasNext()) {
                writeElementSeparator(out);
            }
        }
        endArray(out);
    }

    private void writeMap(ByteArrayBuilder out, Map<?, ?> entries) {
        beginMap(out, entries.size());
        for (Iterator<? extends Map.Entry<?, ?>> i = entries.entrySet().iterator(); i.hasNext(); ) {
            Map.Entry<?, ?> entry = i.next();
            writeValue(out, entry.getKey());
            writeKeySeparator(out);
            writeValue(out, entry.getValue());
            if (i.hasNext()) {
                writeElementSeparator(out);
            }
        }
        endMap(out);
    }
}
