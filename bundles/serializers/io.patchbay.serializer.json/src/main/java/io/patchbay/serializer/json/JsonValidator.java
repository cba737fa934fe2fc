package io.patchbay.serializer.json;

import static io.patchbay.wamp.format.MalformedDocumentException.checkDepth;

import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.Utf8;

/**
 * Validates JSON values (RFC 8259) without decoding them. Each scanning method takes the start
 * index of a token and returns the index after it, or throws {@link MalformedDocumentException}.
 */
final class JsonValidator {
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = ONES << 7;

    /** An XOR mask that maps a quote to a space, and control characters to control characters. */
    private static final long QUOTE_TO_SPACE = ONES * ('"' ^ ' ');

    private static final long ABOVE_SPACE = ONES * (' ' + 1);
    private static final long BACKSLASHES = ONES * '\\';

    private static final int TRUE = 0x7472_7565;
    private static final int ALSE = 0x616c_7365;
    private static final int NULL = 0x6e75_6c6c;

    private JsonValidator() {}

    /**
     * Validates a value of any type.
     *
     * @param depth the number of enclosing containers
     */
    static int value(byte[] data, int at, int end, int depth) {
        return switch (byteAt(data, at, end)) {
            case '"' -> string(data, at, end);
            case '{' -> map(data, at, end, depth);
            case '[' -> list(data, at, end, depth);
            case 't' -> literal(data, at, at, end, TRUE);
            case 'f' -> literal(data, at, at + 1, end, ALSE);
            case 'n' -> literal(data, at, at, end, NULL);
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number(data, at, end);
            default -> throw new MalformedDocumentException("expected a value", at);
        };
    }

    private static int list(byte[] data, int at, int end, int depth) {
        checkDepth(depth, at);
        int next = skipWhitespace(data, at + 1, end);
        if (next < end && data[next] == ']') {
            return next + 1;
        }
        next = skipWhitespace(data, value(data, next, end, depth + 1), end);
        while (byteAt(data, next, end) == ',') {
            next = skipWhitespace(data, next + 1, end);
            next = skipWhitespace(data, value(data, next, end, depth + 1), end);
        }
        return closingBracket(data, next, ']');
    }

    static int map(byte[] data, int at, int end, int depth) {
        checkDepth(depth, at);
        int next = skipWhitespace(data, at + 1, end);
        if (next < end && data[next] == '}') {
            return next + 1;
        }
        next = entry(data, next, end, depth + 1);
        while (byteAt(data, next, end) == ',') {
            next = entry(data, skipWhitespace(data, next + 1, end), end, depth + 1);
        }
        return closingBracket(data, next, '}');
    }

    /** Validates a key and its value, and skips trailing whitespace. */
    private static int entry(byte[] data, int at, int end, int depth) {
        if (byteAt(data, at, end) != '"') {
            throw new MalformedDocumentException("expected a key", at);
        }
        int value = colon(data, string(data, at, end), end);
        return skipWhitespace(data, value(data, value, end, depth), end);
    }

    /** Skips the colon after a key and the surrounding whitespace. */
    static int colon(byte[] data, int at, int end) {
        int colon = skipWhitespace(data, at, end);
        if (byteAt(data, colon, end) != ':') {
            throw new MalformedDocumentException("expected a colon", colon);
        }
        return skipWhitespace(data, colon + 1, end);
    }

    private static int closingBracket(byte[] data, int at, char bracket) {
        if (data[at] != bracket) {
            throw new MalformedDocumentException("expected a comma or " + bracket, at);
        }
        return at + 1;
    }

    private static int literal(byte[] data, int at, int word, int end, int expected) {
        if (end - word < Integer.BYTES || ByteArrayAccess.getInt(data, word) != expected) {
            throw new MalformedDocumentException("expected a value", at);
        }
        return word + Integer.BYTES;
    }

    static int number(byte[] data, int at, int end) {
        int first = data[at] == '-' ? at + 1 : at;
        int next = digits(data, first, end);
        if (data[first] == '0' && next > first + 1) {
            throw new MalformedDocumentException("leading zero in number", at);
        }
        if (next < end && data[next] == '.') {
            next = digits(data, next + 1, end);
        }
        if (next < end && (data[next] | 0x20) == 'e') {
            boolean isSigned = next + 1 < end && (data[next + 1] == '-' || data[next + 1] == '+');
            next = digits(data, isSigned ? next + 2 : next + 1, end);
        }
        return next;
    }

