package io.patchbay.serializer.msgpack;

import static io.patchbay.serializer.msgpack.MsgPack.ARRAY16;
import static io.patchbay.serializer.msgpack.MsgPack.ARRAY32;
import static io.patchbay.serializer.msgpack.MsgPack.BIN16;
import static io.patchbay.serializer.msgpack.MsgPack.BIN32;
import static io.patchbay.serializer.msgpack.MsgPack.BIN8;
import static io.patchbay.serializer.msgpack.MsgPack.EXT16;
import static io.patchbay.serializer.msgpack.MsgPack.EXT32;
import static io.patchbay.serializer.msgpack.MsgPack.EXT8;
import static io.patchbay.serializer.msgpack.MsgPack.FALSE;
import static io.patchbay.serializer.msgpack.MsgPack.FIXARRAY;
import static io.patchbay.serializer.msgpack.MsgPack.FIXEXT1;
import static io.patchbay.serializer.msgpack.MsgPack.FIXEXT16;
import static io.patchbay.serializer.msgpack.MsgPack.FIXEXT2;
import static io.patchbay.serializer.msgpack.MsgPack.FIXEXT4;
import static io.patchbay.serializer.msgpack.MsgPack.FIXEXT8;
import static io.patchbay.serializer.msgpack.MsgPack.FIXMAP;
import static io.patchbay.serializer.msgpack.MsgPack.FIXSTR;
import static io.patchbay.serializer.msgpack.MsgPack.FLOAT32;
import static io.patchbay.serializer.msgpack.MsgPack.FLOAT64;
import static io.patchbay.serializer.msgpack.MsgPack.INT16;
import static io.patchbay.serializer.msgpack.MsgPack.INT32;
import static io.patchbay.serializer.msgpack.MsgPack.INT64;
import static io.patchbay.serializer.msgpack.MsgPack.INT8;
import static io.patchbay.serializer.msgpack.MsgPack.MAP16;
import static io.patchbay.serializer.msgpack.MsgPack.MAP32;
import static io.patchbay.serializer.msgpack.MsgPack.NEGATIVE_FIXINT;
import static io.patchbay.serializer.msgpack.MsgPack.NIL;
import static io.patchbay.serializer.msgpack.MsgPack.STR16;
import static io.patchbay.serializer.msgpack.MsgPack.STR32;
import static io.patchbay.serializer.msgpack.MsgPack.STR8;
import static io.patchbay.serializer.msgpack.MsgPack.TRUE;
import static io.patchbay.serializer.msgpack.MsgPack.UINT16;
import static io.patchbay.serializer.msgpack.MsgPack.UINT32;
import static io.patchbay.serializer.msgpack.MsgPack.UINT64;
import static io.patchbay.serializer.msgpack.MsgPack.UINT8;

import io.patchbay.wamp.format.BinaryReader;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.ValueKind;

import java.math.BigInteger;
import java.util.Optional;

/**
 * Reads MessagePack in place. Extension values are read as binary without their type, except that
 * the extension that JavaScript libraries write for {@code undefined}, for example for omitted
 * options, is read as null. The reserved byte 0xc1 is rejected.
 */
final class MsgPackReader extends BinaryReader {
    private static final int UNDEFINED_LENGTH = 3;

    private final boolean allowsTrailingEmptyString;

    MsgPackReader() {
        this(false);
    }

    MsgPackReader(boolean allowsTrailingEmptyString) {
        this.allowsTrailingEmptyString = allowsTrailingEmptyString;
    }

    @Override
    public void end() {
        if (allowsTrailingEmptyString && pos == end - 1 && formatByte() == FIXSTR) {
            pos++;
        }
        super.end();
    }

