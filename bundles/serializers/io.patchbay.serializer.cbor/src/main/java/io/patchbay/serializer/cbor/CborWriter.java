package io.patchbay.serializer.cbor;

import io.patchbay.wamp.format.BinaryWriter;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.internal.SizeBackpatcher;

import java.math.BigInteger;

/**
 * Writes definite-length CBOR, with integers and lengths in their shortest form and 64-bit floats.
 */
final class CborWriter extends BinaryWriter {
    private final SizeBackpatcher sizes = new SizeBackpatcher(Cbor.ONE_BYTE, new SizeHeader());

    @Override
    public void reset() {
        super.reset();
        sizes.reset();
    }

    @Override
    public void beginList(int size) {
        begin(Cbor.LIST, size);
    }

    @Override
    public void beginMap(int size) {
        begin(Cbor.MAP, size);
    }

    private void begin(int major, int size) {
        sizes.begin(out.length(), size);
        writeHead(major, Math.max(size, 0));
    }

    private void writeHead(int major, long argument) {
        int first = major << 5;
        if (argument < 0 || argument >= 1L << 32) {
            out.put(first | Cbor.EIGHT_BYTES, argument);
        } else if (argument < Cbor.ONE_BYTE) {
            out.put(first | (int) argument);
        } else if (argument < 1 << 8) {
            out.put(first | Cbor.ONE_BYTE);
            out.put((int) argument);
        } else if (argument < 1 << 16) {
            out.put(first | Cbor.TWO_BYTES);
            out.putShort((int) argument);
        } else {
            out.put(first | Cbor.FOUR_BYTES);
            out.putInt((int) argument);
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
        out.put(Cbor.NULL);
    }

    @Override
    public void writeBoolean(boolean value) {
        sizes.countValue();
        out.put(value ? Cbor.TRUE : Cbor.FALSE);
    }

    @Override
    public void writeLong(long value) {
        sizes.countValue();
        if (value >= 0) {
            writeHead(Cbor.UNSIGNED, value);
        } else {
            writeHead(Cbor.NEGATIVE, ~value);
        }
    }

    @Override
    public void writeBigInteger(BigInteger value) {
        sizes.countValue();
        boolean isNegative = value.signum() < 0;
        BigInteger magnitude = isNegative ? value.not() : value;
        if (magnitude.bitLength() <= Long.SIZE) {
            writeHead(isNegative ? Cbor.NEGATIVE : Cbor.UNSIGNED, magnitude.longValue());
        } else {
            writeHead(Cbor.TAG, isNegative ? Cbor.NEGATIVE_BIGNUM : Cbor.POSITIVE_BIGNUM);
            byte[] bytes = magnitude.toByteArray();
            int sign = bytes[0] == 0 ? 1 : 0;
            writeHead(Cbor.BINARY, bytes.length - sign);
            out.put(bytes, sign, bytes.length - sign);
        }
    }

    @Override
    public void writeDouble(double value) {
        sizes.countValue();
        out.put(Cbor.FLOAT64, Double.doubleToRawLongBits(value));
    }

    @Override
    protected void beginString() {
        sizes.countValue();
    }

    @Override
    protected void putTextLength(int length) {
        writeHead(Cbor.TEXT, length);
    }

    @Override
    public void writeBinary(byte[] data, int offset, int length) {
        sizes.countValue();
        writeHead(Cbor.BINARY, length);
        out.put(data, offset, length);
    }

    private static final class SizeHeader implements SizeBackpatcher.Header {
        @Override
        public int extraBytes(int size) {
            return size < 1 << 8 ? 1 : size < 1 << 16 ? 2 : 4;
        }

        @Override
        public void write(byte[] array, int at, byte placeholder, int size) {
            if (size < 1 << 8) {
                array[at] = (byte) (placeholder | Cbor.ONE_BYTE);
                array[at + 1] = (byte) size;
            } else if (size < 1 << 16) {
                array[at] = (byte) (placeholder | Cbor.TWO_BYTES);
                ByteArrayAccess.putShort(array, at + 1, size);
            } else {
                array[at] = (byte) (placeholder | Cbor.FOUR_BYTES);
                ByteArrayAccess.putInt(array, at + 1, size);
            }
        }
    }
}
