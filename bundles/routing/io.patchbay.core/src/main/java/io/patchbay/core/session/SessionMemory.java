package io.patchbay.core.session;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.support.memory.RealmMemory;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Charges the state and the outbound queue of a session, or the queue of a cluster channel, to a
 * memory account. All sizes are in bytes. Confined to the event loop.
 *
 * <p>State is charged exactly. For traffic, the account is grown in steps and trimmed by a timer,
 * so that routing a message normally only updates fields of this object.
 */
public final class SessionMemory {

    /** The error text for a request that the budget refuses. */
    public static final String EXHAUSTED =
            "memory limit reached: the session or its realm has exhausted its share of the router's memory";

    /** The size of an idle session with its socket, as measured by {@code bench load idle}. */
    public static final long SESSION_BYTES = MemoryPolicy.objectBytes(3136);

    /**
     * The traffic that is not charged. It lets an idle session make a call or receive a small event
     * without a lock and a timer, even if other sessions have filled the realm.
     */
    static final int ALLOWANCE_BYTES = 1024;

    private static final int STEP_BYTES = 1024;

    /** A larger surplus is returned at once, because other sessions may need it. */
    private static final int MAX_SURPLUS_BYTES = 512 * 1024;

    /** A shorter queue does not count as congested, even under memory pressure. */
    private static final int MIN_CONGESTED_BYTES = 16 * 1024;

    private static final Duration TRIM_INTERVAL = Duration.ofMillis(250);

    private final MemoryAccount account;
    private final EventLoopExecutor loop;
    private final LongSupplier pendingBytes;

    /** The bytes held apart from the outbound queue. */
    private long held;

    private long reserved;
    private EventLoopExecutor.@Nullable Timer trimTimer;
    private @Nullable SharedEvents sharedEvents;
    private boolean isConstrained;
    private boolean isClosed;

    /**
     * @param pendingBytes supplies the size of the outbound queue
     */
    public SessionMemory(MemoryAccount account, EventLoopExecutor loop, LongSupplier pendingBytes) {
        this.account = account;
        this.loop = loop;
        this.pendingBytes = pendingBytes;
    }

    /** Returns whether a realm has room for another session. Counts and logs a refusal. */
    public static boolean admitsSession(RealmMemory realm, long session, boolean isSecure) {
        // Native memory holds no messages, so sessions need to leave no room for them.
        return hasRoom(realm, Use.STATE, session)
                && (!isSecure || hasRoom(realm.nativeMemory(), Use.TRAFFIC, session));
    }

    private static boolean hasRoom(MemoryBudget budget, Use use, long session) {
        boolean fits = budget.available(use) >= SESSION_BYTES;
        if (!fits) {
            budget.report(PressureAction.REFUSE, "new session " + session);
        }
        return fits;
    }

    /** Returns the account, which is thread-safe. */
    public MemoryAccount account() {
        return account;
    }

    /** Charges memory until {@link #release}; returns false, charging nothing, if it is refused. */
    public boolean tryCharge(long bytes, Use use) {
        boolean fits = use == Use.STATE ? admitsState(bytes) : admits(bytes, use);
        if (fits) {
            held += bytes;
        }
        return fits;
    }

    private boolean admitsState(long bytes) {
        if (bytes <= 0) {
            return true;
        }
        // A surplus is checked too, because it was granted for traffic or could not be refused.
        long missing = Math.clamp(needed() + bytes - reserved, 0, bytes);
        boolean fits = account.tryReserve(missing, Use.STATE);
        reserved += fits ? missing : 0;
        return fits;
    }

    /** Returns a reference to a shared event for the output, or null if it is refused. */
    @Nullable SharedMessage tryShare(
            SharedEncoding encoding, MemoryBudget realm, SessionOutput output) {
        SharedEvents events =
                sharedEvents == null ? new SharedEvents(this, realm, output) : sharedEvents;
        SharedMessage reference = events.tryAdd(encoding);
        sharedEvents = events.isEmpty() ? null : events;
        updateConstrained();
        return reference;
    }

    void onSharedReleased() {
        if (sharedEvents != null && sharedEvents.isEmpty()) {
            sharedEvents = null;
        }
    }