    @Override
    public ValueKind peek() {
        int first = formatByte();
        if (first < FIXMAP || first >= NEGATIVE_FIXINT) {
            return ValueKind.INTEGER;
        }
        if (first < NIL) {
            return first >= FIXSTR
                    ? ValueKind.STRING
                    : first >= FIXARRAY ? ValueKind.LIST : ValueKind.MAP;
        }
        return switch (first) {
            case NIL -> ValueKind.NULL;
            case FALSE, TRUE -> ValueKind.BOOLEAN;
            case BIN8, BIN16, BIN32, EXT8, EXT16, EXT32 -> ValueKind.BINARY;
            case FIXEXT1 -> isUndefined() ? ValueKind.NULL : ValueKind.BINARY;
            case FIXEXT2, FIXEXT4, FIXEXT8, FIXEXT16 -> ValueKind.BINARY;
            case FLOAT32, FLOAT64 -> ValueKind.DECIMAL;
            case UINT8, UINT16, UINT32, INT8, INT16, INT32, INT64 -> ValueKind.INTEGER;
            case UINT64 -> longAt(pos + 1) < 0 ? ValueKind.BIG_INTEGER : ValueKind.INTEGER;
            case STR8, STR16, STR32 -> ValueKind.STRING;
            case ARRAY16, ARRAY32 -> ValueKind.LIST;
            case MAP16, MAP32 -> ValueKind.MAP;
            default -> throw new MalformedDocumentException("reserved format byte 0xc1", pos);
        };
    }

    @Override
    public Optional<String> peekAmbiguity() {
        return switch (formatByte()) {
            case EXT8, EXT16, EXT32, FIXEXT1, FIXEXT2, FIXEXT4, FIXEXT8, FIXEXT16 ->
                    Optional.of(
                            peek() == ValueKind.NULL
                                    ? "the MessagePack extension for undefined"
                                    : "a MessagePack extension");
            default -> Optional.empty();
        };
    }

    @Override
    public void beginList() {
        int first = formatByte();
        int count =
                switch (first) {
                    case ARRAY16 -> shortSize();
                    case ARRAY32 -> intSize();
                    default -> fixed(first, FIXARRAY, 0xf0, 0x0f, "a list");
                };
        if (count > end - pos) {
            throw truncated();
        }
        enter(count);
    }

    @Override
    public void beginMap() {
        int first = formatByte();
        int count =
                switch (first) {
                    case MAP16 -> shortSize();
                    case MAP32 -> intSize();
                    default -> fixed(first, FIXMAP, 0xf0, 0x0f, "a map");
                };
        if (count > (end - pos) / 2) {
            throw truncated();
        }
        enter(count);
    }

    /** Never called, because all containers have a known size. */
    @Override
    protected boolean isAtContainerEnd() {
        return false;
    }

    @Override
    public void readNull() {
        int first = formatByte();
        if (first == NIL) {
            pos++;
        } else if (first == FIXEXT1 && isUndefined()) {
            pos += UNDEFINED_LENGTH;
        } else {
            throw expected("nil");
        }
    }

    /** Returns whether the current fixext 1 has type 0 and value 0. */
    private boolean isUndefined() {
        return end - pos >= UNDEFINED_LENGTH && data[pos + 1] == 0 && data[pos + 2] == 0;
    }

    @Override
    public boolean readBoolean() {
        int first = formatByte();
        if (first != TRUE && first != FALSE) {
            throw expected("a boolean");
        }
        pos++;
        return first == TRUE;
    }

    @Override
    public long readLong() {
        byte first = (byte) formatByte();
        if (first >= (byte) NEGATIVE_FIXINT) {
            pos++;
            return first;
        }
        return switch (first & 0xff) {
            case UINT8 -> advance(1)[pos - 1] & 0xff;
            case UINT16 -> ByteArrayAccess.getShort(advance(2), pos - 2) & 0xffff;
            case UINT32 -> ByteArrayAccess.getInt(advance(4), pos - 4) & 0xffff_ffffL;
            case UINT64 -> unsigned();
            case INT8 -> advance(1)[pos - 1];
            case INT16 -> ByteArrayAccess.getShort(advance(2), pos - 2);
            case INT32 -> ByteArrayAccess.getInt(advance(4), pos - 4);
            case INT64 -> ByteArrayAccess.getLong(advance(8), pos - 8);
            default -> throw expected("an integer");
        };
    }

