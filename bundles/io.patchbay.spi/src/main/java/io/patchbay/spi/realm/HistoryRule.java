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
 * @param isDurable whether the history survives a restart
 */
public record HistoryRule(
        MatchPolicy match, Uri uri, int events, int bytes, Duration age, boolean isDurable) {
    public static final int DEFAULT_EVENTS = 10_000;
    public static final int DEFAULT_BYTES = 64 << 20;

    /** Returns whether both rules have the same URI and match policy. */
    public boolean hasSamePattern(HistoryRule other) {
        return match == other.match && uri.equals(other.uri);
    }
}
