package io.patchbay.serializer.flatbuffers;

/** A borrowed range of a byte array. */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record ByteSlice(byte[] data, int offset, int length) {
    static final ByteSlice EMPTY = new ByteSlice(new byte[0], 0, 0);

    boolean isEmpty() {
        return length == 0;
    }

    /** Copies the bytes and returns the target index after them. */
    int copyTo(byte[] target, int targetOffset) {
        System.arraycopy(data, offset, target, targetOffset, length);
        return targetOffset + length;
    }
}
