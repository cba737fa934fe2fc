package io.patchbay.spi.realm;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.time.Duration;

/**
 * A rule that enables event history for a topic or pattern and limits its size.
 *
 * @param match the policy for matching topics against {@code uri}
 * @param uri a topic or pattern
 * @param events the maximum number of events
 * @param bytes the maximum total size of the events
 * @param age the maximum age of an event, or zero for no limit
 * @param isDurable whether events are synced to disk, so that they survive a machine crash
 */
public record HistoryRule(
        MatchPolicy match, Uri uri, int events, long bytes, Duration age, boolean isDurable) {
    public static final int DEFAULT_EVENTS = 10_000;
    public static final long DEFAULT_BYTES = 64 << 20;
}