    private static int digits(byte[] data, int at, int end) {
        int next = at;
        while (next < end && data[next] >= '0' && data[next] <= '9') {
            next++;
        }
        if (next == at) {
            throw new MalformedDocumentException("expected a digit", at);
        }
        return next;
    }

    static int string(byte[] data, int at, int end) {
        int next = scanPlain(data, at + 1, end);
        while (data[next] == '\\') {
            next = scanPlain(data, escape(data, next, end), end);
        }
        return next + 1;
    }

    /** Validates string content up to the closing quote or the next backslash. */
    static int scanPlain(byte[] data, int from, int end) {
        int next = scanPlainAscii(data, from, end);
        while (next < end && data[next] < 0) {
            int after = Utf8.sequenceEnd(data, next, end);
            if (after < 0) {
                throw new MalformedDocumentException("invalid UTF-8", next);
            }
            next = after < end && data[after] < 0 ? after : scanPlainAscii(data, after, end);
        }
        if (byteAt(data, next, end) < ' ') {
            throw new MalformedDocumentException("unescaped control character in string", next);
        }
        return next;
    }

    /** Returns the index of the next quote, backslash, control character or non-ASCII byte. */
    private static int scanPlainAscii(byte[] data, int from, int end) {
        int i = from;
        while (i <= end - 2 * Long.BYTES && isPlain(data, i) && isPlain(data, i + Long.BYTES)) {
            i += 2 * Long.BYTES;
        }
        for (; i <= end - Long.BYTES; i += Long.BYTES) {
            long word = ByteArrayAccess.word(data, i);
            long special = (needsEscape(word) | word) & HIGH_BITS;
            if (special != 0) {
                return i + (Long.numberOfTrailingZeros(special) >>> 3);
            }
        }
        while (i < end && data[i] >= 0 && !isEscaped(data[i])) {
            i++;
        }
        return i;
    }

    private static boolean isPlain(byte[] data, int i) {
        long word = ByteArrayAccess.word(data, i);
        return ((needsEscape(word) | word) & HIGH_BITS) == 0;
    }

    /**
     * Returns the index of the next quote, backslash or control character in UTF-8 data, or {@code
     * end}.
     */
    static int scanUnescaped(byte[] data, int from, int end) {
        int i = from;
        for (; i <= end - Long.BYTES; i += Long.BYTES) {
            long word = ByteArrayAccess.word(data, i);
            long special = needsEscape(word) & ~word & HIGH_BITS;
            if (special != 0) {
                return i + (Long.numberOfTrailingZeros(special) >>> 3);
            }
        }
        while (i < end && !isEscaped(data[i])) {
            i++;
        }
        return i;
    }

    private static boolean isEscaped(byte b) {
        return b == '"' || b == '\\' || (b >= 0 && b < ' ');
    }

    /**
     * Tests eight bytes at once (SWAR) and sets the high bit of the first quote, backslash or
     * control character. The bit is undefined for later bytes and for non-ASCII bytes.
     */
    private static long needsEscape(long word) {
        return (word ^ QUOTE_TO_SPACE) - ABOVE_SPACE | (word ^ BACKSLASHES) - ONES;
    }

    static int escape(byte[] data, int at, int end) {
        return switch (byteAt(data, at + 1, end)) {
            case '"', '\\', '/', 'b', 'f', 'n', 'r', 't' -> at + 2;
            case 'u' -> {
                codeUnit(data, at, end);
                yield at + 6;
            }
            default -> throw new MalformedDocumentException("invalid escape sequence", at);
        };
    }

    /** Returns the UTF-16 code unit of the Unicode escape at the index. */
    static int codeUnit(byte[] data, int at, int end) {
        if (end - at < 6) {
            throw MalformedDocumentException.truncated(end);
        }
        int unit = 0;
        for (int i = at + 2; i < at + 6; i++) {
            int digit = data[i] < 0 ? -1 : Character.digit(data[i], 16);
            if (digit < 0) {
                throw new MalformedDocumentException("expected a hexadecimal digit", i);
            }
            unit = unit << 4 | digit;
        }
        return unit;
    }

    static int skipWhitespace(byte[] data, int at, int end) {
        int next = at;
        while (next < end && data[next] <= ' ' && isWhitespace(data[next])) {
            next++;
        }
        return next;
    }

    private static boolean isWhitespace(byte b) {
        return b == ' ' || b == '\n' || b == '\r' || b == '\t';
    }

    static byte byteAt(byte[] data, int at, int end) {
        if (at >= end) {
            throw MalformedDocumentException.truncated(at);
        }
        return data[at];
    }
}
