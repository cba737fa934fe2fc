package io.patchbay.serializer.json;

import io.patchbay.wamp.format.Ambiguity;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.StringConverter;
import io.patchbay.wamp.format.ValueKind;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Reads JSON in place. Numbers with a fraction or an exponent are read as decimals regardless of
 * their value, as are integers of more than {@value #MAX_INTEGER_DIGITS} digits.
 */
final class JsonReader implements ValueReader {
    static final int MAX_INTEGER_DIGITS = 1000;

    private static final byte[] EMPTY = new byte[0];
    private static final int NO_POSITION = -1;
    private static final int FOUR_ZEROS = 0x3030_3030;

    /** Any number with this many digits fits in an unsigned 64-bit integer. */
    private static final int LONG_DIGITS = 19;

    private static final List<String> NON_FINITE = List.of("NaN", "Infinity", "-Infinity");

    private final boolean acceptsNonFinite;

    private byte[] data = EMPTY;

    /** The read position. Whitespace is skipped before a value is read. */
    private int pos;

    private int end;
    private int depth;
    private int tailEnd;

    /** Whether a container has been entered and {@link #hasNext} has not been called for it yet. */
    private boolean atStart;

    private boolean atKey;

    /** The closing bracket of each open container, by depth. */
    private final byte[] closingBrackets = new byte[MAX_DEPTH + 1];

    /** The start index of the most recently parsed number. */
    private int numberStart;

    private int numberEnd;
    private long number;
    private ValueKind numberKind = ValueKind.NULL;

    private final JsonStringDecoder text = new JsonStringDecoder();

    /** The start index of the string that is loaded in {@link #text} but not consumed yet. */
    private int textStart;

    private int textEnd;

    JsonReader() {
        this(false);
    }

    /**
     * @param acceptsNonFinite whether to read the literals of {@link LenientJson} as decimals
     */
    JsonReader(boolean acceptsNonFinite) {
        this.acceptsNonFinite = acceptsNonFinite;
    }

    @Override
    public void reset(byte[] bytes, int offset, int length) {
        data = bytes;
        end = offset + length;
        pos = JsonValidator.skipWhitespace(bytes, offset, end);
        depth = 0;
        atKey = false;
        numberStart = NO_POSITION;
        textStart = NO_POSITION;
    }

    @Override
    public void resetToTail(byte[] bytes, int offset, int length, int count) {
        reset(bytes, offset, length);
        enter((byte) ']');
    }

    @Override
    public int position() {
        return pos;
    }

    @Override
    public int tailEnd() {
        return tailEnd;
    }

    @Override
    public void end() {
        pos = JsonValidator.skipWhitespace(data, pos, end);
        if (depth != 0 || pos != end) {
            throw new MalformedDocumentException("unexpected trailing data", pos);
        }
    }

    @Override
    public ValueKind peek() {
        return switch (JsonValidator.byteAt(data, pos, end)) {
            case '"' -> isBinary() ? ValueKind.BINARY : ValueKind.STRING;
            case '{' -> ValueKind.MAP;
            case '[' -> ValueKind.LIST;
            case 't', 'f' -> ValueKind.BOOLEAN;
            case 'n' -> ValueKind.NULL;
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> peekNumber();
            default -> peekNonFinite();
        };
    }

    @Override
    public Optional<String> peekAmbiguity() {
        if (JsonValidator.byteAt(data, pos, end) == '"') {
            peekText();
            return text.hasUnpairedSurrogate()
                    ? Optional.of("an unpaired surrogate")
                    : Optional.empty();
        }
        if (peek() != ValueKind.DECIMAL) {
            return Optional.empty();
        }
        return numberEnd - pos > MAX_INTEGER_DIGITS
                ? Optional.of("a number of more than " + MAX_INTEGER_DIGITS + " characters")
                : Ambiguity.ofDecimal(
                        new String(data, pos, numberEnd - pos, StandardCharsets.ISO_8859_1));
    }

    private ValueKind peekNonFinite() {
        if (!tryParseNonFinite()) {
            throw expected("a value");
        }
        return numberKind;
    }

    private boolean tryParseNonFinite() {
        if (!acceptsNonFinite) {
            return false;
        }
        for (String literal : NON_FINITE) {
            if (startsWith(literal)) {
                numberKind = ValueKind.DECIMAL;
                numberStart = pos;
                numberEnd = pos + literal.length();
                return true;
            }
        }
        return false;
    }

    private boolean startsWith(String literal) {
        for (int i = 0; i < literal.length(); i++) {
            if (pos + i == end || data[pos + i] != literal.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the current string encodes a binary value. Only strings that start with an
     * escaped NUL are decoded for this check.
     */
    private boolean isBinary() {
        if (end - pos < 8
                || data[pos + 1] != '\\'
                || data[pos + 2] != 'u'
                || ByteArrayAccess.getInt(data, pos + 3) != FOUR_ZEROS) {
            return false;
        }
        peekText();
        return text.isBinary();
    }

    private void peekText() {
        if (textStart != pos) {
            textEnd = text.load(data, pos, end);
            textStart = pos;
        }
    }

    private ValueKind peekNumber() {
        if (numberStart != pos) {
            parseNumber();
        }
        return numberKind;
    }

    private void parseNumber() {
        boolean isNegative = data[pos] == '-';
        int first = isNegative ? pos + 1 : pos;
        int next = first;
        long value = 0;
        while (next < end && data[next] >= '0' && data[next] <= '9') {
            value = value * 10 + (data[next] - '0');
            next++;
        }
        if (next - first >= LONG_DIGITS
                || next == first
                || (data[first] == '0' && next > first + 1)
                || (next < end && (data[next] == '.' || (data[next] | 0x20) == 'e'))) {
            parseNumberSlow(value, first, next);
        } else {
            numberKind = ValueKind.INTEGER;
            numberEnd = next;
        }
        number = isNegative ? -value : value;
        numberStart = pos;
    }

    private void parseNumberSlow(long value, int first, int digitsEnd) {
        if (tryParseNonFinite()) {
            return;
        }
        numberEnd = JsonValidator.number(data, pos, end);
        int digits = digitsEnd - first;
        if (numberEnd > digitsEnd || digits > MAX_INTEGER_DIGITS) {
            numberKind = ValueKind.DECIMAL;
        } else {
            boolean fits = value >= 0 || (value == Long.MIN_VALUE && first > pos);
            numberKind = digits == LONG_DIGITS && fits ? ValueKind.INTEGER : ValueKind.BIG_INTEGER;
        }
    }

    @Override
    public void beginList() {
        begin((byte) '[', (byte) ']', "a list");
    }

    @Override
    public void beginMap() {
        begin((byte) '{', (byte) '}', "a map");
    }

    private void begin(byte opening, byte bracket, String description) {
        if (JsonValidator.byteAt(data, pos, end) != opening) {
            throw expected(description);
        }
        pos = JsonValidator.skipWhitespace(data, pos + 1, end);
        enter(bracket);
    }

    private void enter(byte bracket) {
        MalformedDocumentException.checkDepth(depth, pos);
        closingBrackets[++depth] = bracket;
        atStart = true;
    }

    @Override
    public int size() {
        return -1;
    }

    @Override
    public boolean hasNext() {
        byte bracket = closingBrackets[depth];
        if (atStart) {
            atStart = false;
            if (pos < end && data[pos] == bracket) {
                return leave();
            }
        } else {
            pos = JsonValidator.skipWhitespace(data, pos, end);
            byte found = JsonValidator.byteAt(data, pos, end);
            if (found == bracket) {
                return leave();
            }
            if (found != ',') {
                throw expected("a comma or " + (char) bracket);
            }
            pos = JsonValidator.skipWhitespace(data, pos + 1, end);
        }
        atKey = bracket == '}';
        return true;
    }

    private boolean leave() {
        depth--;
        pos++;
        tailEnd = pos;
        return false;
    }

    @Override
    public String readKey() {
        return readString();
    }

    @Override
    public void readNull() {
        readLiteral('n', "null");
    }

    @Override
    public boolean readBoolean() {
        boolean isTrue = JsonValidator.byteAt(data, pos, end) == 't';
        readLiteral(isTrue ? 't' : 'f', "true or false");
        return isTrue;
    }

    private void readLiteral(char first, String description) {
        if (JsonValidator.byteAt(data, pos, end) != first) {
            throw expected(description);
        }
        pos = JsonValidator.value(data, pos, end, 0);
    }

    @Override
    public long readLong() {
        readNumber(ValueKind.INTEGER);
        return number;
    }

    @Override
    public BigInteger readBigInteger() {
        if (peek() == ValueKind.INTEGER) {
            return BigInteger.valueOf(readLong());
        }
        int start = pos;
        readNumber(ValueKind.BIG_INTEGER);
        return new BigInteger(ascii(start));
    }

    @Override
    public double readDouble() {
        int start = pos;
        readNumber(ValueKind.DECIMAL);
        EncodeBudget.chargeCurrent(3L * (pos - start)); // the string, and the parser's digits
        return Double.parseDouble(ascii(start));
    }

    private void readNumber(ValueKind kind) {
        if ((numberStart != pos && peek() != kind) || numberKind != kind) {
            throw expected(kind.toString());
        }
        pos = numberEnd;
    }

    private String ascii(int start) {
        return new String(data, start, pos - start, StandardCharsets.ISO_8859_1);
    }

    @Override
    public String readString() {
        loadText();
        return text.toString();
    }

    @Override
    public <T> T readString(StringConverter<T> converter) {
        loadText();
        return text.convert(converter);
    }

    @Override
    public byte[] readBinary() {
        if (peek() != ValueKind.BINARY) {
            throw expected("a binary");
        }
        loadText();
        return text.binary();
    }

    @Override
    public void copyKey(ValueWriter writer) {
        loadText();
        text.writeKeyTo(writer);
    }

    @Override
    public void copyString(ValueWriter writer) {
        loadText();
        text.writeTo(writer);
    }

    /** Consumes a string and, if it is a key, the following colon. */
    private void loadText() {
        if (JsonValidator.byteAt(data, pos, end) != '"') {
            throw expected(atKey ? "a key" : "a string");
        }
        pos = textStart == pos ? textEnd : text.load(data, pos, end);
        textStart = NO_POSITION;
        if (atKey) {
            pos = JsonValidator.colon(data, pos, end);
            atKey = false;
        }
    }

    @Override
    public void skip() {
        if (acceptsNonFinite) {
            skipLeniently();
        } else {
            pos = JsonValidator.value(data, pos, end, depth);
        }
    }

    private void skipLeniently() {
        switch (peek()) {
            case LIST -> {
                beginList();
                while (hasNext()) {
                    skipLeniently();
                }
            }
            case MAP -> {
                beginMap();
                while (hasNext()) {
                    loadText();
                    skipLeniently();
                }
            }
            case DECIMAL -> pos = numberEnd;
            default -> pos = JsonValidator.value(data, pos, end, depth);
        }
    }

    @Override
    public void skipDict() {
        if (JsonValidator.byteAt(data, pos, end) != '{') {
            throw expected("a map");
        }
        skip();
    }

    private MalformedDocumentException expected(String description) {
        return new MalformedDocumentException("expected " + description, pos);
    }
}
