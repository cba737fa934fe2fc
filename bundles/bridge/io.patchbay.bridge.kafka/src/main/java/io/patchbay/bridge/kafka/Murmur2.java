package io.patchbay.bridge.kafka;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Kafka's default partitioning by key (32-bit MurmurHash2), for which the client has no public API.
 */
final class Murmur2 {
    private static final int SEED = 0x9747b28c;
    private static final int MULTIPLIER = 0x5bd1e995;

    private Murmur2() {}

    static int partition(byte[] key, int partitionCount) {
        ByteBuffer input = ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN);
        int hash = SEED ^ key.length;
        while (input.remaining() >= Integer.BYTES) {
            int word = input.getInt() * MULTIPLIER;
            hash = (hash * MULTIPLIER) ^ ((word ^ (word >>> 24)) * MULTIPLIER);
        }
        if (input.hasRemaining()) {
            for (int shift = 0; input.hasRemaining(); shift += Byte.SIZE) {
                hash ^= Byte.toUnsignedInt(input.get()) << shift;
            }
            hash *= MULTIPLIER;
        }
        hash = (hash ^ (hash >>> 13)) * MULTIPLIER;
        return ((hash ^ (hash >>> 15)) & Integer.MAX_VALUE) % partitionCount;
    }
}
