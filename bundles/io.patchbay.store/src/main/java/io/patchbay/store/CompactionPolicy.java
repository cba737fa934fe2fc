package io.patchbay.store;

/**
 * Decides when to compact the data file: at twice the live data size when idle, and at four times
 * otherwise, because compaction blocks commits. The file must double in size between attempts.
 */
final class CompactionPolicy {
    private static final long MIN_FILE_BYTES = 4 << 20;

    private long sizeAfterLastAttempt;

    boolean isDue(long fileBytes, long liveBytes, boolean idle) {
        return fileBytes > MIN_FILE_BYTES
                && fileBytes > (idle ? 2 : 4) * liveBytes
                && fileBytes > 2 * sizeAfterLastAttempt;
    }

    void recordAttempt(long fileBytes) {
        sizeAfterLastAttempt = fileBytes;
    }
}