    private long unsigned() {
        if (longAt(pos + 1) < 0) {
            throw expected("an integer below 2^63");
        }
        return ByteArrayAccess.getLong(advance(8), pos - 8);
    }

    @Override
    public BigInteger readBigInteger() {
        if (peek() != ValueKind.BIG_INTEGER) {
            return BigInteger.valueOf(readLong());
        }
        return new BigInteger(1, advance(8), pos - 8, 8);
    }

    @Override
    public double readDouble() {
        return switch (formatByte()) {
            case FLOAT32 -> Float.intBitsToFloat(ByteArrayAccess.getInt(advance(4), pos - 4));
            case FLOAT64 -> Double.longBitsToDouble(ByteArrayAccess.getLong(advance(8), pos - 8));
            default -> throw expected("a float");
        };
    }

    @Override
    protected void consumeString() {
        int first = formatByte();
        int length =
                switch (first) {
                    case STR8 -> byteSize();
                    case STR16 -> shortSize();
                    case STR32 -> intSize();
                    default -> fixed(first, FIXSTR, 0xe0, 0x1f, "a string");
                };
        MsgPackValidator.text(data, pos, length, end);
        consume(length);
    }

    @Override
    protected void consumeBinary() {
        int length =
                switch (formatByte()) {
                    case BIN8 -> byteSize();
                    case BIN16 -> shortSize();
                    case BIN32 -> intSize();
                    case EXT8 -> extension(byteSize());
                    case EXT16 -> extension(shortSize());
                    case EXT32 -> extension(intSize());
                    case FIXEXT1 -> extension(fixedSize(1));
                    case FIXEXT2 -> extension(fixedSize(2));
                    case FIXEXT4 -> extension(fixedSize(4));
                    case FIXEXT8 -> extension(fixedSize(8));
                    case FIXEXT16 -> extension(fixedSize(16));
                    default -> throw expected("a binary");
                };
        if (length > end - pos) {
            throw truncated();
        }
        consume(length);
    }

    private int extension(int length) {
        pos++;
        return length;
    }

    private int fixedSize(int length) {
        pos++;
        return length;
    }

    private int byteSize() {
        return advance(1)[pos - 1] & 0xff;
    }

    private int shortSize() {
        return ByteArrayAccess.getShort(advance(2), pos - 2) & 0xffff;
    }

    private int intSize() {
        return checkedSize(ByteArrayAccess.getInt(advance(4), pos - 4));
    }

    private int fixed(int first, int base, int mask, int sizeMask, String description) {
        if ((first & mask) != base) {
            throw expected(description);
        }
        pos++;
        return first & sizeMask;
    }

    /** Rejects an unsigned 32-bit size of 2 GiB or more, which exceeds any document. */
    private int checkedSize(int declaredSize) {
        if (declaredSize < 0) {
            throw truncated();
        }
        return declaredSize;
    }

    /**
     * Advances past the format byte and {@code count} further bytes, and returns the input array.
     */
    private byte[] advance(int count) {
        if (count >= end - pos) {
            throw truncated();
        }
        pos += 1 + count;
        return data;
    }

    private int formatByte() {
        if (pos >= end) {
            throw truncated();
        }
        return data[pos] & 0xff;
    }

    private long longAt(int at) {
        if (end - at < 8) {
            throw truncated();
        }
        return ByteArrayAccess.getLong(data, at);
    }

    @Override
    public void skip() {
        pos = MsgPackValidator.value(data, pos, end, depth);
    }

    @Override
    public void skipDict() {
        pos = MsgPackValidator.dict(data, pos, end, depth);
    }
}
