package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.disk.CopyState;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.MemberCopy;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The log of one history rule. It batches the work of one round into one commit. If its files fail,
 * it refuses all work until they can be opened again. Confined to the thread of the logs.
 */
final class EventLog {
    private static final Logger LOG = LoggerFactory.getLogger(EventLog.class);
    private static final long REOPEN_DELAY_NANOS = Duration.ofSeconds(5).toNanos();

    /** Bounds the number of streams, because each reported loss begins one. */
    private static final long LOSS_REPORT_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private final LogId id;
    private final String dataId;
    private final long key;
    private final LogContext context;
    private final DataCatalog catalog;
    private final LogCounters counters = new LogCounters();

    /**
     * The searches with their start times. They run one at a time, so that only one holds a partial
     * result.
     */
    private final Map<LogSearch, Long> searches = new LinkedHashMap<>();

    private List<CompletableFuture<Void>> uncommitted = new ArrayList<>();

    /** The rule as the realm has it. */
    private HistoryRule declaredRule;

    /** The rule in force, which has the {@link KeptLimits}. */
    private HistoryRule rule;

    private LogStorage storage;

    /** The parts that need open files, or {@code null} after a failure. */
    private @Nullable Open open;

    private @Nullable String error;
    private long failedAtNanos;
    private long nextLossReportNanos;

    /** Whether events are lost that no stream reports yet. */
    private boolean hasLostEvents;

    private record Open(LogFetcher fetcher, LogReplication replication, LogReaders readers) {}

    /** An operation on the files. */
    private interface Operation {
        void run(Open parts) throws IOException;
    }

    /**
     * How far a position is behind the log.
     *
     * @param events the number of retained events after it
     * @param millis the age of the oldest of them
     */
    record Lag(long events, long millis, boolean hasGap) {
        static final Lag UNKNOWN = new Lag(0, 0, false);
    }

    /**
     * @param catalog has attached the data
     */
    EventLog(
            LogId id,
            String dataId,
            boolean wasDetached,
            HistoryRule declaredRule,
            LogContext context,
            DataCatalog catalog) {
        this.id = id;
        this.dataId = dataId;
        this.key = Keys.ofData(dataId);
        this.hasLostEvents = wasDetached;
        this.context = context;
        this.catalog = catalog;
        this.declaredRule = declaredRule;
        this.rule = ruleInForce();
        this.storage = new LogStorage(dataId, id, rule, context);
        this.nextLossReportNanos = context.loop().nanoTime();
        open();
        if (hasLostEvents) {
            storage.markIncomplete(); // the files have failed, so no stream reports the gap yet
        }
    }

