package io.patchbay.serializer.bert;

import io.patchbay.wamp.format.BinaryReader;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.InternTable;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.Utf8;
import io.patchbay.wamp.format.ValueKind;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads BERT and native Erlang terms in place. A binary is read as a string if it is valid UTF-8.
 * Tuples are read as lists and atoms as strings, except for those that represent booleans, null or
 * dictionaries.
 */
final class TermReader extends BinaryReader {
    private static final int ATOM_CACHE_SLOTS = 64;

    /** The name returned for a term that is not an atom or not a BERT complex type. */
    private static final String NONE = "";

    private static final Pattern DECIMAL = Pattern.compile("-?\\d+\\.\\d+([eE][+-]?\\d+)?");
    private static final int DECIMAL_LENGTH = 31;

    /** The encoding of a list or map. */
    private enum ContainerEncoding {
        /** Has a size and no terminator. */
        SIZED,
        /** Terminated by NIL. */
        LIST,
        /** Terminated by NIL; the elements are key/value tuples. */
        PAIRS,
        /** The elements are untagged bytes. */
        OCTETS
    }

    private final ContainerEncoding[] encodings = new ContainerEncoding[MAX_DEPTH + 1];
    private final InternTable<String> atoms =
            new InternTable<>(ATOM_CACHE_SLOTS, Function.identity());
    private int tailEnd;

    /** The end index of the most recently decoded atom. */
    private int atomEnd;

    @Override
    public void resetToTail(byte[] bytes, int offset, int byteCount, int count) {
        super.resetToTail(bytes, offset, byteCount, count);
        encodings[depth] = ContainerEncoding.LIST;
    }

    @Override
    public int tailEnd() {
        return tailEnd;
    }

    private int octet(int at) {
        if (at >= end) {
            throw truncated();
        }
        return data[at] & 0xff;
    }

    /** Checks that {@code count} bytes are available at the index, and returns the index. */
    private int requireBytes(int at, long count) {
        if (count < 0 || count > end - at) {
            throw truncated();
        }
        return at;
    }

    /** Reads an unsigned 32-bit element count and checks that the elements fit in the document. */
    private int size(int at, int elementBytes) {
        int size = ByteArrayAccess.getInt(data, requireBytes(at, Integer.BYTES));
        requireBytes(at + Integer.BYTES, size < 0 ? size : (long) size * elementBytes);
        return size;
    }

    /** Returns the index of the current value's tag, skipping the version byte at the top level. */
    private int tagIndex() {
        if (depth > 0) {
            return pos;
        }
        if (octet(pos) != TermTag.VERSION) {
            throw expected("a term of version " + TermTag.VERSION);
        }
        return pos + 1;
    }

    private boolean isOctet() {
        return depth > 0 && encodings[depth] == ContainerEncoding.OCTETS;
    }

    /** Returns the tag of the current value, or {@code SMALL_INTEGER} for an untagged byte. */
    private int tag() {
        return isOctet() ? TermTag.SMALL_INTEGER : octet(tagIndex());
    }

    @Override
    public ValueKind peek() {
        int at = tagIndex();
        return switch (tag()) {
            case TermTag.SMALL_INTEGER, TermTag.INTEGER -> ValueKind.INTEGER;
            case TermTag.SMALL_BIG, TermTag.LARGE_BIG ->
                    bignumAt(at).bitLength() < Long.SIZE
                            ? ValueKind.INTEGER
                            : ValueKind.BIG_INTEGER;
            case TermTag.NEW_FLOAT, TermTag.FLOAT -> ValueKind.DECIMAL;
            case TermTag.ATOM, TermTag.SMALL_ATOM, TermTag.ATOM_UTF8, TermTag.SMALL_ATOM_UTF8 ->
                    kindOf(atomName(at));
            case TermTag.BINARY -> isText(at) ? ValueKind.STRING : ValueKind.BINARY;
            case TermTag.BIT_BINARY -> ValueKind.BINARY;
            case TermTag.NIL, TermTag.STRING, TermTag.LIST, TermTag.LARGE_TUPLE -> ValueKind.LIST;
            case TermTag.SMALL_TUPLE -> kindOfTuple(bertType(at));
            case TermTag.MAP -> ValueKind.MAP;
            default -> throw expected("a value");
        };
    }

    private static ValueKind kindOf(String atom) {
        return switch (atom) {
            case "true", "false" -> ValueKind.BOOLEAN;
            case "undefined", "null", "nil" -> ValueKind.NULL;
            default -> ValueKind.STRING;
        };
    }

    private static ValueKind kindOfTuple(String bertType) {
        return switch (bertType) {
            case "true", "false" -> ValueKind.BOOLEAN;
            case "dict" -> ValueKind.MAP;
            default -> ValueKind.LIST;
        };
    }

