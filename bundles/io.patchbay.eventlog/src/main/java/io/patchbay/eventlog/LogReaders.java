package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.EventPage;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.history.ReadRequest;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Answers the reads of one log, and holds those that wait for events. Readers at the same position
 * share one scan, so that a live event is read from the file once. Confined to the thread of the
 * logs.
 */
final class LogReaders {
    private static final int PAGE_BYTES = 256 << 10;
    private static final int MIN_SCAN_EVENTS = 100;

    /**
     * The work after which a round ends, in bytes that are read or filtered. It keeps readers from
     * delaying writes, and bounds the memory of the shared scans.
     */
    private static final int ROUND_BUDGET_BYTES = 1 << 20;

    /** The work of opening the files of a cursor, in those bytes. */
    private static final int CURSOR_COST_BYTES = 32 << 10;

    /** The work of answering a read without events, in those bytes. */
    private static final int READ_COST_BYTES = 256;

    /** The heap size of an event in addition to its record. */
    private static final int EVENT_OVERHEAD_BYTES = 128;

    private final LogStorage storage;
    private final Nodes nodes;
    private final LogCounters counters;
    private final Set<PendingRead> runnable = new LinkedHashSet<>();
    private final Set<PendingRead> waiting = new LinkedHashSet<>();

    /** The end of the log when the waiting readers reached it. */
    private @Nullable Position end;

    private long budgetBytes;

    private record ScanKey(Position start, int limit) {}

    /**
     * Consecutive events of any topic.
     *
     * @param bytes their size
     * @param end the position after them; the oldest one after the gap if {@code isGap}
     */
    private record Scan(
            List<LogEntry> entries, long bytes, Position end, boolean hasMore, boolean isGap) {}

    LogReaders(LogStorage storage, Nodes nodes, LogCounters counters) {
        this.storage = storage;
        this.nodes = nodes;
        this.counters = counters;
    }

    /** Adds a read, or looks at it again. */
    void wake(PendingRead read) {
        waiting.remove(read);
        runnable.add(read);
    }

    void remove(PendingRead read) {
        waiting.remove(read);
        runnable.remove(read);
    }

    /**
     * Answers reads. Requires a commit.
     *
     * @param isSynced whether this node has caught up with the others. Until then, it could deliver
     *     the later events of a publisher that has changed nodes first, or report a false gap
     * @return whether reads remain for another round
     */
    boolean run(boolean isSynced) throws IOException {
        if (runnable.isEmpty() && waiting.isEmpty()) {
            return false;
        }
        if (!isSynced) {
            end = null;
            takeRunnable().forEach(this::waitForSync);
            return false;
        }
        Position latest = storage.latest();
        if (!latest.equals(end)) {
            end = latest;
            runnable.addAll(waiting);
            waiting.clear();
        }
        var scans = new HashMap<ScanKey, Scan>();
        budgetBytes = ROUND_BUDGET_BYTES;
        while (!runnable.isEmpty() && budgetBytes > 0) {
            budgetBytes -= READ_COST_BYTES;
            PendingRead read = runnable.iterator().next();
            // It stays in the set while it is served, so that a failure of the log reaches it.
            Next next = serveIsolated(read, scans);
            runnable.remove(read);
            switch (next) {
                case DONE -> {}
                case CONTINUE -> runnable.add(read);
                case WAIT -> waiting.add(read);
            }
        }
        return !runnable.isEmpty();
    }

    /** What becomes of a read after a scan. */
    private enum Next {
        DONE,
        CONTINUE,
        WAIT
    }

    private List<PendingRead> takeRunnable() {
        List<PendingRead> taken = List.copyOf(runnable);
        runnable.clear();
        return taken;
    }

    private void waitForSync(PendingRead read) {
        if (!read.isOverdue) {
            waiting.add(read);
        } else if (read.position == null || read.request.subscription() != null) {
            // A result would confirm an acknowledgement, which cannot be validated yet.
            fail(read, Errors.unavailable("the event history is catching up with other nodes"));
        } else {
            respond(read, List.of(), read.position, true);
        }
    }

    /** Keeps a defect in one read from failing the log. */
    private Next serveIsolated(PendingRead read, Map<ScanKey, Scan> scans) throws IOException {
        try {
            return serve(read, scans);
        } catch (RuntimeException e) {
            read.result.completeExceptionally(e);
            return Next.DONE;
        }
    }

