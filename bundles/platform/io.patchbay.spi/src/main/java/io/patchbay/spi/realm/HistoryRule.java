package io.patchbay.spi.realm;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.time.Duration;

/**
 * A rule that enables event history for a topic or pattern and limits its size.
 *
 * @param match the policy for matching topics against {@code uri}
 * @param uri a topic or pattern
 * @param events the maximum number of events, or {@link #UNLIMITED_EVENTS}
 * @param bytes the maximum total size of the events
 * @param age the maximum age of an event, or zero for no limit
 * @param isDurable whether events are synced to disk, so that they survive a machine crash
 * @param revision increases with each edit of the rule, and returns to an earlier value only if a
 *     backup is restored; 0 if it is unknown
 * @param confirmedRevision the latest revision with which an operator has accepted that the limits
 *     delete events, by adding the rule or by lowering or confirming its limits; 0 if there was
 *     none in this cluster
 */
public record HistoryRule(
        MatchPolicy match,
        Uri uri,
        int events,
        long bytes,
        Duration age,
        boolean isDurable,
        long revision,
        long confirmedRevision) {
    public static final int UNLIMITED_EVENTS = Integer.MAX_VALUE;
    public static final long DEFAULT_BYTES = 64 << 20;

    private static final int DEFAULT_EVENTS_OF_TOPIC = 10_000;

    /** Creates a rule whose revision is unknown. */
    public HistoryRule(
            MatchPolicy match, Uri uri, int events, long bytes, Duration age, boolean isDurable) {
        this(match, uri, events, bytes, age, isDurable, 0, 0);
    }

    public HistoryRule withRevisions(long newRevision, long confirmed) {
        return new HistoryRule(match, uri, events, bytes, age, isDurable, newRevision, confirmed);
    }

    /** Returns whether the other rule is for the same log. */
    public boolean hasPatternOf(HistoryRule other) {
        return match == other.match && uri.equals(other.uri);
    }

    /** Returns whether this rule may delete events that the other one keeps. */
    public boolean hasLowerLimitThan(HistoryRule other) {
        boolean hasLowerAge = !age.isZero() && (other.age.isZero() || age.compareTo(other.age) < 0);
        return hasLowerAge || events < other.events || bytes < other.bytes;
    }

    /** Returns the default of {@code events}. No number suits a pattern, whose topics share it. */
    public static int defaultEvents(MatchPolicy match) {
        return match == MatchPolicy.EXACT ? DEFAULT_EVENTS_OF_TOPIC : UNLIMITED_EVENTS;
    }

    /** Returns whether the number of events is limited. */
    public boolean hasEventLimit() {
        return events != UNLIMITED_EVENTS;
    }
}
