package io.patchbay.spi.store;

/** The heap bytes that the store charges for holding a record. Thread-safe. */
public final class RecordCharge {
    /** The entries of the value, the causal metadata and the indexes of replication. */
    private static final int OVERHEAD_BYTES = 300;

    private static final int KEY_COPIES = 3;

    private RecordCharge() {}

    /**
     * Returns the bytes of a tombstone, or of a record without its value. A standalone node charges
     * the same, so that its records still fit once they are replicated.
     */
    public static long ofKey(String key) {
        long bytesPerChar = key.chars().allMatch(c -> c <= 0xFF) ? 1 : 2;
        return OVERHEAD_BYTES + KEY_COPIES * bytesPerChar * key.length();
    }
}
