package io.patchbay.support.memory;

import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

/**
 * The memory held for one session, connection or request. All sizes are in bytes. Thread-safe.
 * Changes take the lock of the budget, so an owner on the message path reserves in advance.
 *
 * <p>Owners free memory asynchronously, so a shed account is counted until it is closed and no
 * longer {@linkplain #retain retained}.
 */
public final class MemoryAccount {

    private final MemoryBudget budget;
    private final boolean isSheddable;
    private volatile Object owner;
    private @Nullable Runnable onShed;
    private volatile long bytes;
    private int references = 1;
    private boolean closed;
    private volatile boolean shed;

    MemoryAccount(MemoryBudget budget, Object owner, @Nullable Runnable onShed) {
        this.budget = budget;
        this.owner = owner;
        this.onShed = onShed;
        this.isSheddable = onShed != null;
    }

    /** Returns the current size. */
    public long bytes() {
        return bytes;
    }

    /** Returns the size up to which the account may grow: 3/4 of what the other accounts leave. */
    public long threshold(Use use) {
        return threshold(use, bytes);
    }

    private long threshold(Use use, long heldBytes) {
        return (budget.available(use) + heldBytes) / 4 * 3;
    }

    /**
     * Returns whether the owner should apply back-pressure: the account has reached half of its
     * threshold, or its budget three quarters.
     */
    public boolean isNearThreshold(Use use) {
        return isNearThreshold(use, 0);
    }

    /** Like {@link #isNearThreshold(Use)}, for an owner that also holds bytes of other accounts. */
    public boolean isNearThreshold(Use use, long sharedBytes) {
        long held = bytes + sharedBytes;
        return held > threshold(use, held) / 2 || budget.available(use) < budget.used() / 3;
    }

    /**
     * Returns whether the owner may also hold that many bytes that are charged to other accounts of
     * the budget. A refusal is counted and logged.
     */
    public boolean admitsShared(long sharedBytes, Use use) {
        long held = bytes + sharedBytes;
        boolean fits = held <= threshold(use, held);
        if (!fits) {
            report(PressureAction.REFUSE);
        }
        return fits;
    }

    /**
     * Adds bytes unless that exceeds the {@link #threshold}. A refusal is counted and logged.
     *
     * @return false if nothing was added; the caller must refuse the request
     */
    public boolean tryReserve(long more, Use use) {
        boolean isAdmitted;
        boolean hasGrown;
        // One lock for both steps, or every thread could take the same free memory.
        synchronized (budget.lock) {
            isAdmitted = bytes + more <= threshold(use) && budget.nodeHasRoom(bytes + more, more);
            hasGrown = isAdmitted && grow(more);
        }
        if (!isAdmitted) {
            report(PressureAction.REFUSE);
            return false;
        }
        return enforceLimits(hasGrown);
    }

    /**
     * Opens a budget for decoded values that draws on this account until it is closed.
     *
     * @param limit the maximum decoded size
     */
    public DecodeBudget openDecodeBudget(long limit) {
        return new DecodeBudget(
                limit,
                new DecodeBudget.Account() {
                    @Override
                    public boolean tryReserve(long more) {
                        return MemoryAccount.this.tryReserve(more, Use.TRAFFIC);
                    }

                    @Override
                    public void release(long less) {
                        adjust(-less);
                    }
                });
    }

    /**
     * Adds bytes regardless of the threshold, which may shed this or other accounts.
     *
     * @return false if this account is shed or closed; the caller must not keep the data
     */
    public boolean reserve(long more) {
        return enforceLimits(grow(more));
    }

    private boolean grow(long more) {
        synchronized (budget.lock) {
            boolean fits = isActive() && (!isSheddable || budget.allowsGrowth(bytes + more, more));
            if (fits) {
                resize(bytes + more);
            }
            return fits;
        }
    }

    /**
     * Sheds other accounts after growth, or else this one. Returns whether it may keep the data.
     */
    private boolean enforceLimits(boolean hasGrown) {
        if (hasGrown) {
            budget.shedExcess();
        } else {
            shed();
        }
        return hasGrown && !shed;
    }

    /** Adds bytes like {@link #reserve}, or subtracts them if the amount is negative. */
    public void adjust(long delta) {
        if (delta > 0) {
            reserve(delta);
            return;
        }
        synchronized (budget.lock) {
            resize(Math.max(0, bytes + delta));
        }
    }

    /** Reduces the account to at most that many bytes, after its owner has freed memory. */
    public void shrinkTo(long size) {
        synchronized (budget.lock) {
            resize(Math.min(bytes, size));
        }
    }

    /**
     * Keeps the bytes counted after {@link #close}, for asynchronous work that references them.
     *
     * @return the task to run exactly once when the work has ended
     */
    public Runnable retain() {
        synchronized (budget.lock) {
            references++;
        }
        return this::dereference;
    }

    /** Returns whether the budget has asked the owner to free its memory. */
    public boolean isShed() {
        return shed;
    }

    /** Counts and logs an action that the owner takes because of this account. */
    public void report(PressureAction action) {
        budget.report(action, owner);
    }

    /** Releases all bytes as soon as the account is no longer retained. Idempotent. */
    public void close() {
        synchronized (budget.lock) {
            if (!closed) {
                deactivate();
                closed = true;
                // A closed account must not keep its owner reachable.
                onShed = null;
                owner = "a closed connection";
                dereference();
            }
        }
    }

    /** Asks the owner to free its memory. Does nothing for an unsheddable or closed account. */
    public void shed() {
        Runnable task;
        Object shedOwner;
        synchronized (budget.lock) {
            task = onShed;
            shedOwner = owner;
            if (!isActive() || task == null) {
                return;
            }
            deactivate();
            shed = true;
        }
        budget.report(PressureAction.DISCONNECT, shedOwner);
        task.run();
    }

    private void dereference() {
        synchronized (budget.lock) {
            if (--references == 0) {
                resize(0);
            }
        }
    }

    private boolean isActive() {
        return !shed && !closed;
    }

    private void resize(long size) {
        update(size - bytes, size);
        bytes = size;
    }

    private void deactivate() {
        update(0, 0);
    }

    private void update(long totalDelta, long activeSize) {
        long activeDelta = isActive() ? activeSize - bytes : 0;
        if (isSheddable && activeDelta != 0) {
            budget.reclassify(this, bytes, activeSize);
        }
        budget.add(totalDelta, activeDelta, isSheddable ? activeDelta : 0);
    }
}
