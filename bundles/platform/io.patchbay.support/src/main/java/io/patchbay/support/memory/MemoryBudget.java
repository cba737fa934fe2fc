package io.patchbay.support.memory;

import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * A memory limit shared by accounts and nested budgets; {@link NodeMemory} creates the hierarchy.
 * All sizes are in bytes. Thread-safe.
 *
 * <p><b>Refusal</b> uses dynamic thresholds (Choudhury and Hahne, 1998): a budget may use a
 * fraction of what its siblings leave free, and so may an account. Some room therefore always
 * remains for a small consumer.
 *
 * <p><b>Shedding</b> enforces the limit against growth that cannot be refused. It descends to the
 * largest nested budget, groups its accounts into size classes by powers of two, and sheds the
 * oldest account of the class that holds the most bytes. Always shedding the largest would let a
 * flood of idle connections displace every client that starts to log in; always shedding the oldest
 * would let a few large requests do so.
 */
public sealed class MemoryBudget permits RealmMemory {

    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(MemoryBudget.class), 3, 100);
    private static final long SMALL_ACCOUNT_BYTES = 64 * 1024;

    /** What an account grows for, which determines how early it is refused. */
    public enum Use {
        /** Sessions, subscriptions and the like. Refused early, to leave room for traffic. */
        STATE(3),
        /** Queued messages and pending calls. */
        TRAFFIC(4),
        /** The buffers that write out admitted messages, and thereby free their memory. */
        DELIVERY(8);

        /** The inverse of the fraction of the free memory that is left to others. */
        private final int headroomDivisor;

        Use(int headroomDivisor) {
            this.headroomDivisor = headroomDivisor;
        }
    }

    /** Guards the size classes and the accounts. No other lock is taken while it is held. */
    final Object lock = new Object();

    private final String name;
    private final @Nullable MemoryBudget parent;
    private final LongSupplier limit;
    private final int weight;
    private final EncodingAccount encoding = new EncodingAccount(this);
    private final Set<MemoryBudget> children = Collections.newSetFromMap(new WeakHashMap<>());
    private final @Nullable SizeClass[] classes = new SizeClass[Long.SIZE];
    private final AtomicLongArray actions = new AtomicLongArray(PressureAction.values().length);

    // These include the nested budgets. Active accounts are neither shed nor closed.
    private final AtomicLong totalBytes = new AtomicLong();
    private final AtomicLong activeBytes = new AtomicLong();
    private final AtomicLong sheddableBytes = new AtomicLong();

    private static final class SizeClass {
        final Set<MemoryAccount> accounts = new LinkedHashSet<>();
        long bytes;
    }

    /**
     * @param weight multiplies this budget's size when its parent selects one to shed from; 0 makes
     *     it a reserve, which only its own limit sheds
     */
    MemoryBudget(String name, @Nullable MemoryBudget parent, LongSupplier limit, int weight) {
        this.name = name;
        this.parent = parent;
        this.limit = limit;
        this.weight = weight;
        if (parent != null) {
            parent.addChild(this);
        }
    }

    private void addChild(MemoryBudget child) {
        synchronized (lock) {
            children.add(child);
        }
    }

    /**
     * Opens an empty account.
     *
     * @param owner names the account in the log, through {@code toString} on any thread
     * @param onShed called at most once, on any thread; must only schedule the task that frees the
     *     memory and closes the account
     */
    public MemoryAccount open(Object owner, Runnable onShed) {
        return new MemoryAccount(this, owner, onShed);
    }

    /** Opens an empty account that is never shed. It needs no closing while it is empty. */
    public MemoryAccount openUnsheddable(Object owner) {
        return new MemoryAccount(this, owner, null);
    }

    /**
     * Opens a budget for decoded values that no session or request owns. It must be closed.
     *
     * @param owner names the decoder in the log
     * @param limit the maximum decoded size
     */
    public DecodeBudget openDecodeBudget(Object owner, long limit) {
        return openUnsheddable(owner).openDecodeBudget(limit);
    }

    /** Returns the account for the buffers of the messages that are being encoded. */
    public DecodeBudget.Account encoding() {
        return encoding;
    }

    /** Returns the size above which accounts are shed. */
    public long limit() {
        return limit.getAsLong();
    }

    /** Returns the bytes in use, including those that shed accounts have yet to free. */
    public long used() {
        return totalBytes.get();
    }

    /** Returns how often the action was taken in this budget and the nested ones. */
    public long count(PressureAction action) {
        return actions.get(indexOf(action));
    }

    @SuppressWarnings("EnumOrdinal") // an index into an array of this process
    private static int indexOf(PressureAction action) {
        return action.ordinal();
    }

    /** Returns the bytes that remain below the current threshold; negative if it is exceeded. */
    public long available(Use use) {
        long threshold = limit();
        if (parent != null) {
            long total = parent.limit();
            MemoryPolicy guarantee =
                    isReserve() ? MemoryPolicy.RESERVE_GUARANTEE : MemoryPolicy.REALM_GUARANTEE;
            long free = Math.max(guarantee.of(total), total - (parent.used() - used()));
            long headroom =
                    Math.min(free, MemoryPolicy.MAX_HEADROOM_BASE_BYTES) / use.headroomDivisor;
            threshold = Math.min(threshold, free - headroom);
        }
        return threshold - used();
    }

    /** Counts an action without logging it. */
    public void increment(PressureAction action) {
        for (MemoryBudget budget = this; budget != null; budget = budget.parent) {
            budget.actions.incrementAndGet(indexOf(action));
        }
    }

    /** Counts an action and logs it, at most three times a minute per budget and action. */
    public void report(PressureAction action, Object owner) {
        increment(action);
        LOG.atWarn(List.of(name, action))
                .log(
                        "Memory budget of {} is under pressure with {} bytes in use; {} {} ({} times so far)",
                        name,
                        used(),
                        action.logText,
                        owner,
                        count(action));
    }

    /**
     * Returns whether a sheddable account may grow to that size. Shed accounts free their memory
     * later, so the budget can exceed its limit for a while. Up to 125% of the limit, any account
     * may still grow. Up to 200%, small ones may, so that clients can log in.
     */
    boolean allowsGrowth(long size, long more) {
        long max = limit();
        long active = activeBytes.get();
        long yetToBeFreed = used() - active;
        long overshoot = Math.min(active + more, max) + yetToBeFreed - max;
        long tolerance = size <= SMALL_ACCOUNT_BYTES ? max : max / 4;
        return size <= max && overshoot <= tolerance;
    }

    /**
     * Returns whether the node lets an account grow to that size. The guarantees of many realms add
     * up to more than the node has, and shedding frees neither decoded values nor unsheddable
     * accounts.
     */
    boolean nodeHasRoom(long size, long more) {
        if (size <= SMALL_ACCOUNT_BYTES || isReserve()) {
            return true;
        }
        return parent == null
                ? used() + more - limit() <= limit() / 4
                : parent.nodeHasRoom(size, more);
    }

    private boolean isReserve() {
        return weight == 0;
    }

    void add(long total, long active, long sheddable) {
        long sheddableHere = sheddable;
        for (MemoryBudget budget = this; budget != null; budget = budget.parent) {
            budget.totalBytes.addAndGet(total);
            budget.activeBytes.addAndGet(active);
            budget.sheddableBytes.addAndGet(sheddableHere);
            sheddableHere = budget.isReserve() ? 0 : sheddableHere;
        }
    }

    /** Moves a sheddable account to the class of its new size. Requires the lock. */
    void reclassify(MemoryAccount account, long oldSize, long newSize) {
        SizeClass from = classOf(oldSize);
        SizeClass to = classOf(newSize);
        from.bytes -= oldSize;
        to.bytes += newSize;
        if (from != to) {
            from.accounts.remove(account);
            if (newSize > 0) {
                to.accounts.add(account);
            }
        }
    }

    private SizeClass classOf(long bytes) {
        int index = Long.SIZE - Long.numberOfLeadingZeros(bytes);
        SizeClass found = classes[index];
        if (found == null) {
            found = new SizeClass();
            classes[index] = found;
        }
        return found;
    }

    /** Sheds accounts until this budget and its ancestors are within their limits. */
    void shedExcess() {
        for (MemoryBudget budget = this; budget != null; budget = budget.parent) {
            while (budget.needsShedding()) {
                MemoryAccount victim = budget.selectVictim();
                if (victim == null) {
                    break;
                }
                victim.shed();
            }
        }
    }

    /** Shedding stops early if unsheddable accounts cause the excess, because it would not help. */
    private boolean needsShedding() {
        return activeBytes.get() > limit() && sheddableBytes.get() > limit() / 4;
    }

    private @Nullable MemoryAccount selectVictim() {
        MemoryAccount victim = null;
        long victimScore = 0;
        List<MemoryBudget> nested;
        synchronized (lock) {
            long heaviest = 0;
            for (SizeClass candidate : classes) {
                if (candidate != null && candidate.bytes > 0) {
                    victimScore += candidate.bytes;
                    if (candidate.bytes >= heaviest) {
                        heaviest = candidate.bytes;
                        victim = candidate.accounts.iterator().next();
                    }
                }
            }
            nested = new ArrayList<>(children);
        }
        MemoryBudget largest = null;
        for (MemoryBudget child : nested) {
            long score = child.sheddableBytes.get() * child.weight;
            if (score > victimScore) {
                victimScore = score;
                largest = child;
            }
        }
        return largest == null ? victim : largest.selectVictim();
    }
}
