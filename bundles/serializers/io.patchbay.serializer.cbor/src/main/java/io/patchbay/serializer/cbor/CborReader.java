package io.patchbay.serializer.cbor;

import io.patchbay.wamp.format.BinaryReader;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.ValueKind;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads CBOR in place. Decimal fractions and UUIDs are read as text, because other formats lack
 * them. Other tags than these and those of bignums are ignored, {@code undefined} is read as null,
 * and simple values that RFC 8949 does not define are rejected.
 */
final class CborReader extends BinaryReader {
    /**
     * The maximum bignum size, about 1,000 decimal digits. A larger bignum is read as a byte
     * string.
     */
    static final int MAX_BIGNUM_BYTES = 416;

    /** A decimal with more fractional digits is written with an exponent. */
    private static final int MAX_PLAIN_SCALE = 40;

    private static final int UUID_BYTES = 16;

    @Override
    public ValueKind peek() {
        int first = Cbor.initialByte(data, pos, end);
        return Cbor.major(first) == Cbor.TAG ? peekTagged() : kind(pos, first);
    }

    private ValueKind kind(int at, int first) {
        return switch (Cbor.major(first)) {
            case Cbor.UNSIGNED, Cbor.NEGATIVE ->
                    Cbor.argument(data, at, end, first) < 0
                            ? ValueKind.BIG_INTEGER
                            : ValueKind.INTEGER;
            case Cbor.BINARY -> ValueKind.BINARY;
            case Cbor.TEXT -> ValueKind.STRING;
            case Cbor.LIST -> ValueKind.LIST;
            case Cbor.MAP -> ValueKind.MAP;
            default -> simpleKind(at, first);
        };
    }

    private ValueKind simpleKind(int at, int first) {
        return switch (first) {
            case Cbor.FALSE, Cbor.TRUE -> ValueKind.BOOLEAN;
            case Cbor.NULL, Cbor.UNDEFINED -> ValueKind.NULL;
            case Cbor.FLOAT16, Cbor.FLOAT32, Cbor.FLOAT64 -> ValueKind.DECIMAL;
            case Cbor.BREAK ->
                    throw new MalformedDocumentException("unexpected break code 0xFF", at);
            default -> throw new MalformedDocumentException("unknown simple value", at);
        };
    }

    /** Returns the value at the current position if it is a decimal fraction or UUID. */
    private @Nullable Object peekTextValue() {
        if (Cbor.major(Cbor.initialByte(data, pos, end)) != Cbor.TAG) {
            return null;
        }
        int untagged = Cbor.skipTags(data, pos, end);
        long tag = Cbor.innermostTag(data, pos, untagged);
        int first = data[untagged] & 0xff;
        boolean isCandidate =
                tag == Cbor.UUID
                        ? Cbor.major(first) == Cbor.BINARY
                        : tag == Cbor.DECIMAL_FRACTION && Cbor.major(first) == Cbor.LIST;
        if (!isCandidate
                || Cbor.info(first) == Cbor.INDEFINITE
                || Cbor.size(data, untagged, end, first, 1)
                        != (tag == Cbor.UUID ? UUID_BYTES : 2)) {
            return null;
        }
        int content = Cbor.headEnd(untagged, first);
        if (tag == Cbor.UUID) {
            ByteBuffer bytes = ByteBuffer.wrap(data, content, UUID_BYTES);
            return new UUID(bytes.getLong(), bytes.getLong());
        }
        int start = pos;
        try {
            pos = content;
            BigInteger exponent = readIfInteger();
            BigInteger mantissa = exponent == null ? null : readIfInteger();
            return exponent == null || mantissa == null || exponent.bitLength() >= Integer.SIZE - 1
                    ? null
                    : new BigDecimal(mantissa, -exponent.intValue());
        } finally {
            pos = start;
        }
    }

    /** Does not look into nested fractions, which could recurse without a limit. */
    private @Nullable BigInteger readIfInteger() {
        int untagged = Cbor.skipTags(data, pos, end);
        boolean isInteger =
                Cbor.major(data[untagged] & 0xff) <= Cbor.NEGATIVE
                        || (untagged > pos && isBignum(untagged));
        return isInteger ? readBigInteger() : null;
    }

    private ValueKind peekTagged() {
        if (peekTextValue() != null) {
            return ValueKind.STRING;
        }
        int untagged = Cbor.skipTags(data, pos, end);
        return isBignum(untagged)
                ? ValueKind.BIG_INTEGER
                : kind(untagged, Cbor.initialByte(data, untagged, end));
    }

    /** Returns whether the tags at the current position mark the item as a bignum. */
    private boolean isBignum(int untagged) {
        int first = data[untagged] & 0xff;
        long tag = Cbor.innermostTag(data, pos, untagged);
        return (tag == Cbor.POSITIVE_BIGNUM || tag == Cbor.NEGATIVE_BIGNUM)
                && Cbor.major(first) == Cbor.BINARY
                && Cbor.info(first) != Cbor.INDEFINITE
                && Cbor.size(data, untagged, end, first, 1) <= MAX_BIGNUM_BYTES;
    }

    @Override
    public Optional<String> peekAmbiguity() {
        int first = Cbor.initialByte(data, pos, end);
        if (Cbor.major(first) != Cbor.TAG) {
            return first == Cbor.UNDEFINED
                    ? Optional.of("the CBOR value undefined")
                    : Optional.empty();
        }
        long tag = Cbor.argument(data, pos, end, first);
        int item = Cbor.headEnd(pos, first);
        boolean isBinary = Cbor.major(Cbor.initialByte(data, item, end)) == Cbor.BINARY;
        return isBinary && (tag == Cbor.UINT8_ARRAY || isBignum(item))
                ? Optional.empty()
                : Optional.of("the CBOR tag " + Long.toUnsignedString(tag));
    }

