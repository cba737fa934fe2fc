package io.patchbay.wamp;

import java.util.concurrent.ThreadLocalRandom;

/** Utilities for WAMP IDs, which are integers in [1, 2^53]. Specification: Basic Profile, "IDs". */
public final class Ids {
    public static final long MIN = 1;
    public static final long MAX = 1L << 53;

    private Ids() {}

    public static boolean isValid(long id) {
        return id >= MIN && id <= MAX;
    }

    /** Returns a uniformly random global-scope ID. Thread-safe. */
    public static long random() {
        return ThreadLocalRandom.current().nextLong(MIN, MAX + 1);
    }

    /** Returns the session-scope ID after {@code id}, wrapping from 2^53 to 1. */
    public static long next(long id) {
        return id >= MAX ? MIN : id + 1;
    }
}
