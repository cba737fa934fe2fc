package io.patchbay.core.broker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** An incremental scan of a realm's event history. Not thread-safe. */
final class HistorySearch {
    private static final int BATCH_SIZE = 2000;

    private final HistoryLog[] logs;
    private final HistoryQuery query;
    private final HistoryEvent[] batch = new HistoryEvent[BATCH_SIZE];
    private final List<HistoryEvent> results = new ArrayList<>();
    private int logIndex;
    private EventPosition from;
    private EventPosition to;

    /** The number of matches in the current log. */
    private int count;

    private long bytes;

    HistorySearch(HistoryLog[] logs, HistoryQuery query) {
        this.logs = logs;
        this.query = query;
        this.from = query.from();
        this.to = query.to();
    }

    /** Scans one batch and returns whether more remain. */
    boolean step() {
        if (logIndex == logs.length) {
            return false;
        }
        int copied = logs[logIndex].copy(query.exactTopic(), from, to, query.isReverse(), batch);
        boolean limitReached = false;
        for (int i = 0; i < copied && !limitReached; i++) {
            if (query.matches(batch[i])) {
                results.add(batch[i]);
                bytes += batch[i].bytes();
                limitReached = ++count == query.limit() || bytes >= EventHistory.MAX_RESULT_BYTES;
            }
        }
        if (limitReached || copied < BATCH_SIZE) {
            logIndex++;
            from = query.from();
            to = query.to();
            count = 0;
            bytes = 0;
        } else if (query.isReverse()) {
            to = batch[copied - 1].position();
        } else {
            from = batch[copied - 1].position().next();
        }
        return logIndex < logs.length;
    }

    /**
     * Returns the matches in query order. The limits apply per log, so the total may exceed them.
     */
    List<HistoryEvent> results() {
        Comparator<HistoryEvent> order = Comparator.comparing(HistoryEvent::position);
        results.sort(query.isReverse() ? order.reversed() : order);
        return results;
    }
}
