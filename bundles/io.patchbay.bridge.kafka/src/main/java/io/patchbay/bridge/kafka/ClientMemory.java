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

    /** Returns the default {@code max_message_size}. Converting a record takes several copies. */
    static int recordBytes() {
        return Math.clamp(NodeMemory.SHARED.limit() / 8, 2 * MIB, 64 * MIB);
    }

    /** Returns the size of the largest batch that is read. A batch can hold many small records. */
    static int batchBytes(int maxRecordBytes) {
        return Math.max(maxRecordBytes, recordBytes());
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