    @Override
    public Optional<String> peekKeyAmbiguity() {
        return peekAmbiguity().or(super::peekKeyAmbiguity);
    }

    @Override
    public void beginList() {
        begin(Cbor.LIST, 1, "a list");
    }

    @Override
    public void beginMap() {
        begin(Cbor.MAP, 2, "a map");
    }

    private void begin(int major, int minElementBytes, String description) {
        int first = expect(major, description);
        if (Cbor.info(first) == Cbor.INDEFINITE) {
            pos++;
            enter(UNKNOWN_SIZE);
        } else {
            int count = Cbor.size(data, pos, end, first, minElementBytes);
            pos = Cbor.headEnd(pos, first);
            enter(count);
        }
    }

    @Override
    protected boolean isAtContainerEnd() {
        return Cbor.initialByte(data, pos, end) == Cbor.BREAK;
    }

    @Override
    public void readNull() {
        int first = expect(Cbor.SIMPLE, "null");
        if (first != Cbor.NULL && first != Cbor.UNDEFINED) {
            throw expected("null");
        }
        pos++;
    }

    @Override
    public boolean readBoolean() {
        int first = expect(Cbor.SIMPLE, "a boolean");
        if (first != Cbor.TRUE && first != Cbor.FALSE) {
            throw expected("a boolean");
        }
        pos++;
        return first == Cbor.TRUE;
    }

    @Override
    public long readLong() {
        skipTags();
        int first = Cbor.initialByte(data, pos, end);
        long argument = Cbor.argument(data, pos, end, first);
        if (Cbor.major(first) > Cbor.NEGATIVE || argument < 0) {
            throw expected("an integer");
        }
        pos = Cbor.headEnd(pos, first);
        return Cbor.major(first) == Cbor.UNSIGNED ? argument : ~argument;
    }

    @Override
    public BigInteger readBigInteger() {
        if (peek() != ValueKind.BIG_INTEGER) {
            return BigInteger.valueOf(readLong());
        }
        int untagged = Cbor.skipTags(data, pos, end);
        int first = data[untagged] & 0xff;
        boolean isBignum = Cbor.major(first) == Cbor.BINARY;
        boolean isNegative =
                isBignum
                        ? Cbor.innermostTag(data, pos, untagged) == Cbor.NEGATIVE_BIGNUM
                        : Cbor.major(first) == Cbor.NEGATIVE;
        int headEnd = Cbor.headEnd(untagged, first);
        int start = isBignum ? headEnd : headEnd - Long.BYTES;
        pos = isBignum ? CborValidator.chunk(data, untagged, end, first) : headEnd;
        var magnitude = new BigInteger(1, data, start, pos - start);
        return isNegative ? magnitude.not() : magnitude;
    }

    @Override
    public double readDouble() {
        int first = expect(Cbor.SIMPLE, "a float");
        if (first < Cbor.FLOAT16 || first > Cbor.FLOAT64) {
            throw expected("a float");
        }
        long bits = Cbor.argument(data, pos, end, first);
        pos = Cbor.headEnd(pos, first);
        return switch (first) {
            case Cbor.FLOAT16 -> Float.float16ToFloat((short) bits);
            case Cbor.FLOAT32 -> Float.intBitsToFloat((int) bits);
            default -> Double.longBitsToDouble(bits);
        };
    }

    @Override
    protected void consumeString() {
        Object value = peekTextValue();
        if (value == null) {
            consumeContent(Cbor.TEXT, "a string");
            return;
        }
        String text =
                value instanceof BigDecimal number
                                && number.scale() >= 0
                                && number.scale() <= MAX_PLAIN_SCALE
                        ? number.toPlainString()
                        : value.toString();
        skip();
        setContent(text.getBytes(StandardCharsets.US_ASCII), 0, text.length());
    }

    @Override
    protected void consumeBinary() {
        consumeContent(Cbor.BINARY, "a binary");
    }

    private void consumeContent(int major, String description) {
        int first = expect(major, description);
        if (Cbor.info(first) == Cbor.INDEFINITE) {
            int next = CborValidator.chunks(data, pos, end, major);
            byte[] joined = joinChunks(pos + 1);
            setContent(joined, 0, joined.length);
            pos = next;
        } else {
            int start = Cbor.headEnd(pos, first);
            pos = CborValidator.chunk(data, pos, end, first);
            setContent(data, start, pos - start);
        }
    }

    /** Concatenates chunks that have already been validated. */
    private byte[] joinChunks(int firstChunk) {
        var sink = new ByteSink();
        int at = firstChunk;
        int first = data[at] & 0xff;
        while (first != Cbor.BREAK) {
            int start = Cbor.headEnd(at, first);
            at = start + Cbor.size(data, at, end, first, 1);
            sink.put(data, start, at - start);
            first = data[at] & 0xff;
        }
        EncodeBudget.chargeCurrent(sink.length());
        return Arrays.copyOf(sink.array(), sink.length());
    }

    @Override
    public void skip() {
        pos = CborValidator.value(data, pos, end, depth);
    }

    @Override
    public void skipDict() {
        pos = CborValidator.dict(data, pos, end, depth);
    }

    private void skipTags() {
        pos = Cbor.skipTags(data, pos, end);
    }

    /** Skips any tags, checks the major type of the item and returns its initial byte. */
    private int expect(int major, String description) {
        skipTags();
        int first = data[pos] & 0xff;
        if (Cbor.major(first) != major) {
            throw expected(description);
        }
        return first;
    }
}
