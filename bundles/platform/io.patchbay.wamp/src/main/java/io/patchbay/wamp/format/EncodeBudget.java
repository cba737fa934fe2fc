package io.patchbay.wamp.format;

import io.patchbay.wamp.format.DecodeBudget.Account;

import org.jspecify.annotations.Nullable;

/**
 * Charges the large arrays that a thread allocates to encode one message. The size of a transcoded
 * payload is not known in advance, and every event loop may be transcoding one.
 *
 * <p>A budget is bound to the thread, so that it covers each {@link ByteSink} of the reader and the
 * writer in any format. All sizes are in bytes. Reusable; not thread-safe.
 */
public final class EncodeBudget {
    /** Arrays up to this size are not charged, so a small message is never refused. */
    public static final int ALLOWANCE_BYTES = 64 * 1024;

    /** The account for messages that no client controls. */
    public static final Account UNLIMITED = bytes -> true;

    private static final ThreadLocal<@Nullable EncodeBudget> CURRENT = new ThreadLocal<>();

    private Account account = UNLIMITED;
    private long reserved;
    private boolean isRefused;

    /** Releases all charges, and sets the account for further ones. */
    public void reset(Account newAccount) {
        if (reserved > 0) {
            account.release(reserved);
            reserved = 0;
        }
        account = newAccount;
        isRefused = false;
    }

    /** Returns whether the account has refused a charge since the last {@link #reset}. */
    public boolean isRefused() {
        return isRefused;
    }

    /** Makes this the budget of the calling thread until {@link #unbind}. */
    public void bind() {
        CURRENT.set(this);
    }

    /** Leaves the calling thread without a budget. The charges remain until {@link #reset}. */
    public void unbind() {
        CURRENT.set(null);
    }

    /**
     * Charges an array that is about to be allocated.
     *
     * @throws EncodeLimitException if the account refuses it
     */
    public void charge(long bytes) {
        if (bytes > ALLOWANCE_BYTES) {
            if (!account.tryReserve(bytes)) {
                isRefused = true;
                throw new EncodeLimitException("no memory is left to encode " + bytes + " bytes");
            }
            reserved += bytes;
        }
    }

    /** Calls {@link #charge} on the budget of the calling thread, if it has one. */
    public static void chargeCurrent(long bytes) {
        EncodeBudget budget = bytes > ALLOWANCE_BYTES ? CURRENT.get() : null;
        if (budget != null) {
            budget.charge(bytes);
        }
    }

    /** Reverts {@link #chargeCurrent} for an array that has been discarded. */
    static void releaseCurrent(long bytes) {
        EncodeBudget budget = bytes > ALLOWANCE_BYTES ? CURRENT.get() : null;
        if (budget != null && bytes <= budget.reserved) {
            budget.account.release(bytes);
            budget.reserved -= bytes;
        }
    }
}
