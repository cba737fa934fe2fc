package plugin_package;

import io.patchbay.wamp.format.BinaryReader;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.Utf8;
import io.patchbay.wamp.format.ValueKind;

import java.math.BigInteger;

/** Reads the format that {@link Tag} specifies. The input comes from unauthenticated clients. */
final class TlvReader extends BinaryReader {
    @Override
    public ValueKind peek() {
        require(1);
        return switch (data[pos]) {
            case Tag.NULL -> ValueKind.NULL;
            case Tag.TRUE, Tag.FALSE -> ValueKind.BOOLEAN;
            case Tag.INTEGER -> ValueKind.INTEGER;
            case Tag.UNSIGNED -> ValueKind.BIG_INTEGER;
            case Tag.DOUBLE -> ValueKind.DECIMAL;
            case Tag.STRING -> ValueKind.STRING;
            case Tag.BINARY -> ValueKind.BINARY;
            case Tag.LIST -> ValueKind.LIST;
            case Tag.MAP -> ValueKind.MAP;
            default -> throw expected("a tag");
        };
    }

    @Override
    public void readNull() {
        consumeTag(ValueKind.NULL);
    }

    @Override
    public boolean readBoolean() {
        return consumeTag(ValueKind.BOOLEAN) == Tag.TRUE;
    }

    @Override
    public long readLong() {
        return consumeNumber(ValueKind.INTEGER);
    }

    @Override
    public BigInteger readBigInteger() {
        return peek() == ValueKind.INTEGER
                ? BigInteger.valueOf(readLong())
                : new BigInteger(Long.toUnsignedString(consumeNumber(ValueKind.BIG_INTEGER)));
    }

    @Override
    public double readDouble() {
        return Double.longBitsToDouble(consumeNumber(ValueKind.DECIMAL));
    }

    @Override
    protected void consumeString() {
        consumeTag(ValueKind.STRING);
        consumeTextKey();
    }

    @Override
    protected boolean isTextKey() {
        return true;
    }

    @Override
    protected void consumeTextKey() {
        int length = consumeLength();
        int invalid = Utf8.firstInvalid(data, pos, pos + length);
        if (invalid >= 0) {
            throw new MalformedDocumentException("invalid UTF-8", invalid);
        }
        consume(length);
    }

    @Override
    protected void consumeBinary() {
        consumeTag(ValueKind.BINARY);
        consume(consumeLength());
    }

    @Override
    public void beginList() {
        consumeTag(ValueKind.LIST);
        enter(consumeLength());
    }

    @Override
    public void beginMap() {
        consumeTag(ValueKind.MAP);
        enter(consumeLength());
    }

    @Override
    protected boolean isAtContainerEnd() {
        return false; // Containers have a count instead of a terminator.
    }

    /** The router calls this for every payload, so it validates without allocating. */
    @Override
    public void skip() {
        ValueKind kind = peek();
        switch (kind) {
            case NULL, BOOLEAN -> consumeTag(kind);
            case INTEGER, BIG_INTEGER, DECIMAL -> consumeNumber(kind);
            case STRING -> consumeString();
            case BINARY -> consumeBinary();
            case MAP -> skipDict();
            case LIST -> {
                beginList(); // Limits the nesting depth, and so the recursion.
                while (hasNext()) {
                    skip();
                }
            }
        }
    }

    @Override
    public void skipDict() {
        beginMap();
        while (hasNext()) {
            consumeTextKey();
            skip();
        }
    }

    private byte consumeTag(ValueKind kind) {
        if (peek() != kind) {
            throw expected(kind.name());
        }
        return data[pos++];
    }

    private long consumeNumber(ValueKind kind) {
        consumeTag(kind);
        require(Long.BYTES);
        pos += Long.BYTES;
        return ByteArrayAccess.getLong(data, pos - Long.BYTES);
    }

    /** Consumes a length or count, which cannot exceed the number of remaining bytes. */
    private int consumeLength() {
        require(Integer.BYTES);
        int length = ByteArrayAccess.getInt(data, pos);
        pos += Integer.BYTES;
        require(length);
        return length;
    }

    private void require(int count) {
        if (count < 0 || count > end - pos) {
            throw truncated();
        }
    }
}