    private void open() {
        try {
            context.nodes().refresh();
            storage.load();
            // After a failure, the disk may be too full for a new stream.
            boolean mustEvict = error != null;
            while (mustEvict) {
                mustEvict = storage.evict();
            }
            storage.beginWriting(hasLostEvents);
            hasLostEvents = false;
            var fetcher = new LogFetcher(storage, context);
            open =
                    new Open(
                            fetcher,
                            new LogReplication(id, storage, fetcher, context, counters),
                            new LogReaders(storage, context.nodes(), fetcher, counters));
            error = null;
            if (context.problems().clear(ProblemKind.HISTORY_UNWRITABLE, subject())) {
                LOG.info("The history of {} in realm {} works again", id.uri(), id.realm());
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            fail(e);
        }
    }

    static DataOwner ownerOf(LogId id) {
        return new DataOwner(
                DataOwner.Kind.HISTORY,
                id.realm().toString(),
                id.match().wireName() + " " + id.uri());
    }

    private String subject() {
        return subjectOf(id);
    }

    /** Returns the subject of the problems of a log. */
    static String subjectOf(LogId id) {
        return id.realm() + " " + id.match().wireName() + " " + id.uri();
    }

    private void attempt(Operation operation) {
        try {
            if (open != null) {
                operation.run(open);
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            fail(e);
        }
    }

    /** The cause is a {@link LinkageError} after an incompatible update of the journal. */
    private void fail(Throwable cause) {
        boolean isRetry = error != null;
        error = cause.toString();
        failedAtNanos = context.loop().nanoTime();
        context.problems().raise(ProblemKind.HISTORY_UNWRITABLE, subject(), error);
        if (!isRetry) {
            LOG.error(
                    "Failed to access the history of {} in realm {}: {}; its events are not recorded"
                            + " until a retry succeeds",
                    id.uri(),
                    id.realm(),
                    error,
                    cause instanceof IOException ? null : cause);
        }
        uncommitted.forEach(this::refuse);
        uncommitted.clear();
        close(failure());
    }

    private static WampException failure() {
        return Errors.unavailable("the files of the event history cannot be accessed");
    }

    private void refuse(CompletableFuture<Void> publication) {
        markLost(1);
        publication.completeExceptionally(failure());
    }

    /** Subscribers have received the events, so readers must learn that they are missing. */
    private void markLost(long events) {
        counters.writeFailures += events;
        if (!hasLostEvents) {
            hasLostEvents = true;
            storage.markIncomplete();
        }
    }

    /** Records that events were dispatched without being appended. */
    void onLost(long events) {
        markLost(events);
        attempt(parts -> reportLossIfDue());
    }

    private void reportLossIfDue() throws IOException {
        if (hasLostEvents && context.loop().nanoTime() - nextLossReportNanos >= 0) {
            reportLoss();
        }
    }

    private void reportLoss() throws IOException {
        storage.beginEpochAfterLoss();
        hasLostEvents = false;
        nextLossReportNanos = context.loop().nanoTime() + LOSS_REPORT_INTERVAL_NANOS;
    }

    LogId id() {
        return id;
    }

    String dataId() {
        return dataId;
    }

    HistoryRule declaredRule() {
        return declaredRule;
    }

    long key() {
        return key;
    }

    boolean isFailed() {
        return open == null;
    }

    void setRule(HistoryRule newRule) {
        declaredRule = newRule;
        updateLimits();
    }

    /** Applies the rule, and the limits that another node may have noted for it. */
    void updateLimits() {
        HistoryRule inForce = ruleInForce();
        if (!inForce.equals(rule)) {
            rule = inForce;
            attempt(parts -> storage.setRule(inForce));
        }
        if (inForce.equals(declaredRule)) {
            context.problems().clear(ProblemKind.HISTORY_LIMITS_KEPT, subject());
        } else {
            context.problems()
                    .raise(
                            ProblemKind.HISTORY_LIMITS_KEPT,
                            subject(),
                            "the rule has %s, but the log keeps the limits of another edit: %s"
                                    .formatted(
                                            KeptLimits.describe(declaredRule),
                                            KeptLimits.describe(inForce)));
        }
    }

    private HistoryRule ruleInForce() {
        HistoryRule inForce = KeptLimits.apply(declaredRule, catalog.note(dataId, ""));
        catalog.note(dataId, KeptLimits.noteOf(inForce));
        return inForce;
    }

    void append(long publication, Uri topic, byte[] body, CompletableFuture<Void> stored) {
        if (isFailed()) {
            refuse(stored);
            return;
        }
        uncommitted.add(stored);
        attempt(parts -> storage.append(publication, topic, body));
    }

    CompletableFuture<Void> clear(Uri topic) {
        attempt(parts -> storage.commit());
        return isFailed()
                ? CompletableFuture.failedFuture(failure())
                : context.clearedTopics().clear(topic, storage.latest(), context.nodes());
    }

    /** Adds a read, or looks at it again. */
    void read(PendingRead read) {
        if (open == null) {
            read.result.completeExceptionally(failure());
        } else if (!read.result.isDone()) {
            open.readers.wake(read);
        }
    }

    void cancel(PendingRead read) {
        attempt(parts -> parts.readers.remove(read));
    }

    void search(LogSearch search) {
        if (isFailed()) {
            search.result.completeExceptionally(failure());
        } else {
            searches.put(search, context.loop().nanoTime());
        }
    }

    void cancel(LogSearch search) {
        searches.remove(search);
    }

    void onRecords(Peer peer, ReplicationMessage.Records records) {
        attempt(parts -> parts.fetcher.onRecords(peer, records));
    }

    void onPeersChanged() {
        attempt(
                parts -> {
                    storage.followNodeName();
                    parts.fetcher.onPeersChanged();
                    parts.replication.onPeersChanged();
                });
    }

    /** Opens the files again some time after a failure. */
    void retryIfDue() {
        if (isFailed() && context.loop().nanoTime() - failedAtNanos >= REOPEN_DELAY_NANOS) {
            storage = new LogStorage(dataId, id, rule, context);
            open();
        }
    }

    /** Commits, replicates, answers readers and evicts. Returns whether another round is needed. */
    boolean run() {
        try {
            if (open == null) {
                reportStalledCopy();
                return false;
            }
            return run(open);
        } catch (IOException | RuntimeException | LinkageError e) {
            fail(e);
            return false;
        }
    }

    private boolean run(Open parts) throws IOException {
        storage.commit();
        if (!uncommitted.isEmpty()) {
            counters.appended += uncommitted.size();
            parts.replication.awaitConfirmation(uncommitted);
            uncommitted = new ArrayList<>();
        }
        reportLossIfDue();
        parts.fetcher.run();
        boolean isIndexing = storage.index();
        reportCopy(parts.fetcher);
        boolean isSynced = parts.fetcher.isSynced();
        if (isSynced) {
            storage.abandonMissingEvents();
        }
        parts.replication.run();
        // Eviction comes last, so that waiting readers and nodes get even a burst that exceeds it.
        boolean hasMoreReads = parts.readers.run(isSynced);
        boolean hasMoreEvictions = storage.evict();
        boolean hasMoreSearches = isSynced && !hasMoreEvictions && stepSearch();
        if (!isSynced) {
            failOverdueSearches();
        }
        context.indexMemory().enforceLimit();
        return hasMoreReads
                || hasMoreEvictions
                || hasMoreSearches
                || isIndexing
                || parts.fetcher.hasNewHoles();
    }

    private void reportCopy(LogFetcher fetcher) {
        List<MemberCopy> members = fetcher.memberCopies();
        long unverifiedBytes = storage.is(CopyState.COMPLETE) ? 0 : storage.unindexedBytes();
        if (!context.lifecycle().onCompared(dataId, members, unverifiedBytes)) {
            return;
        }
        catalog.save();
        if (fetcher.hasCompleteSource()) {
            storage.onRestoredFromSource();
        } else if (!members.isEmpty()) {
            LOG.warn(
                    "No member has a complete copy of the history of {} in realm {}; continuing"
                            + " with the events that they have",
                    id.uri(),
                    id.realm());
        }
    }

    /** A log whose files have failed copies nothing, which only a first copy must wait for. */
    private void reportStalledCopy() {
        List<MemberCopy> members =
                context.nodes().memberNames().stream()
                        .map(name -> new MemberCopy(name, MemberCopy.Status.NO_ROOM))
                        .toList();
        context.lifecycle().onCompared(dataId, members, 0);
    }

    /** Continues the periodic verification, and returns the number of bytes read. */
    long scrub(long maxBytes) {
        try {
            if (open != null && open.fetcher.isSyncedWithAllMembers()) {
                storage.onSyncedWithAllMembers();
            }
            return isFailed() ? 0 : storage.scrub(maxBytes);
        } catch (IOException | RuntimeException | LinkageError e) {
            fail(e);
            return 0;
        }
    }

    /** A first copy can wait for a member indefinitely, and a caller must not. */
    private void failOverdueSearches() {
        long now = context.loop().nanoTime();
        searches.forEach(
                (search, startNanos) -> {
                    if (now - startNanos >= EventLogService.CATCH_UP_TIMEOUT.toNanos()) {
                        search.result.completeExceptionally(Errors.catchingUp());
                    }
                });
    }

    private boolean stepSearch() throws IOException {
        if (!searches.isEmpty()) {
            LogSearch search = searches.keySet().iterator().next();
            try {
                search.step(storage, context.nodes());
            } catch (RuntimeException e) { // a reader must not fail the log
                search.result.completeExceptionally(e);
            }
            if (search.result.isDone()) {
                searches.remove(search);
            }
        }
        return !searches.isEmpty();
    }

    /** Returns the position that more bytes follow, without reading a file. */
    Position furthestBehind(Position a, Position b) {
        return storage.bytesAfter(a) >= storage.bytesAfter(b) ? a : b;
    }

    /**
     * Returns whether a mark gives a gap that no later mark ends, because it names an unknown node
     * or is ahead of this node's own events. The log must be open.
     */
    boolean isImpossible(long origin, Position.Mark mark) {
        LogStream own = storage.own();
        return origin == own.id().origin()
                ? mark.isAfter(new Position.Mark(own.id().epoch(), own.end()))
                : !storage.origins().contains(origin)
                        && !context.nodes().members().contains(origin);
    }

    Lag lagOf(Position position) {
        return lagOf(position, TopicKeys.ANY);
    }

    /** Returns the lag from the first event on that may be for the subscription. */
    Lag lagOf(DurableSubscription subscription) {
        MatchPolicy match = MatchPolicy.valueOf(subscription.match().toUpperCase(Locale.ROOT));
        return lagOf(
                Position.parse(subscription.position()),
                storage.keys().ofPattern(match, Uri.of(subscription.topic())));
    }

    private Lag lagOf(Position position, int topicKey) {
        if (isFailed()) {
            return Lag.UNKNOWN;
        }
        try (var cursor = new LogCursor(storage, context.nodes(), position, topicKey, 0)) {
            boolean hasGap = cursor.isAtGap();
            cursor.skipGaps(true);
            LogEntry oldest = cursor.peek();
            long age = oldest == null ? 0 : context.clock().millis() - oldest.event().timeMillis();
            return new Lag(cursor.remaining(), Math.max(0, age), hasGap);
        } catch (IOException | RuntimeException | LinkageError e) {
            fail(e);
            return Lag.UNKNOWN;
        }
    }

    LogStatus status() {
        return new LogStatus(
                id,
                rule,
                storage.count(),
                storage.bytes(),
                storage.oldestTime(),
                counters.appended,
                counters.unreplicated,
                counters.writeFailures,
                counters.gaps,
                error);
    }

    /** Ends this node's stream. A further event begins another one. */
    void seal() {
        attempt(
                parts -> {
                    if (hasLostEvents) {
                        reportLoss();
                    }
                    if (!storage.own().isSealed()) {
                        storage.own().seal();
                    }
                });
    }

    /** Seals this node's stream, and returns what the given nodes still lack. */
    Optional<String> handOver(Set<String> remaining) {
        seal();
        String name = name();
        if (open == null) {
            return Optional.of(name + " cannot be accessed: " + error);
        }
        Optional<String> difference = open.replication.describeShorterCopy(remaining);
        if (difference.isPresent()) {
            return Optional.of(
                    name + ": " + difference.get() + "; " + ProblemKind.HISTORY_DIFFERS.fix());
        }
        List<String> behind = open.replication.nodesBehind(remaining);
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        name
                                + " is being copied to "
                                + String.join(", ", behind)
                                + "; if this lasts, see 'patchbay cluster problems'");
    }

    private String name() {
        return "the history of " + id.uri() + " in realm " + id.realm();
    }

    /** Describes what the connected nodes lack of this node's events and their {@link #seal}. */
    Stream<String> describeUnconfirmedSeals() {
        return open == null
                ? Stream.empty()
                : open.replication.describeUnconfirmedSeals().stream()
                        .map(text -> name() + ": " + text);
    }

    /** Returns where each stream ends now. */
    Map<StreamId, Long> ends() {
        return storage.streams().stream().collect(Collectors.toMap(LogStream::id, LogStream::end));
    }

    /**
     * Describes what is missing unless one of the nodes has the events before some {@link #ends}.
     */
    Optional<String> describeUncopied(Map<StreamId, Long> ends, Set<String> nodes) {
        if (open == null) {
            return Optional.of(name() + " cannot be accessed: " + error);
        }
        long bytes = open.replication.uncopiedBytes(ends, nodes);
        return bytes == 0 ? Optional.empty() : Optional.of(name() + ": " + bytes + " bytes");
    }

    /** Closes the files, and fails all that waits. */
    private void close(WampException cause) {
        if (open != null) {
            open.replication.close(cause);
            open.readers.close(cause);
            open = null;
        }
        searches.keySet().forEach(search -> search.result.completeExceptionally(cause));
        searches.clear();
        storage.close();
    }

    /** Writes the buffered events, and closes the log. */
    void stop(WampException cause) {
        run();
        close(cause);
        context.problems().clear(ProblemKind.HISTORY_LIMITS_KEPT, subject());
        context.problems().clear(ProblemKind.HISTORY_UNWRITABLE, subject());
    }
}
