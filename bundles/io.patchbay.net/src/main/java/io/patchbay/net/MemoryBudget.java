package io.patchbay.net;

import io.patchbay.support.log.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A memory limit shared by many accounts and enforced by shedding some of them. Thread-safe.
 *
 * <p>Accounts are grouped into size classes by powers of two. While the total exceeds the limit,
 * the budget sheds the oldest account of the class that holds the most bytes. Always shedding the
 * largest would let a flood of idle connections displace every client that starts to log in; always
 * shedding the oldest would let a few large requests do so.
 *
 * <p>Owners free memory asynchronously, so a shed account is tracked until it is closed and no
 * longer {@linkplain Account#retain retained}. If that brings the total above 125% of the limit,
 * only small accounts may grow; above 200%, none may.
 */
public final class MemoryBudget {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);
    private static final long SMALL_ACCOUNT_BYTES = 64 * 1024;

    private final String name;
    private final long limit;
    private final SizeClass[] classes = new SizeClass[Long.SIZE];
    private final LogThrottle logThrottle = new LogThrottle(1, 1);
    private long activeBytes;
    private long totalBytes;
    private long shedCount;

    private static final class SizeClass {
        final Set<Account> accounts = new LinkedHashSet<>();
        long bytes;
    }

    /**
     * @param name identifies the budget in the log
     * @param limit the limit in bytes
     */
    public MemoryBudget(String name, long limit) {
        this.name = name;
        this.limit = limit;
        Arrays.setAll(classes, index -> new SizeClass());
    }

    /**
     * Opens an empty account.
     *
     * @param onShed called at most once, on any thread and with the budget's lock held; must only
     *     schedule the task that frees the memory and closes the account
     */
    public Account open(Runnable onShed) {
        return new Account(onShed);
    }

    /** Returns the limit in bytes. */
    public long limit() {
        return limit;
    }

    /** Returns the bytes in use, including those that shed accounts have yet to free. */
    public synchronized long used() {
        return totalBytes;
    }

    /** Returns the number of accounts shed so far. */
    public synchronized long shedCount() {
        return shedCount;
    }

    private SizeClass classOf(long bytes) {
        return classes[Long.SIZE - Long.numberOfLeadingZeros(bytes)];
    }

    private void shedExcess() {
        while (activeBytes > limit) {
            SizeClass largest = classes[0];
            for (SizeClass candidate : classes) {
                if (candidate.bytes >= largest.bytes) {
                    largest = candidate;
                }
            }
            largest.accounts.iterator().next().shed();
        }
    }

    private void countShed() {
        shedCount++;
        if (logThrottle.tryAcquire(name, System.nanoTime())) {
            LOG.warn(
                    "Memory budget {} ({} bytes) is exhausted; closing connections or rejecting"
                            + " requests to free memory ({} since startup)",
                    name,
                    limit,
                    shedCount);
        }
    }

    /** The memory held by one connection or request. Thread-safe. */
    public final class Account {
        private Runnable onShed;
        private long bytes;
        private int references = 1;
        private boolean closed;
        private volatile boolean shed;

        private Account(Runnable onShed) {
            this.onShed = onShed;
        }

        /**
         * Adds bytes to the account, which may shed this or other accounts.
         *
         * @return false if this account is shed or closed; the caller must not keep the data
         */
        public boolean reserve(long more) {
            synchronized (MemoryBudget.this) {
                if (!isActive()) {
                    return false;
                }
                long size = bytes + more;
                long tolerance = size <= SMALL_ACCOUNT_BYTES ? limit : limit / 4;
                long afterShedding = Math.min(activeBytes + more, limit) + totalBytes - activeBytes;
                if (size > limit || afterShedding - limit > tolerance) {
                    shed();
                } else {
                    resize(size);
                    shedExcess();
                }
                return !shed;
            }
        }

        /** Reduces the account to at most that many bytes, after its owner has freed memory. */
        public void shrinkTo(long size) {
            synchronized (MemoryBudget.this) {
                resize(Math.min(bytes, size));
            }
        }

        /**
         * Keeps the bytes counted after {@link #close}, for asynchronous work that references them.
         *
         * @return the task to run exactly once when the work has ended
         */
        public Runnable retain() {
            synchronized (MemoryBudget.this) {
                references++;
            }
            return this::dereference;
        }

        /** Returns whether the budget has asked the owner to free its memory. */
        public boolean isShed() {
            return shed;
        }

        /** Releases all bytes as soon as the account is no longer retained. Idempotent. */
        public void close() {
            synchronized (MemoryBudget.this) {
                if (!closed) {
                    deactivate();
                    closed = true;
                    onShed = () -> {}; // a closed account must not keep its owner reachable

                    dereference();
                }
            }
        }

        private void dereference() {
            synchronized (MemoryBudget.this) {
                if (--references == 0) {
                    resize(0);
                }
            }
        }

        private boolean isActive() {
            return !shed && !closed;
        }

        private void resize(long size) {
            if (isActive()) {
                reclassify(size);
            }
            totalBytes += size - bytes;
            bytes = size;
        }

        private void reclassify(long size) {
            SizeClass from = classOf(bytes);
            SizeClass to = classOf(size);
            from.bytes -= bytes;
            to.bytes += size;
            activeBytes += size - bytes;
            if (from != to) {
                from.accounts.remove(this);
                if (size > 0) {
                    to.accounts.add(this);
                }
            }
        }

        private void deactivate() {
            if (isActive()) {
                reclassify(0);
            }
        }

        private void shed() {
            deactivate();
            shed = true;
            countShed();
            onShed.run();
        }
    }
}