    private Next serve(PendingRead read, Map<ScanKey, Scan> scans) throws IOException {
        if (read.position == null && !read.isOverdue && isRuleInTransit()) {
            return Next.WAIT;
        }
        if (read.start == null) {
            return failWithGap(
                    read, "the durable subscription does not exist or has expired", earliest());
        }
        Position start = read.position;
        if (start == null) {
            start = issue(read.start.equals(ReadRequest.LATEST) ? storage.latest() : earliest());
        }
        var key = new ScanKey(start, Math.max(MIN_SCAN_EVENTS, read.request.limit()));
        Scan scan = scans.get(key);
        if (scan == null) {
            scan = scan(key);
            scans.put(key, scan);
        }
        if (scan.isGap) {
            return failWithGap(
                    read,
                    "events after the position may be lost, for example to a limit of the rule or with a removed node",
                    scan.end);
        }
        read.validatedStart.complete(start);
        budgetBytes -= scan.bytes;
        return deliver(read, start, scan);
    }

    /** Returns whether a new position would soon lead to a gap, and a later one would not. */
    private boolean isRuleInTransit() {
        return !storage.origins().containsAll(nodes.reachable());
    }

    /** Completes a position from which a reader starts. */
    private Position issue(Position position) {
        return position.including(nodes.members());
    }

    private Next deliver(PendingRead read, Position start, Scan scan) {
        var events = new ArrayList<LoggedEvent>();
        int examined = 0;
        while (examined < scan.entries.size() && events.size() < read.request.limit()) {
            LoggedEvent event = scan.entries.get(examined++).event();
            if (read.reader.accepts(event)) {
                events.add(event);
            }
        }
        if (examined < scan.entries.size()) {
            return respond(read, events, start.after(scan.entries.subList(0, examined)), true);
        }
        boolean isDue = scan.hasMore ? read.isOverdue : read.hasWaited;
        if (isDue || !events.isEmpty()) {
            return respond(read, events, scan.end, scan.hasMore);
        }
        read.position = scan.end;
        return scan.hasMore ? Next.CONTINUE : Next.WAIT;
    }

    private Position earliest() throws IOException {
        try (var cursor = new LogCursor(storage, nodes, Position.startOf(storage.key()), 0)) {
            cursor.skipGaps();
            charge(cursor);
            return cursor.position();
        }
    }

    private Scan scan(ScanKey key) throws IOException {
        try (var cursor = new LogCursor(storage, nodes, key.start, PAGE_BYTES)) {
            if (cursor.isAtGap()) {
                cursor.skipGaps();
                charge(cursor);
                return new Scan(List.of(), 0, cursor.position(), true, true);
            }
            var entries = new ArrayList<LogEntry>();
            long bytes = 0;
            while (entries.size() < key.limit && bytes < PAGE_BYTES) {
                LogEntry entry = cursor.next();
                if (entry == null) {
                    break;
                }
                entries.add(entry);
                bytes += entry.size();
            }
            charge(cursor);
            boolean hasMore = cursor.isAtGap() || cursor.peek() != null;
            return new Scan(entries, bytes, cursor.position(), hasMore, false);
        }
    }

    private void charge(LogCursor cursor) {
        budgetBytes -= CURSOR_COST_BYTES + cursor.loadedBytes();
    }

    private Next respond(
            PendingRead read, List<LoggedEvent> events, Position position, boolean hasMore) {
        if (!events.isEmpty() && !read.reader.tryReserve(sizeOf(events))) {
            return fail(read, Errors.noMemory());
        }
        read.result.complete(
                new EventPage(events, position.format(), hasMore, nodes.unreachable()));
        return Next.DONE;
    }

    /** Returns the heap size of events, in bytes. */
    static long sizeOf(List<LoggedEvent> events) {
        long bytes = 0;
        for (LoggedEvent event : events) {
            bytes += EVENT_OVERHEAD_BYTES + event.topic().toString().length() + event.body().length;
        }
        return bytes;
    }

    private Next failWithGap(PendingRead read, String text, Position oldest) {
        counters.gaps++;
        Map<String, Object> positions =
                Map.of(
                        "position",
                        issue(storage.latest()).format(),
                        "oldest",
                        issue(oldest).format());
        return fail(read, new WampException(EventLogs.GAP, Payload.of(List.of(text), positions)));
    }

    private static Next fail(PendingRead read, WampException error) {
        read.result.completeExceptionally(error);
        return Next.DONE;
    }

    /** Fails all reads. */
    void close(WampException cause) {
        runnable.addAll(waiting);
        waiting.clear();
        takeRunnable().forEach(read -> fail(read, cause));
    }
}
