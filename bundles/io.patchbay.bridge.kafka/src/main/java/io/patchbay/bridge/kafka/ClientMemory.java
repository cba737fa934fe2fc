package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.NodeMemory;

/**
 * Sizes the buffers of Kafka clients from the node's memory limit, and charges those of one client
 * to the budget for bridges. Confined to the thread that uses the client.
 */
final class ClientMemory {
    private static final int MIB = 1 << 20;

    private final MemoryAccount account =
            NodeMemory.SHARED.bridges().openUnsheddable("a Kafka client");

    /** Returns the default {@code buffer.memory} of a producer. */
    static long producerBufferBytes() {
        return Math.clamp(NodeMemory.SHARED.limit() / 16, 2 * MIB, 32 * MIB);
    }

    /** Returns the default {@code fetch.max.bytes} of a consumer, which applies to each broker. */
    static int fetchBytes() {
        return Math.clamp(NodeMemory.SHARED.limit() / 48, MIB, 8 * MIB);
    }

    /**
     * Returns the default {@code max.poll.records}. A small fetch can decompress to many large
     * records, so this assumes 1 MiB for each.
     */
    static int pollRecords() {
        return Math.clamp(NodeMemory.SHARED.limit() / 8 / MIB, 8, 500);
    }

    long bytes() {
        return account.bytes();
    }

    void set(long bytes) {
        if (bytes != account.bytes()) {
            account.adjust(bytes - account.bytes());
        }
    }
}
