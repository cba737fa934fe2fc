package io.patchbay.core.runtime;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Message;

import java.util.IdentityHashMap;
import java.util.Objects;

/**
 * Charges the messages of one realm that wait for a backlogged event loop. Back-pressure alone does
 * not bound them, because each sender queues a message before it is paused. Thread-safe.
 */
public final class HandOffMemory {
    /** The error text for a message that is refused. */
    public static final String EXHAUSTED =
            "memory limit reached: too many messages of the realm are waiting for an event loop";

    /** The size of a queued task without its data. */
    static final int TASK_BYTES = 192;

    private final MemoryAccount account;

    /** An event is queued once per subscription and event loop, but is charged once. */
    private IdentityHashMap<HeapSized, Charge> charges = new IdentityHashMap<>(2);

    private static final class Charge {
        final long bytes;
        int tasks;

        Charge(long bytes) {
            this.bytes = bytes;
        }
    }

    public HandOffMemory(MemoryAccount account) {
        this.account = account;
    }

    /**
     * Returns whether a new publication may start. It is refused before the limit, so that accepted
     * ones reach all their subscribers.
     */
    public boolean admits(Message.Publish message) {
        return account.bytes() == 0 || admits(message.heapSize());
    }

    private boolean admits(long bytes) {
        long queued = account.bytes();
        boolean fits = queued == 0 || queued + bytes <= account.threshold(Use.TRAFFIC) / 8 * 7;
        if (!fits) {
            account.report(PressureAction.REFUSE);
        }
        return fits;
    }

    /** Returns whether {@link #admits} refuses even the smallest publication. */
    public boolean isFull() {
        return account.bytes() > account.threshold(Use.TRAFFIC) / 8 * 7;
    }

    boolean isNearLimit() {
        return account.isNearThreshold(Use.TRAFFIC);
    }

    /** Returns whether the memory is full, and queued tasks are going to free some of it. */
    public synchronized boolean isBacklogged() {
        return !charges.isEmpty() && isFull();
    }

    /**
     * Charges an event that waits in encoded form, until {@link #releaseEvent}. Like a publication,
     * it is refused before the limit.
     */
    public boolean tryHoldEvent(long bytes) {
        boolean fits = admits(bytes);
        if (fits) {
            account.reserve(bytes);
        }
        return fits;
    }

    public void releaseEvent(long bytes) {
        account.adjust(-bytes);
    }

    /** Charges a task until {@link #release}, and returns {@code false} if it is refused. */
    synchronized boolean acquire(HeapSized data, long dataBytes, boolean isRefusable) {
        long bytes = TASK_BYTES + (charges.containsKey(data) ? 0 : dataBytes);
        if (!isRefusable) {
            account.reserve(bytes);
        } else if (!account.tryReserve(bytes, Use.TRAFFIC)) {
            return false;
        }
        charges.computeIfAbsent(data, key -> new Charge(dataBytes)).tasks++;
        return true;
    }

    synchronized void release(HeapSized data) {
        Charge charge = Objects.requireNonNull(charges.get(data));
        boolean isLast = --charge.tasks == 0;
        account.adjust(-TASK_BYTES - (isLast ? charge.bytes : 0));
        if (isLast && charges.size() == 1) {
            charges = new IdentityHashMap<>(2); // the table never shrinks
        } else if (isLast) {
            charges.remove(data);
        }
    }

    /** Stops charging, because an event loop may stop without running its tasks. */
    public void close() {
        account.close();
    }
}
