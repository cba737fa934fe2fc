package io.patchbay.bridge.support;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes in one buffer of a mapping and charges them to the node's budget for bridges.
 * The charge changes in steps, so that most records do not take the budget's lock. An empty buffer
 * holds no charge, so the account needs no closing. Not thread-safe.
 */
public final class BufferAccount {
    private static final long MIN_STEP_BYTES = 4 << 10;
    private static final long MAX_STEP_BYTES = 64 << 10;
    private static final int RECORD_BYTES = 768; // with a key of its own in the window
    private static final int HEADER_BYTES = 48;

    /** What buffers leave of the budget, for the reserves, conversions and broker clients. */
    private static final long HEADROOM_BYTES = 2L * BridgeMemory.RESERVE_BYTES;

    private final MemoryBudget budget = NodeMemory.SHARED.bridges();
    private final MemoryAccount account;
    private long bytes;
    private long charged;

    /** What the budget allowed when it was last asked, or 0 after a change of the charge. */
    private long affordable;

    private TurnQueue.@Nullable Turn lastTurn;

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
        long step = Math.clamp(bytes / 8, MIN_STEP_BYTES, MAX_STEP_BYTES);
        if (Math.abs(bytes - charged) >= step || (bytes == 0 && charged != 0)) {
            account.adjust(bytes - charged);
            charged = bytes;
            affordable = 0;
        }
        if (bytes == 0) {
            endTurn();
        }
    }

    private void endTurn() {
        if (lastTurn != null) {
            lastTurn.giveBack();
            lastTurn = null;
        }
    }

    /** Adds bytes if the budget has room. The caller checks the limit of the buffer. */
    public boolean tryAdd(long size) {
        if (bytes + size
                > (size > MAX_STEP_BYTES
                        ? currentCapacity(Long.MAX_VALUE)
                        : capacity(Long.MAX_VALUE))) {
            return false;
        }
        add(size);
        if (bytes > capacity(Long.MAX_VALUE)) {
            add(-size); // another thread has taken the same memory
            return false;
        }
        endTurn();
        return true;
    }

    /**
     * Like {@link #tryAdd(long)}, but an empty buffer waits for a turn, which lasts until it is
     * empty again. After a refusal, the caller must try again or {@linkplain
     * TurnQueue.Turn#stopWaiting stop waiting}.
     *
     * @param isRestricted whether the buffer must leave all but its guarantee to others
     */
    public boolean tryAdd(long size, TurnQueue.Turn turn, boolean isRestricted) {
        // Restricted buffers that waited only for each other would keep each other restricted.
        boolean mayUseBudget =
                !isRestricted
                        || bytes + size <= BridgeMemory.guaranteedBytes()
                        || (bytes == 0 && !turn.queue().hasHealthyWaiters());
        if (mayUseBudget && tryAdd(size)) {
            turn.stopWaiting();
            return true;
        }
        if (bytes > 0) {
            turn.stopWaiting();
            return false;
        }
        if (!turn.tryTake(size, isRestricted)) {
            return false;
        }
        lastTurn = turn;
        add(size);
        return true;
    }

    /**
     * Returns the size that the buffer may reach now: its limit, or half of what the others leave.
     */
    public long capacity(long limitBytes) {
        // Far from the limit, the budget is asked once per step instead of for each record.
        if (bytes + 2 * MAX_STEP_BYTES > affordable) {
            affordable =
                    (charged + budget.available(MemoryBudget.Use.TRAFFIC) - HEADROOM_BYTES) / 2;
        }
        return Math.min(limitBytes, Math.max(BridgeMemory.guaranteedBytes(), affordable));
    }

    /** Like {@link #capacity}, for a caller that is about to add more than one small record. */
    public long currentCapacity(long limitBytes) {
        affordable = 0;
        return capacity(limitBytes);
    }

    /** Returns whether the buffer has reached its {@linkplain #capacity capacity}. */
    public boolean isFull(long limitBytes) {
        return bytes >= capacity(limitBytes);
    }

    /**
     * Returns whether a record that cannot wait for a turn must be refused, even by an empty
     * buffer.
     */
    public boolean isExhausted(long size) {
        return size > BridgeMemory.guaranteedBytes()
                && size > budget.available(MemoryBudget.Use.TRAFFIC);
    }
}
