package io.patchbay.support.disk;

/**
 * Consecutive positions of a journal.
 *
 * @param start inclusive
 * @param end exclusive
 */
public record Range(long start, long end) {
    public long bytes() {
        return end - start;
    }
}
