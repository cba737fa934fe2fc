package io.patchbay.gateway.rest.traffic;

import java.util.concurrent.atomic.AtomicInteger;

/** Limits the number of in-flight requests. Thread-safe. */
public final class ConcurrencyLimiter {
    private final int maxInFlight;
    private final AtomicInteger inFlight = new AtomicInteger();

    public ConcurrencyLimiter(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /**
     * Acquires a permit if one is available. Each successful call must be followed by {@link
     * #release}.
     */
    public boolean tryAcquire() {
        if (inFlight.incrementAndGet() <= maxInFlight) {
            return true;
        }
        inFlight.decrementAndGet();
        return false;
    }

    public void release() {
        inFlight.decrementAndGet();
    }
}
