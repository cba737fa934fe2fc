package io.patchbay.api.transport;

import java.util.concurrent.atomic.AtomicLong;

/** Bounds the total memory that outbound queues hold beyond their own limits. Thread-safe. */
public final class BurstBudget {
    /** The budget of this process: a quarter of the maximum heap size. */
    public static final BurstBudget SHARED = new BurstBudget(Runtime.getRuntime().maxMemory() / 4);

    private final AtomicLong used = new AtomicLong();
    private final long limitBytes;

    public BurstBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Reserves bytes, which the caller must {@link #release} later.
     *
     * @param lagging whether the queue's reader lags behind its senders; such readers are refused
     *     once half of the budget is in use, so that they cannot starve the others
     * @return false if the bytes do not fit; nothing is reserved then
     */
    public boolean tryReserve(long bytes, boolean lagging) {
        long limit = lagging ? limitBytes / 2 : limitBytes;
        return used.getAndUpdate(now -> now + bytes <= limit ? now + bytes : now) + bytes <= limit;
    }

    /** Returns reserved bytes to the budget. */
    public void release(long bytes) {
        used.addAndGet(-bytes);
    }

    /** Returns the bytes that are currently reserved. */
    public long usedBytes() {
        return used.get();
    }
}