    /** Returns the name of the atom at the index, or {@link #NONE}. */
    private String atomName(int at) {
        int tag = octet(at);
        boolean isShort = tag == TermTag.SMALL_ATOM || tag == TermTag.SMALL_ATOM_UTF8;
        if (!isShort && tag != TermTag.ATOM && tag != TermTag.ATOM_UTF8) {
            return NONE;
        }
        int start = at + (isShort ? 2 : 3);
        requireBytes(at, start - at);
        int length = isShort ? octet(at + 1) : ByteArrayAccess.getShort(data, at + 1) & 0xffff;
        atomEnd = requireBytes(start, length) + length;
        if (Utf8.firstNonAscii(data, start, atomEnd) == atomEnd) {
            return atoms.get(data, start, length);
        }
        boolean isLatin = tag == TermTag.ATOM || tag == TermTag.SMALL_ATOM;
        if (!isLatin && Utf8.firstInvalid(data, start, atomEnd) >= 0) {
            throw new MalformedDocumentException("invalid UTF-8", start);
        }
        return new String(
                data,
                start,
                length,
                isLatin ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
    }

    /**
     * Returns the type name of the {@code {bert, Type, ...}} tuple at the index, or {@link #NONE}.
     */
    private String bertType(int at) {
        int size = octet(at + 1);
        if (size < 2 || size > 3 || !atomName(at + 2).equals("bert")) {
            return NONE;
        }
        String name = atomName(atomEnd);
        return switch (name) {
            case "nil", "true", "false" -> size == 2 ? name : NONE;
            case "dict" -> size == 3 ? name : NONE;
            default -> NONE;
        };
    }

    private boolean isText(int at) {
        int start = at + 1 + Integer.BYTES;
        return Utf8.firstInvalid(data, start, start + size(at + 1, 1)) < 0;
    }

    private void begin(int next, int size, ContainerEncoding encoding) {
        pos = next;
        enter(size);
        encodings[depth] = encoding;
    }

    @Override
    public void beginList() {
        int at = tagIndex();
        switch (tag()) {
            case TermTag.NIL -> begin(at + 1, 0, ContainerEncoding.SIZED);
            case TermTag.LIST ->
                    begin(at + 1 + Integer.BYTES, size(at + 1, 1), ContainerEncoding.LIST);
            case TermTag.STRING -> {
                int length =
                        ByteArrayAccess.getShort(data, requireBytes(at + 1, Short.BYTES)) & 0xffff;
                begin(requireBytes(at + 3, length), length, ContainerEncoding.OCTETS);
            }
            case TermTag.SMALL_TUPLE -> beginTuple(at);
            case TermTag.LARGE_TUPLE -> beginTuple(at + 1 + Integer.BYTES, size(at + 1, 1));
            default -> throw expected("a list");
        }
    }

    private void beginTuple(int at) {
        String bertType = bertType(at);
        if (bertType.equals("nil")) {
            begin(atomEnd, 0, ContainerEncoding.SIZED);
        } else if (bertType.isEmpty()) {
            beginTuple(at + 2, octet(at + 1));
        } else {
            throw expected("a list");
        }
    }

    /**
     * Enters a tuple. Top-level tuples are rejected, because a message tail must end with a list
     * terminator to be forwarded unchanged.
     */
    private void beginTuple(int next, int size) {
        if (depth == 0) {
            throw expected("a list, not a tuple");
        }
        begin(next, size, ContainerEncoding.SIZED);
    }

    @Override
    public void beginMap() {
        int at = tagIndex();
        int tag = tag();
        if (tag == TermTag.MAP) {
            begin(at + 1 + Integer.BYTES, size(at + 1, 2), ContainerEncoding.SIZED);
        } else if (tag == TermTag.SMALL_TUPLE && bertType(at).equals("dict")) {
            beginPairs(atomEnd);
        } else {
            throw expected("a map");
        }
    }

    private void beginPairs(int at) {
        switch (octet(at)) {
            case TermTag.NIL -> begin(at + 1, 0, ContainerEncoding.SIZED);
            case TermTag.LIST ->
                    begin(at + 1 + Integer.BYTES, size(at + 1, 1), ContainerEncoding.PAIRS);
            default -> {
                if (octet(at) != TermTag.SMALL_TUPLE || !bertType(at).equals("nil")) {
                    throw expected("the entries of a dictionary");
                }
                begin(atomEnd, 0, ContainerEncoding.SIZED);
            }
        }
    }

    @Override
    public boolean hasNext() {
        ContainerEncoding encoding = encodings[depth];
        if (!super.hasNext()) {
            if (encoding == ContainerEncoding.LIST || encoding == ContainerEncoding.PAIRS) {
                expectOctet(TermTag.NIL, "the end of a list");
            }
            tailEnd = pos;
            return false;
        }
        if (encoding == ContainerEncoding.PAIRS) {
            expectOctet(TermTag.SMALL_TUPLE, "a key and a value");
            expectOctet(2, "a key and a value");
        }
        return true;
    }

    private void expectOctet(int octet, String description) {
        if (octet(pos) != octet) {
            throw expected(description);
        }
        pos++;
    }

    /** Never called, because all containers have a known size. */
    @Override
    protected boolean isAtContainerEnd() {
        return true;
    }

    private void expect(ValueKind kind, String description) {
        if (peek() != kind) {
            throw expected(description);
        }
    }

    @Override
    public void readNull() {
        expect(ValueKind.NULL, "null");
        pos = atomEnd;
    }

    @Override
    public boolean readBoolean() {
        expect(ValueKind.BOOLEAN, "a boolean");
        int at = tagIndex();
        String name = tag() == TermTag.SMALL_TUPLE ? bertType(at) : atomName(at);
        pos = atomEnd;
        return name.equals("true");
    }

    @Override
    public long readLong() {
        expect(ValueKind.INTEGER, "an integer");
        if (isOctet()) {
            return data[pos++] & 0xff;
        }
        int at = tagIndex();
        switch (octet(at)) {
            case TermTag.SMALL_INTEGER -> {
                pos = requireBytes(at + 1, 1) + 1;
                return data[at + 1] & 0xff;
            }
            case TermTag.INTEGER -> {
                pos = requireBytes(at + 1, Integer.BYTES) + Integer.BYTES;
                return ByteArrayAccess.getInt(data, at + 1);
            }
            default -> {
                return consumeBignum(at).longValue();
            }
        }
    }

    @Override
    public BigInteger readBigInteger() {
        return peek() == ValueKind.BIG_INTEGER
                ? consumeBignum(tagIndex())
                : BigInteger.valueOf(readLong());
    }

    private BigInteger consumeBignum(int at) {
        BigInteger big = bignumAt(at);
        pos = signIndex(at) + 1 + bignumLength(at);
        return big;
    }

    /** Returns the length of a bignum in bytes, excluding the sign. */
    private int bignumLength(int at) {
        int length = octet(at) == TermTag.SMALL_BIG ? octet(at + 1) : size(at + 1, 1);
        if (length > TermTag.MAX_BIGNUM_BYTES) {
            throw new MalformedDocumentException("integer too large", at);
        }
        return length;
    }

    /**
     * Returns the index of a bignum's sign byte, which is followed by the little-endian magnitude.
     */
    private int signIndex(int at) {
        return at + 1 + (octet(at) == TermTag.SMALL_BIG ? 1 : Integer.BYTES);
    }

    private BigInteger bignumAt(int at) {
        byte[] magnitude = new byte[bignumLength(at)];
        int sign = requireBytes(signIndex(at), 1 + magnitude.length);
        for (int i = 0; i < magnitude.length; i++) {
            magnitude[magnitude.length - 1 - i] = data[sign + 1 + i];
        }
        var big = new BigInteger(1, magnitude);
        return data[sign] == 0 ? big : big.negate();
    }

    @Override
    public double readDouble() {
        expect(ValueKind.DECIMAL, "a float");
        int at = tagIndex();
        boolean isText = octet(at) == TermTag.FLOAT;
        int length = isText ? DECIMAL_LENGTH : Double.BYTES;
        pos = requireBytes(at + 1, length) + length;
        double value =
                isText
                        ? decimal(at + 1)
                        : Double.longBitsToDouble(ByteArrayAccess.getLong(data, at + 1));
        if (!Double.isFinite(value)) {
            throw new MalformedDocumentException("non-finite float", at);
        }
        return value;
    }

    private double decimal(int at) {
        int length = 0;
        while (length < DECIMAL_LENGTH && data[at + length] != 0) {
            length++;
        }
        String text = new String(data, at, length, StandardCharsets.ISO_8859_1);
        if (!DECIMAL.matcher(text).matches()) {
            throw new MalformedDocumentException("invalid float", at);
        }
        return Double.parseDouble(text);
    }

    @Override
    protected void consumeString() {
        expect(ValueKind.STRING, "a string");
        int at = tagIndex();
        if (octet(at) == TermTag.BINARY) {
            int length = size(at + 1, 1);
            pos = at + 1 + Integer.BYTES;
            consume(length);
        } else {
            byte[] name = atomName(at).getBytes(StandardCharsets.UTF_8);
            setContent(name, 0, name.length);
            pos = atomEnd;
        }
    }

    @Override
    protected void consumeBinary() {
        expect(ValueKind.BINARY, "a binary");
        int at = tagIndex();
        int length = size(at + 1, 1);
        pos = at + 1 + Integer.BYTES;
        if (octet(at) == TermTag.BIT_BINARY) {
            expectOctet(length == 0 ? 0 : Byte.SIZE, "a byte-aligned bitstring");
            requireBytes(pos, length);
        }
        consume(length);
    }

    @Override
    public void skip() {
        switch (peek()) {
            case NULL -> readNull();
            case BOOLEAN -> readBoolean();
            case INTEGER -> readLong();
            case BIG_INTEGER -> readBigInteger();
            case DECIMAL -> readDouble();
            case STRING -> consumeString();
            case BINARY -> consumeBinary();
            case LIST -> {
                beginList();
                while (hasNext()) {
                    skip();
                }
            }
            case MAP -> {
                beginMap();
                while (hasNext()) {
                    skipKey();
                    skip();
                }
            }
        }
    }

    private void skipKey() {
        ValueKind kind = peek();
        if (kind == ValueKind.LIST || kind == ValueKind.MAP) {
            throw expected("a scalar key");
        }
        skip();
    }

    @Override
    public void skipDict() {
        beginMap();
        while (hasNext()) {
            consumeTextKey();
            skip();
        }
    }
}
