package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;

/**
 * Charges the buffers of one Kafka client to the budget for bridges. Confined to the thread that
 * uses the client.
 */
final class ClientMemory {
    private final MemoryAccount account =
            NodeMemory.SHARED.bridges().openUnsheddable("a Kafka client");

    /** Returns the size of the largest batch that is read. A batch can hold many small records. */
    static int batchBytes(int maxRecordBytes) {
        return Math.max(maxRecordBytes, MemoryPolicy.KAFKA_RECORD.intBytes());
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