    /** Charges what the output has copied of shared events, and watches those that it holds. */
    void onWriteDeferred() {
        onQueued();
        scheduleTrim();
    }

    /** Charges memory that cannot be refused, which may disconnect this or another session. */
    public void charge(long bytes) {
        held += bytes;
        onQueued();
    }

    public void release(long bytes) {
        held -= bytes;
        onFreed();
    }

    /** Makes room for bytes that are about to be queued or charged; returns false if refused. */
    boolean admits(long bytes, Use use) {
        return admits(pendingBytes.getAsLong(), bytes, use);
    }

    /** Like {@link #admits(long, Use)}, for a caller that has just read the size of the queue. */
    boolean admits(long pending, long bytes, Use use) {
        long missing = needed(pending) + bytes - reserved;
        if (missing <= ALLOWANCE_BYTES) {
            return true;
        }
        long more = roundUp(missing);
        boolean fits = account.tryReserve(more, use);
        onGrown(fits ? more : 0);
        return fits;
    }

    /** Charges the output that was queued without {@link #admits}, or that exceeds the estimate. */
    public void onQueued() {
        onQueued(pendingBytes.getAsLong());
    }

    /** Like {@link #onQueued()}, for a caller that has just read the size of the queue. */
    void onQueued(long pending) {
        long missing = needed(pending) - reserved;
        if (missing > ALLOWANCE_BYTES) {
            long more = roundUp(missing);
            account.reserve(more);
            onGrown(more);
        }
    }

    /** Returns a large surplus at once and a small one later. */
    void onFreed() {
        if (reserved <= held) {
            return;
        }
        long surplus = reserved - needed();
        if (surplus > MAX_SURPLUS_BYTES) {
            trim();
        } else if (surplus > 0) {
            scheduleTrim();
        }
    }

    /** Returns whether a queue of that size calls for back-pressure because memory is short. */
    boolean isCongested(long pending) {
        return isConstrained && pending > MIN_CONGESTED_BYTES;
    }

    /** Counts and logs that a sender was paused, if memory is the reason. */
    void onSenderPaused() {
        if (isConstrained) {
            account.report(PressureAction.BACK_PRESSURE);
        }
    }

    /** Releases the state, and closes the account once the queue has been written or discarded. */
    public void close() {
        isClosed = true;
        trim();
    }

    /** Closes the account at once, because the queue has been discarded. */
    public void discard() {
        isClosed = true;
        cancelTrim();
        account.close();
    }

    private long needed() {
        return needed(pendingBytes.getAsLong());
    }

    private long needed(long pending) {
        long shared = sharedEvents == null ? 0 : sharedEvents.pendingBytes();
        return (isClosed ? 0 : held) + pending - shared;
    }

    private static long roundUp(long bytes) {
        return Math.ceilDiv(bytes, STEP_BYTES) * STEP_BYTES;
    }

    private void onGrown(long more) {
        reserved += more;
        updateConstrained();
        if (!isClosed) {
            scheduleTrim();
        }
    }

    private void updateConstrained() {
        isConstrained =
                account.isNearThreshold(
                        Use.TRAFFIC, sharedEvents == null ? 0 : sharedEvents.bytes());
    }

    private void scheduleTrim() {
        if (trimTimer == null) {
            trimTimer = loop.schedule(this::trim, TRIM_INTERVAL);
        }
    }

    private void cancelTrim() {
        if (trimTimer != null) {
            trimTimer.cancel();
            trimTimer = null;
        }
    }

    /** Returns all surplus to the account. */
    void trim() {
        cancelTrim();
        if (sharedEvents != null && sharedEvents.isAnyShed()) {
            account.shed();
        }
        long needed = Math.max(0, needed());
        if (isClosed && needed <= ALLOWANCE_BYTES && sharedEvents == null) {
            account.close();
            reserved = 0;
            return;
        }
        if (needed < reserved) {
            account.adjust(needed - reserved);
            reserved = needed;
        }
        updateConstrained();
        if (pendingBytes.getAsLong() > 0 || sharedEvents != null) {
            scheduleTrim();
        }
    }
}
