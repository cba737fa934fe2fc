package io.patchbay.security.realm;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Striped counters that detect changes to users in constant memory. Users in the same stripe share
 * a counter, so false positives are possible. Thread-safe.
 */
final class UserChangeCounters {
    private static final int STRIPES = 1024;

    private final AtomicIntegerArray epochs = new AtomicIntegerArray(STRIPES);

    static int stripe(String username) {
        int hash = username.hashCode();
        return (hash ^ hash >>> 16) & STRIPES - 1;
    }

    int get(int stripe) {
        return epochs.get(stripe);
    }

    void advance(String username) {
        epochs.incrementAndGet(stripe(username));
    }
}
