package io.patchbay.spi.realm;

/**
 * The limits on the retained events of a realm.
 *
 * @param events the maximum number of events
 * @param bytes the maximum total size of the events
 * @param eventBytes the maximum size of one event
 */
public record RetentionLimits(int events, int bytes, int eventBytes) {
    public static final RetentionLimits DEFAULT = new RetentionLimits(100_000, 64 << 20, 64 << 10);
}
