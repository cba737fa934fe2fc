package io.patchbay.serializer.ubjson;

import static io.patchbay.serializer.ubjson.Ubjson.ARRAY;
import static io.patchbay.serializer.ubjson.Ubjson.ARRAY_END;
import static io.patchbay.serializer.ubjson.Ubjson.COUNT;
import static io.patchbay.serializer.ubjson.Ubjson.FALSE;
import static io.patchbay.serializer.ubjson.Ubjson.FLOAT64;
import static io.patchbay.serializer.ubjson.Ubjson.HIGH_PRECISION;
import static io.patchbay.serializer.ubjson.Ubjson.INT16;
import static io.patchbay.serializer.ubjson.Ubjson.INT32;
import static io.patchbay.serializer.ubjson.Ubjson.INT64;
import static io.patchbay.serializer.ubjson.Ubjson.INT8;
import static io.patchbay.serializer.ubjson.Ubjson.MAX_DIGITS;
import static io.patchbay.serializer.ubjson.Ubjson.NULL;
import static io.patchbay.serializer.ubjson.Ubjson.OBJECT;
import static io.patchbay.serializer.ubjson.Ubjson.OBJECT_END;
import static io.patchbay.serializer.ubjson.Ubjson.STRING;
import static io.patchbay.serializer.ubjson.Ubjson.TRUE;
import static io.patchbay.serializer.ubjson.Ubjson.TYPE;
import static io.patchbay.serializer.ubjson.Ubjson.UINT8;

import io.patchbay.wamp.format.BinaryWriter;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.EncodeLimitException;

import java.math.BigInteger;

/**
 * Writes UBJSON. The outermost list has a count prefix, so that no terminator is needed after the
 * tail of a message. All other containers end with a bracket.
 */
final class UbjsonWriter extends BinaryWriter {
    private static final int SIZE_IS_KNOWN = -1;

    private int depth;

    /** The offset at which the size of the outermost list is back-patched. */
    private int sizeOffset;

    /** The number of elements written to the outermost list. */
    private int count;

    @Override
    public void reset() {
        super.reset();
        depth = 0;
    }

    @Override
    public void beginList(int size) {
        begin(ARRAY);
        if (depth == 1) {
            count = 0;
            out.put(COUNT);
            if (size < 0) {
                out.put(INT32);
                sizeOffset = out.length();
                out.putInt(0);
            } else {
                sizeOffset = SIZE_IS_KNOWN;
                integer(size);
            }
        }
    }

    @Override
    public void beginMap(int size) {
        begin(OBJECT);
    }

    private void begin(int marker) {
        beginValue(marker);
        EncodeLimitException.checkDepth(depth);
        depth++;
    }

    private void beginValue(int marker) {
        countElement();
        out.put(marker);
    }

    private void countElement() {
        if (depth == 1) {
            count++;
        }
    }

    @Override
    public void endList() {
        if (depth == 1) {
            endWithTail(0);
        } else {
            depth--;
            out.put(ARRAY_END);
        }
    }

    @Override
    public void endMap() {
        depth--;
        out.put(OBJECT_END);
    }

    @Override
    public void endWithTail(int tailCount) {
        depth--;
        if (sizeOffset != SIZE_IS_KNOWN) {
            ByteArrayAccess.putInt(out.array(), sizeOffset, count + tailCount);
        }
    }

    @Override
    public void writeNull() {
        beginValue(NULL);
    }

    @Override
    public void writeBoolean(boolean value) {
        beginValue(value ? TRUE : FALSE);
    }

    @Override
    public void writeLong(long value) {
        countElement();
        integer(value);
    }

    private void integer(long value) {
        if (value >= 0 && value < 1 << Byte.SIZE) {
            out.put(UINT8);
            out.put((int) value);
        } else if (value == (byte) value) {
            out.put(INT8);
            out.put((int) value);
        } else if (value == (short) value) {
            out.put(INT16);
            out.putShort((int) value);
        } else if (value == (int) value) {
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
            return;
        }
        String digits = value.bitLength() < 3 * MAX_DIGITS ? value.toString() : "";
        if (digits.isEmpty()) {
            writeDouble(value.doubleValue());
        } else {
            beginValue(HIGH_PRECISION);
            putText(digits);
        }
    }

    @Override
    public void writeDouble(double value) {
        countElement();
        out.put(FLOAT64, Double.doubleToRawLongBits(value));
    }

    @Override
    protected void beginString() {
        beginValue(STRING);
    }

    @Override
    protected void putTextLength(int length) {
        integer(length);
    }

    @Override
    public void writeBinary(byte[] data, int offset, int length) {
        beginValue(ARRAY);
        out.put(TYPE);
        out.put(UINT8);
        out.put(COUNT);
        integer(length);
        out.put(data, offset, length);
    }
}
