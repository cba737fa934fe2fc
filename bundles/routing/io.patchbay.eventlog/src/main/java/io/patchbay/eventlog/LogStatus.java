package io.patchbay.eventlog;

import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/**
 * The size of this node's copy of a log, and its totals since it was opened.
 *
 * @param oldest the time of the oldest event, or {@code null}
 * @param error why the files cannot be accessed, or {@code null}
 */
record LogStatus(
        LogId id,
        HistoryRule rule,
        long events,
        long bytes,
        @Nullable Instant oldest,
        long appended,
        long unreplicated,
        long writeFailures,
        long gaps,
        @Nullable String error) {}
