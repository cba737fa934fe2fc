package io.patchbay.serializer.msgpack;

import static io.patchbay.serializer.msgpack.MsgPack.ARRAY16;
import static io.patchbay.serializer.msgpack.MsgPack.BIN8;
import static io.patchbay.serializer.msgpack.MsgPack.FALSE;
import static io.patchbay.serializer.msgpack.MsgPack.FIXARRAY;
import static io.patchbay.serializer.msgpack.MsgPack.FIXMAP;
import static io.patchbay.serializer.msgpack.MsgPack.FIXSTR;
import static io.patchbay.serializer.msgpack.MsgPack.FLOAT64;
import static io.patchbay.serializer.msgpack.MsgPack.INT16;
import static io.patchbay.serializer.msgpack.MsgPack.INT32;
import static io.patchbay.serializer.msgpack.MsgPack.INT64;
import static io.patchbay.serializer.msgpack.MsgPack.INT8;
import static io.patchbay.serializer.msgpack.MsgPack.MAP16;
import static io.patchbay.serializer.msgpack.MsgPack.NIL;
import static io.patchbay.serializer.msgpack.MsgPack.STR8;
import static io.patchbay.serializer.msgpack.MsgPack.TRUE;
import static io.patchbay.serializer.msgpack.MsgPack.UINT16;
import static io.patchbay.serializer.msgpack.MsgPack.UINT32;
import static io.patchbay.serializer.msgpack.MsgPack.UINT64;
import static io.patchbay.serializer.msgpack.MsgPack.UINT8;

import io.patchbay.wamp.format.BinaryWriter;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.internal.SizeBackpatcher;

import java.math.BigInteger;

/**
 * Writes MessagePack values in their shortest form. Floats use 64 bits, and integers that exceed 64
 * bits are written as floats.
 */
final class MsgPackWriter extends BinaryWriter {
    private static final int INLINE_SIZE_LIMIT = 16;

    private final SizeBackpatcher sizes = new SizeBackpatcher(INLINE_SIZE_LIMIT, new SizeHeader());

    @Override
    public void reset() {
        super.reset();
        sizes.reset();
    }

    @Override
    public void beginList(int size) {
        begin(size, FIXARRAY, ARRAY16);
    }

    @Override
    public void beginMap(int size) {
        begin(size, FIXMAP, MAP16);
    }

    private void begin(int size, int fixed, int marker16) {
        sizes.begin(out.length(), size);
        if (size < INLINE_SIZE_LIMIT) {
            out.put(fixed | Math.max(size, 0));
        } else if (size < 1 << 16) {
            out.put(marker16);
            out.putShort(size);
        } else {
            out.put(marker16 + 1);
            out.putInt(size);
        }
    }

    @Override
    public void endList() {
        sizes.end(out, 0);
    }

    @Override
    public void endMap() {
        sizes.end(out, 0);
    }

    @Override
    public void endWithTail(int count) {
        sizes.end(out, count);
    }

    @Override
    public void writeNull() {
        sizes.countValue();
        out.put(NIL);
    }

    @Override
    public void writeBoolean(boolean value) {
        sizes.countValue();
        out.put(value ? TRUE : FALSE);
    }

    @Override
    public void writeLong(long value) {
        sizes.countValue();
        if (value >= 0) {
            writeUnsigned(value);
        } else {
            writeNegative(value);
        }
    }

    private void writeUnsigned(long value) {
        if (value < 0x80) {
            out.put((int) value);
        } else if (value < 1 << 8) {
            out.put(UINT8);
            out.put((int) value);
        } else if (value < 1 << 16) {
            out.put(UINT16);
            out.putShort((int) value);
        } else if (value < 1L << 32) {
            out.put(UINT32);
            out.putInt((int) value);
        } else {
            out.put(UINT64, value);
        }
    }

    private void writeNegative(long value) {
        if (value >= -32) {
            out.put((int) value);
        } else if (value >= Byte.MIN_VALUE) {
            out.put(INT8);
            out.put((int) value);
        } else if (value >= Short.MIN_VALUE) {
            out.put(INT16);
            out.putShort((int) value);
        } else if (value >= Integer.MIN_VALUE) {
            out.put(INT32);
            out.putInt((int) value);
        } else {
            out.put(INT64, value);
        }
    }

    @Override
    public void writeBigInteger(BigInteger value) {
        if (value.bitLength() < Long.SIZE) {
            writeLong(value.longValue());
        } else if (value.bitLength() == Long.SIZE && value.signum() > 0) {
            sizes.countValue();
            out.put(UINT64, value.longValue());
        } else {
            writeDouble(value.doubleValue());
        }
    }

    @Override
    public void writeDouble(double value) {
        sizes.countValue();
        out.put(FLOAT64, Double.doubleToRawLongBits(value));
    }

    @Override
    protected void beginString() {
        sizes.countValue();
    }

    @Override
    protected void putTextLength(int length) {
        if (length < 32) {
            out.put(FIXSTR | length);
        } else {
            writeLengthHeader(STR8, length);
        }
    }

    @Override
    public void writeBinary(byte[] data, int offset, int length) {
        sizes.countValue();
        writeLengthHeader(BIN8, length);
        out.put(data, offset, length);
    }

    /**
     * @param marker8 the format byte for an 8-bit length; the next two values are those for 16-bit
     *     and 32-bit lengths
     */
    private void writeLengthHeader(int marker8, int length) {
        if (length < 1 << 8) {
            out.put(marker8);
            out.put(length);
        } else if (length < 1 << 16) {
            out.put(marker8 + 1);
            out.putShort(length);
        } else {
            out.put(marker8 + 2);
            out.putInt(length);
        }
    }

    private static final class SizeHeader implements SizeBackpatcher.Header {
        @Override
        public int extraBytes(int size) {
            return size < 1 << 16 ? 2 : 4;
        }

        @Override
        public void write(byte[] array, int at, byte placeholder, int size) {
            int marker16 = (placeholder & 0xff) == FIXARRAY ? ARRAY16 : MAP16;
            if (size < 1 << 16) {
                array[at] = (byte) marker16;
                ByteArrayAccess.putShort(array, at + 1, size);
            } else {
                array[at] = (byte) (marker16 + 1);
                ByteArrayAccess.putInt(array, at + 1, size);
            }
        }
    }
}
