package io.patchbay.bench.wire;

/**
 * A message that is pre-encoded except for its second element, the request ID. Sending it costs
 * only a few array copies. Templates may share the parts that follow the ID.
 */
public final class MessageTemplate {
    private final Syntax syntax;
    private final byte[] head;
    private final byte[][] tail;
    private final int fixedSize;

    private MessageTemplate(Syntax syntax, byte[] head, byte[]... tail) {
        this.syntax = syntax;
        this.head = head;
        this.tail = tail;
        int size = head.length;
        for (byte[] part : tail) {
            size += part.length;
        }
        fixedSize = size;
    }

    /** Creates a template for {@code [type, id, rest…]}. */
    public static MessageTemplate of(Format format, int type, Object... rest) {
        return fromParts(format, type, rest.length, elements(format, rest), trailer(format));
    }

    /**
     * Creates a template for {@code [type, id, …]} whose remaining {@code count} elements are
     * encoded in {@code parts}; see {@link #elements}. JSON requires {@link #trailer} as the last
     * part.
     */
    public static MessageTemplate fromParts(Format format, int type, int count, byte[]... parts) {
        Syntax syntax = format.syntax();
        ByteArrayBuilder out = new ByteArrayBuilder();
        syntax.beginArray(out, 2 + count);
        syntax.writeNumber(out, type);
        syntax.writeElementSeparator(out);
        return new MessageTemplate(syntax, out.toArray(), parts);
    }

    /** Encodes message elements, each with a leading separator. */
    public static byte[] elements(Format format, Object... values) {
        ByteArrayBuilder out = new ByteArrayBuilder();
        for (Object value : values) {
            format.syntax().writeElementSeparator(out);
            format.syntax().writeValue(out, value);
        }
        return out.toArray();
    }

    /** Returns the bytes that terminate a message. */
    public static byte[] trailer(Format format) {
        ByteArrayBuilder out = new ByteArrayBuilder();
        format.syntax().endArray(out);
        return out.toArray();
    }

    /** Returns the size in bytes of the message with this request ID. */
    public int size(long id) {
        return fixedSize + syntax.numberSize(id);
    }

    public void write(ByteArrayBuilder out, long id) {
        out.put(head);
        syntax.writeNumber(out, id);
        for (byte[] part : tail) {
            out.put(part);
        }
    }
}
