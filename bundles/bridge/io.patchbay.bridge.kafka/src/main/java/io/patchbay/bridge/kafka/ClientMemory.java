package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;

/**
 * A share of the bridges' budget from which Kafka clients reserve memory, in bytes. Thread-safe.
 */
final class ClientMemory {
    static final ClientMemory PRODUCERS = new ClientMemory(MemoryPolicy.KAFKA_PRODUCERS.bytes());
    static final ClientMemory CONSUMERS = new ClientMemory(MemoryPolicy.KAFKA_CONSUMERS.bytes());
    static final ClientMemory FETCHES = new ClientMemory(MemoryPolicy.KAFKA_FETCHES.bytes());

    static final String SHORTAGE =
            "waiting for memory: the Kafka clients of this node take turns; increase the heap";

    private final MemoryBudget budget = NodeMemory.SHARED.bridges();
    private final MemoryAccount account = budget.openUnsheddable("the Kafka clients");
    private final long limitBytes;

    private ClientMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns the size of the largest batch that is read. A batch can hold many small records. */
    static int batchBytes(int maxRecordBytes) {
        return Math.max(maxRecordBytes, MemoryPolicy.KAFKA_RECORD.intBytes());
    }

    /**
     * Returns what can be reserved. Half of the share is guaranteed, because the buffers that have
     * exhausted the budget may need a client to drain.
     */
    synchronized long available() {
        long used = account.bytes();
        return Math.clamp(
                budget.available(MemoryBudget.Use.TRAFFIC),
                limitBytes / 2 - used,
                limitBytes - used);
    }

    /** Reserves memory if it is available. A request that exceeds the share gets it alone. */
    synchronized boolean tryReserve(long bytes) {
        return (account.bytes() == 0 || bytes <= available()) && account.reserve(bytes);
    }

    /** Charges memory that is already in use, or releases it if the amount is negative. */
    synchronized void adjust(long bytes) {
        account.adjust(bytes);
    }

    /** Returns by how much the share is exceeded; negative if it is not. */
    synchronized long excess() {
        return account.bytes() - limitBytes;
    }
}
