package io.patchbay.transport.websocket;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Unmasks client payloads (RFC 6455 section 5.3), eight bytes at a time. */
final class PayloadUnmasker {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private PayloadUnmasker() {}

    /**
     * Unmasks in place.
     *
     * @param mask the masking key in little-endian order
     * @return whether all unmasked bytes are ASCII
     */
    static boolean unmask(int mask, byte[] data, int from, int length) {
        long low = mask & 0xffff_ffffL;
        long wideMask = (low << Integer.SIZE) | low;
        long combinedBits = 0;
        int to = from + length;
        int position = from;
        for (; position <= to - Long.BYTES; position += Long.BYTES) {
            long word = (long) LONG.get(data, position) ^ wideMask;
            LONG.set(data, position, word);
            combinedBits |= word;
        }
        for (; position < to; position++) {
            byte unmasked = (byte) (data[position] ^ wideMask);
            data[position] = unmasked;
            combinedBits |= unmasked;
            wideMask >>>= Byte.SIZE;
        }
        return (combinedBits & HIGH_BITS) == 0;
    }
}
