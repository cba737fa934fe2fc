package io.patchbay.eventlog;

import io.patchbay.spi.history.LoggedEvent;

import java.util.List;

/**
 * The result of reading a log.
 *
 * @param position the position from which to continue in the direction of the read; empty for a
 *     query
 * @param hasMore whether a forward reader has yet to catch up
 * @param isTruncated whether a backward read has ended early, and older events may be lost
 * @param unreachableNodes the members that may hold events that this node lacks
 */
record EventPage(
        List<LoggedEvent> events,
        String position,
        boolean hasMore,
        boolean isTruncated,
        List<String> unreachableNodes) {}
