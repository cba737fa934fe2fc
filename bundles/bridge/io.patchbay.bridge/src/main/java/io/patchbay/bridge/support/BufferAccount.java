package io.patchbay.bridge.support;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.format.DecodeBudget;

/**
 * Counts the bytes in one buffer of a mapping and charges them to the node's budget for bridges.
 * The charge changes in steps, so that most records do not take the budget's lock. An empty buffer
 * holds no charge, so the account needs no closing. Not thread-safe.
 */
public final class BufferAccount {
    private static final long STEP_BYTES = 64 << 10;
    private static final int RECORD_BYTES = 384;
    private static final int HEADER_BYTES = 48;

    /** A buffer may always grow to this size, so that every mapping makes progress. */
    private static final long GUARANTEED_BYTES = 256 << 10;

    private final MemoryBudget budget = NodeMemory.SHARED.bridges();
    private final MemoryAccount account;
    private long bytes;
    private long charged;

    /**
     * Creates an empty account.
     *
     * @param owner names the buffer in the log
     */
    public BufferAccount(String owner) {
        this.account = budget.openUnsheddable(owner);
    }

    /** Returns the estimated heap size of a record in bytes, including bookkeeping objects. */
    public static long sizeOf(BridgeRecord record) {
        long bytes =
                RECORD_BYTES
                        + record.topic().length()
                        + DecodeBudget.sizeOf(record.key())
                        + DecodeBudget.sizeOf(record.payload());
        for (RecordHeader header : record.headers()) {
            bytes += HEADER_BYTES + header.name().length() + DecodeBudget.sizeOf(header.value());
        }
        return bytes;
    }

    public long bytes() {
        return bytes;
    }

    /** Adds bytes, or subtracts them if the amount is negative. */
    public void add(long delta) {
        bytes += delta;
        if (Math.abs(bytes - charged) >= STEP_BYTES || (bytes == 0 && charged != 0)) {
            account.adjust(bytes - charged);
            charged = bytes;
        }
    }

    /**
     * Returns the size that the buffer may reach now: its limit, or less if the budget is short.
     */
    public long capacity(long limitBytes) {
        long affordable = charged + budget.available(MemoryBudget.Use.TRAFFIC);
        return Math.min(limitBytes, Math.max(GUARANTEED_BYTES, affordable));
    }

    /** Returns whether the buffer has reached its {@linkplain #capacity capacity}. */
    public boolean isFull(long limitBytes) {
        return bytes >= capacity(limitBytes);
    }
}
