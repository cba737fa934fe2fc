package io.patchbay.http.stream;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A listener's configured cap on its request bodies, which {@link RequestMemoryAccount} charges to
 * the node's memory budgets as well. Authenticated and unauthenticated requests are limited
 * separately, so that the latter cannot starve the former. Thread-safe.
 */
public final class RequestBodyBudget {
    private static final int SMALL_BODY_DIVISOR = 1024;

    private final AtomicLong used = new AtomicLong();
    private final AtomicLong usedUnauthenticated = new AtomicLong();
    private volatile long limit;

    public RequestBodyBudget(long limit) {
        this.limit = limit;
    }

    public void setLimit(long bytes) {
        limit = bytes;
    }

    /**
     * Grows a body's reservation, or returns false. Small unauthenticated bodies such as login
     * forms are always admitted: {@link RequestMemoryAccount} bounds their total.
     */
    boolean tryReserve(int reserved, int capacity, boolean trusted) {
        int bytes = capacity - reserved;
        if (counter(trusted).addAndGet(bytes) <= limit
                || (!trusted && capacity <= limit / SMALL_BODY_DIVISOR)) {
            return true;
        }
        release(bytes, trusted);
        return false;
    }

    void release(int bytes, boolean trusted) {
        counter(trusted).addAndGet(-bytes);
    }

    public long used() {
        return used.get() + usedUnauthenticated.get();
    }

    private AtomicLong counter(boolean trusted) {
        return trusted ? used : usedUnauthenticated;
    }
}
