package io.patchbay.core.broker;

import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.support.concurrent.HybridLogicalClock;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.util.List;

/**
 * Decides which of two retained events of a topic wins. From the strongest to the weakest:
 *
 * <ol>
 *   <li>A {@linkplain #ofPublished published} event replaces whatever its node holds.
 *   <li>A {@linkplain #ofCopied copy} from another router replaces events that are older than its
 *       original.
 *   <li>A {@linkplain #ofRestored restored} event replaces only what was restored earlier, and
 *       echoes. A backup must not undo what has been published since.
 *   <li>An echo, which is a copy that may stem from this router's own event, replaces nothing.
 * </ol>
 *
 * <p>The result is one number per event, its rank, so that all nodes choose the same winner in
 * whichever order they get the events. The higher rank wins. For the first two kinds it is a time
 * in epoch microseconds, and the other kinds use ranges far below any real time. Thread-safe.
 */
final class RetainedPrecedence {
    private static final long ECHO_RANK = 1;

    /** How far the ranks of restored events lie below the current time: about 36 years. */
    private static final long RESTORED_OFFSET_MICROS = 1L << 50;

    private final RetainedEvents retained;

    RetainedPrecedence(RetainedEvents retained) {
        this.retained = retained;
    }

    /** Returns the rank of an event that a client publishes now. */
    long ofPublished(Uri topic, HybridLogicalClock clock) {
        return clock.nextAfter(retained.newestMicros(topic));
    }

    /** Returns the rank of an event from a backup. */
    long ofRestored(Uri topic, HybridLogicalClock clock) {
        long rank = clock.nextAfter(0) - RESTORED_OFFSET_MICROS;
        long current = retained.newestMicros(topic);
        boolean isCurrentRestored = current < rank + RESTORED_OFFSET_MICROS / 2;
        // The node that restored the current event may have a clock that is ahead of this one's.
        return isCurrentRestored ? Math.max(rank, current + 1) : rank;
    }

    /**
     * Returns the rank of an event that a relay copies from another router.
     *
     * @param ageMicros the age of the original, which unlike a time does not depend on the other
     *     router's clock
     * @param isFiltered whether the event has an eligible or exclude list
     */
    long ofCopied(
            Uri topic, Dict details, long ageMicros, boolean isFiltered, HybridLogicalClock clock) {
        long now = clock.nextAfter(0);
        if (mayBeEcho(topic, details)) {
            return ECHO_RANK;
        }
        long rank = now - Math.clamp(ageMicros, 0, now - 1);
        // An unfiltered event replaces all filtered ones. If the other router still holds both, the
        // filtered one is therefore newer, however long each of them was in transit.
        return isFiltered ? Math.max(rank, unfilteredRank(topic, details) + 1) : rank;
    }

    /** Returns the rank of the unfiltered event if it took the same path as a copy, or else 0. */
    private long unfilteredRank(Uri topic, Dict details) {
        Object path = details.get(RelayOptions.PATH);
        return retained.all(topic).stream()
                .filter(
                        event ->
                                !event.isFiltered()
                                        && path != null
                                        && path.equals(event.details().get(RelayOptions.PATH)))
                .mapToLong(RetainedEvent::publishedMicros)
                .findFirst()
                .orElse(0);
    }

    /**
     * Returns whether a copy may stem from this router's own event. It would then appear to be
     * newer than that, and a restarted relay does not recognize its former ID in the path.
     */
    private boolean mayBeEcho(Uri topic, Dict details) {
        return details.get(RelayOptions.PATH) instanceof List<?> path
                && path.size() > 1
                && retained.all(topic).stream().anyMatch(RetainedEvent::isOriginal);
    }
}
