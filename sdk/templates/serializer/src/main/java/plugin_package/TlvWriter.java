package plugin_package;

import io.patchbay.wamp.format.BinaryWriter;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.ValueReader;

import java.math.BigInteger;

/** Writes the format that {@link Tag} specifies. A container's count is filled in at its end. */
final class TlvWriter extends BinaryWriter {
    private final int[] countOffsets = new int[ValueReader.MAX_DEPTH + 1];
    private final int[] counts = new int[ValueReader.MAX_DEPTH + 1];
    private int depth;

    @Override
    public void reset() {
        super.reset();
        depth = 0;
    }

    @Override
    public void beginList(int size) {
        beginContainer(Tag.LIST);
    }

    @Override
    public void beginMap(int size) {
        beginContainer(Tag.MAP);
    }

    @Override
    public void endList() {
        endWithTail(0);
    }

    @Override
    public void endMap() {
        endWithTail(0);
    }

    /** Ends a container whose last elements the router copies from a received message. */
    @Override
    public void endWithTail(int count) {
        ByteArrayAccess.putInt(out.array(), countOffsets[depth], counts[depth] + count);
        depth--;
    }

    @Override
    public void writeNull() {
        beginValue(Tag.NULL);
    }

    @Override
    public void writeBoolean(boolean value) {
        beginValue(value ? Tag.TRUE : Tag.FALSE);
    }

    @Override
    public void writeLong(long value) {
        writeNumber(Tag.INTEGER, value);
    }

    @Override
    public void writeBigInteger(BigInteger value) {
        if (value.bitLength() < Long.SIZE) {
            writeLong(value.longValue());
        } else if (value.signum() > 0 && value.bitLength() == Long.SIZE) {
            writeNumber(Tag.UNSIGNED, value.longValue());
        } else {
            writeDouble(value.doubleValue());
        }
    }

    @Override
    public void writeDouble(double value) {
        writeNumber(Tag.DOUBLE, Double.doubleToLongBits(value));
    }

    @Override
    public void writeBinary(byte[] data, int offset, int length) {
        beginValue(Tag.BINARY);
        out.putInt(length);
        out.put(data, offset, length);
    }

    @Override
    protected void beginString() {
        beginValue(Tag.STRING);
    }

    @Override
    protected void putTextLength(int length) {
        out.putInt(length);
    }

    private void writeNumber(byte tag, long bits) {
        beginValue(tag);
        out.putLong(bits);
    }

    private void beginContainer(byte tag) {
        EncodeLimitException.checkDepth(depth);
        beginValue(tag);
        depth++;
        counts[depth] = 0;
        countOffsets[depth] = out.length();
        out.putInt(0);
    }

    private void beginValue(byte tag) {
        counts[depth]++;
        out.put(tag);
    }
}
