package io.patchbay.serializer.json;

import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.StringConverter;
import io.patchbay.wamp.format.ValueWriter;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * Decodes one JSON string, in place if it has no escapes and into a buffer otherwise. An escaped
 * unpaired surrogate becomes U+FFFD. Reusable; not thread-safe.
 */
final class JsonStringDecoder {
    private static final byte[] EMPTY = new byte[0];
    private static final int REPLACEMENT = 0xfffd;

    private final ByteSink unescaped = new ByteSink();
    private byte[] content = EMPTY;
    private int offset;
    private int length;
    private boolean hasUnpairedSurrogate;

    /**
     * Loads the string whose opening quote is at the index, and returns the index after its closing
     * quote.
     */
    int load(byte[] data, int at, int end) {
        hasUnpairedSurrogate = false;
        int stop = JsonValidator.scanPlain(data, at + 1, end);
        if (data[stop] == '"') {
            content = data;
            offset = at + 1;
            length = stop - offset;
            return stop + 1;
        }
        return unescape(data, at + 1, stop, end);
    }

    private int unescape(byte[] data, int start, int firstEscape, int end) {
        unescaped.reset();
        int next = start;
        int stop = firstEscape;
        while (data[stop] == '\\') {
            unescaped.put(data, next, stop - next);
            next = escape(data, stop, end);
            stop = JsonValidator.scanPlain(data, next, end);
        }
        unescaped.put(data, next, stop - next);
        content = unescaped.array();
        offset = 0;
        length = unescaped.length();
        return stop + 1;
    }

    private int escape(byte[] data, int at, int end) {
        int escaped = JsonValidator.byteAt(data, at + 1, end);
        if (escaped == 'u') {
            return unicode(data, at, end);
        }
        JsonValidator.escape(data, at, end);
        unescaped.put(
                switch (escaped) {
                    case 'b' -> '\b';
                    case 'f' -> '\f';
                    case 'n' -> '\n';
                    case 'r' -> '\r';
                    case 't' -> '\t';
                    default -> escaped;
                });
        return at + 2;
    }

    private int unicode(byte[] data, int at, int end) {
        char unit = (char) JsonValidator.codeUnit(data, at, end);
        if (!Character.isSurrogate(unit)) {
            put(unit);
            return at + 6;
        }
        if (isUnicodeEscape(data, at + 6, end)) {
            char low = (char) JsonValidator.codeUnit(data, at + 6, end);
            if (Character.isSurrogatePair(unit, low)) {
                put(Character.toCodePoint(unit, low));
                return at + 12;
            }
        }
        hasUnpairedSurrogate = true;
        put(REPLACEMENT);
        return at + 6;
    }

    private static boolean isUnicodeEscape(byte[] data, int at, int end) {
        return end - at >= 6 && data[at] == '\\' && data[at + 1] == 'u';
    }

    private void put(int codePoint) {
        if (codePoint < 0x80) {
            unescaped.put(codePoint);
            return;
        }
        int shift = codePoint < 0x800 ? 6 : codePoint < 0x1_0000 ? 12 : 18;
        int leadBits = shift == 6 ? 0xc0 : shift == 12 ? 0xe0 : 0xf0;
        unescaped.put(leadBits | codePoint >> shift);
        while (shift > 0) {
            shift -= 6;
            unescaped.put(0x80 | (codePoint >> shift & 0x3f));
        }
    }

    boolean hasUnpairedSurrogate() {
        return hasUnpairedSurrogate;
    }

    /** Returns whether the string is a NUL character followed by padded or unpadded Base64. */
    boolean isBinary() {
        return length > 0 && content[offset] == 0 && isBase64(offset + 1, offset + length);
    }

    private boolean isBase64(int start, int end) {
        int i = start;
        while (i < end && isBase64(content[i])) {
            i++;
        }
        int digits = i - start;
        int padding = end - i;
        for (; i < end; i++) {
            if (content[i] != '=') {
                return false;
            }
        }
        return padding == 0 ? digits % 4 != 1 : padding < 3 && (digits + padding) % 4 == 0;
    }

    private static boolean isBase64(byte b) {
        return (b >= 'a' && b <= 'z')
                || (b >= 'A' && b <= 'Z')
                || (b >= '0' && b <= '9')
                || b == '+'
                || b == '/';
    }

    byte[] binary() {
        EncodeBudget.chargeCurrent(length / 4 * 3L);
        ByteBuffer bytes =
                Base64.getDecoder().decode(ByteBuffer.wrap(content, offset + 1, length - 1));
        byte[] array = bytes.array();
        return array.length == bytes.limit() ? array : Arrays.copyOf(array, bytes.limit());
    }

    @Override
    public String toString() {
        return new String(content, offset, length, StandardCharsets.UTF_8);
    }

    <T> T convert(StringConverter<T> converter) {
        return converter.convert(content, offset, length);
    }

    void writeTo(ValueWriter writer) {
        writer.writeString(content, offset, length);
    }

    void writeKeyTo(ValueWriter writer) {
        writer.writeKey(content, offset, length);
    }
}
