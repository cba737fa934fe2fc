package io.patchbay.http.stream;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.patchbay.http.message.RequestHead;
import io.patchbay.http.message.RequestTarget;
import io.patchbay.net.http.HttpSizes;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges one request to the budget for unauthenticated peers, and to the budget of its realm once
 * the client has authenticated. Thread-safe.
 */
public final class RequestMemoryAccount {
    private static final int REQUEST_BYTES = 2048;
    private static final int BODY_TO_HEAD_RATIO = 16;
    private static final int LARGE_REQUEST_BYTES = 1 << 20;

    private static final String OWNER = "an HTTP request";

    private final Runnable onShed;
    private volatile MemoryBudget budget;
    private volatile MemoryAccount account;
    private boolean closed;
    private final long headBytes;
    private final AtomicLong requested = new AtomicLong();
    private volatile boolean trusted;
    private volatile boolean denied;

    public RequestMemoryAccount(MemoryBudget budget, RequestHead head, Runnable onShed) {
        this.budget = budget;
        this.onShed = onShed;
        this.account = budget.open(OWNER, onShed);
        // Routes get a copy of the head.
        this.headBytes =
                REQUEST_BYTES
                        + 2 * HttpSizes.sizeOf(head.head())
                        + DecodeBudget.sizeOf(head.target().map(RequestTarget::query).orElse(null));
        reserve(headBytes);
    }

    public synchronized boolean reserve(long bytes) {
        requested.addAndGet(bytes);
        if (account.reserve(bytes)) {
            return true;
        }
        denied = true;
        return false;
    }

    /** Opens a budget that draws on this account, also after the client has authenticated. */
    public DecodeBudget openDecodeBudget() {
        return new DecodeBudget(
                DecodeBudget.DEFAULT_LIMIT_BYTES,
                new DecodeBudget.Account() {
                    @Override
                    public boolean tryReserve(long bytes) {
                        return reserveDecoded(bytes);
                    }

                    @Override
                    public void release(long bytes) {
                        subtract(bytes);
                    }
                });
    }

    /** Refuses a large request instead of shedding others, whose responses would be cut off. */
    private boolean reserveDecoded(long bytes) {
        long size = account.bytes() + bytes;
        long limit = budget.limit();
        if (size > LARGE_REQUEST_BYTES
                && size <= limit
                && budget.used() + bytes > limit - limit / 8
                && budget.used() - account.bytes() > LARGE_REQUEST_BYTES) {
            account.report(PressureAction.REFUSE);
            return false;
        }
        return reserve(bytes);
    }

    private synchronized void subtract(long bytes) {
        requested.addAndGet(-bytes);
        account.adjust(-bytes);
    }

    /** Releases everything but the head. */
    public void releaseBody() {
        account.shrinkTo(headBytes);
    }

    public Runnable retain() {
        return account.retain();
    }

    /** Moves the charge to the budget of a realm, unless the request has been shed or has ended. */
    public synchronized void markAuthenticated(MemoryBudget realmBudget) {
        if (trusted || closed || account.isShed()) {
            return;
        }
        trusted = true;
        long bytes = account.bytes();
        account.shrinkTo(0);
        account.close();
        budget = realmBudget;
        account = realmBudget.open(OWNER, onShed);
        denied |= !account.reserve(bytes);
    }

    MemoryBudget budget() {
        return budget;
    }

    long bytes() {
        return account.bytes();
    }

    boolean isTrusted() {
        return trusted;
    }

    public boolean isShed() {
        return account.isShed();
    }

    /** Returns whether a reservation has failed. */
    public boolean isDenied() {
        return denied;
    }

    /** Returns whether dropping the body frees nearly all memory of the request. */
    public boolean isMostlyBody() {
        return requested.get() > BODY_TO_HEAD_RATIO * headBytes;
    }

    /** Returns the status for a shed request: 503 if a retry is likely to succeed, else 413. */
    public HttpResponseStatus shedStatus() {
        return requested.get() > budget.limit()
                ? HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE
                : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }

    public synchronized void close() {
        closed = true;
        account.close();
    }
}
