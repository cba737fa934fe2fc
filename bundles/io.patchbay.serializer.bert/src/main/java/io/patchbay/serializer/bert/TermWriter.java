package io.patchbay.serializer.bert;

import io.patchbay.wamp.format.BinaryWriter;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.Utf8;
import io.patchbay.wamp.format.ValueReader;

import java.math.BigInteger;

/**
 * Writes Erlang terms. Erlang does not distinguish strings from binaries, so a binary that is valid
 * UTF-8 is written as a bitstring. Erlang decodes it to the same binary, and {@link TermReader}
 * does not mistake it for a string.
 */
final class TermWriter extends BinaryWriter {
    private final boolean isBert;
    private int depth;

    /** The offset of the size field of each open container, by depth. */
    private final int[] sizeOffsets = new int[ValueReader.MAX_DEPTH + 1];

    /** The element count of each open container, by depth. */
    private final int[] counts = new int[ValueReader.MAX_DEPTH + 1];

    /**
     * @param isBert whether to write booleans and maps as BERT tuples
     */
    TermWriter(boolean isBert) {
        this.isBert = isBert;
    }

    @Override
    public void reset() {
        super.reset();
        depth = 0;
    }

    private void beginValue(int tag) {
        if (depth == 0) {
            out.put(TermTag.VERSION);
        }
        counts[depth]++;
        out.put(tag);
    }

    /** Writes the name of an atom whose tag has already been written. */
    private void writeAtomName(String name) {
        out.putShort(name.length());
        out.putAscii(name);
    }

    private void beginBertTuple(int size, String type) {
        beginValue(TermTag.SMALL_TUPLE);
        out.put(size);
        out.put(TermTag.ATOM);
        writeAtomName("bert");
        out.put(TermTag.ATOM);
        writeAtomName(type);
    }

    private void enter() {
        if (depth == ValueReader.MAX_DEPTH) {
            throw new IllegalStateException("nested deeper than " + ValueReader.MAX_DEPTH);
        }
        depth++;
        counts[depth] = 0;
        sizeOffsets[depth] = out.length();
        out.putInt(0);
    }

    @Override
    public void beginList(int size) {
        beginValue(TermTag.LIST);
        enter();
    }

    @Override
    public void endList() {
        endWithTail(0);
    }

    @Override
    public void endWithTail(int tailCount) {
        int size = counts[depth] + tailCount;
        ByteArrayAccess.putInt(out.array(), sizeOffsets[depth], size);
        if (size == 0) {
            out.length(sizeOffsets[depth] - 1); // The empty list has no header.
        }
        if (tailCount == 0) {
            out.put(TermTag.NIL);
        }
        depth--;
    }

    @Override
    public void beginMap(int size) {
        if (isBert) {
            beginBertTuple(3, "dict");
            out.put(TermTag.LIST);
        } else {
            beginValue(TermTag.MAP);
        }
        enter();
    }

    @Override
    public void endMap() {
        if (isBert) {
            endList();
        } else {
            ByteArrayAccess.putInt(out.array(), sizeOffsets[depth], counts[depth]);
            depth--;
        }
    }

    private void beginKey() {
        if (isBert) {
            out.put(TermTag.SMALL_TUPLE);
            out.put(2);
        }
        out.put(TermTag.BINARY);
    }

    @Override
    public void writeKey(String key) {
        beginKey();
        super.writeKey(key);
    }

    @Override
    public void writeKey(byte[] utf8, int offset, int length) {
        beginKey();
        super.writeKey(utf8, offset, length);
    }

    /** Writes the atom {@code undefined}, which exists on every Erlang node. */
    @Override
    public void writeNull() {
        beginValue(TermTag.ATOM);
        writeAtomName("undefined");
    }

    @Override
    public void writeBoolean(boolean value) {
        if (isBert) {
            beginBertTuple(2, Boolean.toString(value));
        } else {
            beginValue(TermTag.ATOM);
            writeAtomName(Boolean.toString(value));
        }
    }

    @Override
    public void writeLong(long value) {
        if (value >= 0 && value < 1 << Byte.SIZE) {
            beginValue(TermTag.SMALL_INTEGER);
            out.put((int) value);
        } else if (value == (int) value) {
            beginValue(TermTag.INTEGER);
            out.putInt((int) value);
        } else {
            writeBigInteger(BigInteger.valueOf(value));
        }
    }

    @Override
    public void writeBigInteger(BigInteger value) {
        if (value.bitLength() < Integer.SIZE) {
            writeLong(value.intValue());
            return;
        }
        byte[] magnitude = value.abs().toByteArray();
        int sign = magnitude[0] == 0 ? 1 : 0;
        int length = magnitude.length - sign;
        if (length > TermTag.MAX_BIGNUM_BYTES) {
            writeDouble(value.doubleValue());
            return;
        }
        if (length < 1 << Byte.SIZE) {
            beginValue(TermTag.SMALL_BIG);
            out.put(length);
        } else {
            beginValue(TermTag.LARGE_BIG);
            out.putInt(length);
        }
        out.put(value.signum() < 0 ? 1 : 0);
        for (int i = magnitude.length - 1; i >= sign; i--) {
            out.put(magnitude[i]);
        }
    }

    @Override
    public void writeDouble(double value) {
        if (Double.isFinite(value)) {
            beginValue(TermTag.NEW_FLOAT);
            out.putLong(Double.doubleToRawLongBits(value));
        } else {
            writeNull();
        }
    }

    @Override
    protected void beginString() {
        beginValue(TermTag.BINARY);
    }

    @Override
    protected void putTextLength(int length) {
        out.putInt(length);
    }

    @Override
    public void writeBinary(byte[] data, int offset, int length) {
        boolean isValidUtf8 = Utf8.firstInvalid(data, offset, offset + length) < 0;
        beginValue(isValidUtf8 ? TermTag.BIT_BINARY : TermTag.BINARY);
        out.putInt(length);
        if (isValidUtf8) {
            out.put(length == 0 ? 0 : Byte.SIZE); // Bits used in the last byte.
        }
        out.put(data, offset, length);
    }
}
