package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Answers the reads of one log, and holds those that wait for events. An event wakes only the
 * readers of its {@linkplain TopicKeys keys}. Those at the same position share one scan, so that a
 * live event is read from the file once. Confined to the thread of the logs.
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
    private final LogFetcher fetcher;
    private final LogCounters counters;
    private final Set<PendingRead> runnable = new LinkedHashSet<>();

    /** The reads at the end of the log, by key. */
    private final Map<Integer, Set<PendingRead>> waiting = new HashMap<>();

    /** The reads that wait for other nodes. */
    private final Set<PendingRead> blocked = new LinkedHashSet<>();

    /** The end of the log in the last round. No waiting read has an event before it. */
    private Position end;

    /** What else the waiting reads have seen in the last round. */
    private long changes;

    /** Why the blocked reads could not be answered, or {@code null} if this node was behind. */
    private @Nullable Obstacles obstacles;

    private long budgetBytes;

    private record Obstacles(long changes, boolean mayRepair, boolean isRuleInTransit) {}

    private record ScanKey(Position start, int topicKey, int limit) {}

    /**
     * The next events with a key, and possibly others.
     *
     * @param bytes their size
     * @param end the position after them; the oldest one after the gap if {@code isGap}
     */
    private record Scan(
            List<LogEntry> entries,
            long bytes,
            Position end,
            boolean hasMore,
            boolean isGap,
            boolean isHole) {}

    LogReaders(LogStorage storage, Nodes nodes, LogFetcher fetcher, LogCounters counters) {
        this.fetcher = fetcher;
        this.storage = storage;
        this.nodes = nodes;
        this.counters = counters;
        this.end = storage.latest();
        storage.setListener(this::onAppended);
    }

    private void onAppended(int[] keys) {
        if (!waiting.isEmpty()) {
            wakeReadersOf(TopicKeys.ANY);
            for (int key : keys) {
                wakeReadersOf(key);
            }
        }
    }

    private void wakeReadersOf(int key) {
        Set<PendingRead> reads = waiting.remove(key);
        if (reads != null) {
            reads.forEach(this::skipToEnd);
            runnable.addAll(reads);
        }
    }

    private void skipToEnd(PendingRead read) {
        read.position = Objects.requireNonNull(read.position).advancedTo(end);
    }

    private void wakeWaiting() {
        List.copyOf(waiting.keySet()).forEach(this::wakeReadersOf);
    }

    private void wakeBlocked() {
        runnable.addAll(blocked);
        blocked.clear();
    }

    private int keyOf(PendingRead read) {
        return storage.keys().ofPattern(read.request.match(), read.request.topic());
    }

    /** Adds a read, or looks at it again. */
    void wake(PendingRead read) {
        stopWaiting(read);
        runnable.add(read);
    }

    void remove(PendingRead read) {
        stopWaiting(read);
        runnable.remove(read);
    }

    private void stopWaiting(PendingRead read) {
        blocked.remove(read);
        int key = keyOf(read);
        Set<PendingRead> reads = waiting.get(key);
        if (reads != null && reads.remove(read)) {
            skipToEnd(read);
            if (reads.isEmpty()) {
                waiting.remove(key);
            }
        }
    }

    /**
     * Answers reads. Requires a commit.
     *
     * @param isSynced whether this node has caught up with the others. Until then, it could deliver
     *     the later events of a publisher that has changed nodes first, or report a false gap
     * @return whether reads remain for another round
     */
    boolean run(boolean isSynced) throws IOException {
        if (runnable.isEmpty() && waiting.isEmpty() && blocked.isEmpty()) {
            return false;
        }
        if (!isSynced) {
            obstacles = null;
            takeRunnable().forEach(this::waitForNodes);
            return false;
        }
        var current = new Obstacles(storage.changes(), fetcher.mayRepair(), isRuleInTransit());
        if (!current.equals(obstacles)) {
            obstacles = current;
            wakeBlocked();
        }
        if (current.changes != changes) {
            changes = current.changes;
            wakeWaiting();
        }
        end = storage.latest();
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
                case WAIT_FOR_EVENT ->
                        waiting.computeIfAbsent(keyOf(read), key -> new LinkedHashSet<>(2))
                                .add(read);
                case WAIT_FOR_NODES -> waitForNodes(read);
            }
        }
        return !runnable.isEmpty();
    }

    /** What becomes of a read after a scan. */
    private enum Next {
        DONE,
        CONTINUE,
        WAIT_FOR_EVENT,
        WAIT_FOR_NODES
    }

    private List<PendingRead> takeRunnable() {
        List<PendingRead> taken = List.copyOf(runnable);
        runnable.clear();
        return taken;
    }

    private void waitForNodes(PendingRead read) {
        if (!read.isOverdue) {
            blocked.add(read);
        } else if (read.position == null || read.request.subscription() != null) {
            // A result would confirm an acknowledgement, which cannot be validated yet.
            fail(read, Errors.catchingUp());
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
            return Next.WAIT_FOR_NODES;
        }
        if (read.start == null) {
            return failWithGap(
                    read, "the durable subscription does not exist or has expired", earliest());
        }
        Position start = read.position;
        if (start == null) {
            start = issue(read.start.equals(ReadRequest.LATEST) ? storage.latest() : earliest());
        }
        var key = new ScanKey(start, keyOf(read), Math.max(MIN_SCAN_EVENTS, read.request.limit()));
        Scan scan = scans.get(key);
        if (scan == null) {
            scan = scan(key);
            scans.put(key, scan);
        }
        if (scan.isHole && fetcher.mayRepair()) {
            return Next.WAIT_FOR_NODES;
        }
        if (scan.isGap) {
            return failWithGap(
                    read,
                    "events after the position may be lost, for example to a limit or change of the rule, a damaged file or a removed node",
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
        return scan.hasMore ? Next.CONTINUE : Next.WAIT_FOR_EVENT;
    }

    private Position earliest() throws IOException {
        try (var cursor =
                new LogCursor(storage, nodes, Position.startOf(storage.key()), TopicKeys.ANY, 0)) {
            cursor.skipGaps(false);
            charge(cursor);
            return cursor.position();
        }
    }

    private Scan scan(ScanKey key) throws IOException {
        try (var cursor = new LogCursor(storage, nodes, key.start, key.topicKey, PAGE_BYTES)) {
            if (cursor.isAtGap()) {
                boolean isHole = cursor.isAtHole();
                cursor.skipGaps(true);
                charge(cursor);
                return new Scan(List.of(), 0, cursor.position(), true, true, isHole);
            }
            var entries = new ArrayList<LogEntry>();
            Predicate<LogEntry> isCleared = storage.clearedEvents(key.topicKey);
            long bytes = 0;
            while (entries.size() < key.limit && bytes < PAGE_BYTES) {
                LogEntry entry = cursor.next();
                if (entry == null) {
                    break;
                }
                if (!isCleared.test(entry)) {
                    entries.add(entry);
                }
                bytes += entry.size();
            }
            charge(cursor);
            boolean hasMore = cursor.isAtGap() || cursor.peek() != null;
            return new Scan(entries, bytes, cursor.position(), hasMore, false, false);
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
                new EventPage(
                        events, position.format(), hasMore, false, fetcher.unavailableNodes()));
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
        return fail(read, new WampException(Errors.GAP, Payload.of(List.of(text), positions)));
    }

    private static Next fail(PendingRead read, WampException error) {
        read.result.completeExceptionally(error);
        return Next.DONE;
    }

    /** Fails all reads. */
    void close(WampException cause) {
        wakeWaiting();
        wakeBlocked();
        takeRunnable().forEach(read -> fail(read, cause));
    }
}
