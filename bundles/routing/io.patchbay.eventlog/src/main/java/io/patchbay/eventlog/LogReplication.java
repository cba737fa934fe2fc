package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Hole;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.spi.history.LogId;
import io.patchbay.support.disk.Range;
import io.patchbay.support.health.ProblemKind;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Serves one log to the {@link LogFetcher} of each connected node, and acknowledges publications.
 * Each fetch confirms what its sender has written.
 *
 * <p><b>When an event is acknowledged.</b> It is first committed on this node. Then:
 *
 * <ol>
 *   <li>It is acknowledged as soon as a majority of this node and the connected nodes has it.
 *   <li>Otherwise it waits for the connected nodes that keep up, at most for {@code
 *       replication.timeout}. A node that misses the timeout is not waited for until it has caught
 *       up.
 *   <li>If no other node has it by then, it is acknowledged only if the loss of this node would
 *       give readers a gap, which requires the {@link Standing} {@code KNOWN}, and if this node's
 *       copy of it is intact.
 * </ol>
 *
 * <p>Confined to the thread of the logs.
 */
final class LogReplication {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplication.class);

    /** The time after which an urgent request is answered although the window is closed. */
    private static final long URGENT_DELAY_NANOS = Duration.ofMillis(500).toNanos();

    private final LogId id;
    private final LogStorage storage;
    private final LogFetcher fetcher;
    private final LogContext context;
    private final LogCounters counters;
    private final Map<Peer, PeerState> peers = new LinkedHashMap<>();

    /** The committed publications that are neither acknowledged nor refused, oldest first. */
    private final Deque<Batch> waiting = new ArrayDeque<>();

    private Standing standing;

    /** Where the previous batch has ended. */
    private @Nullable Copy batched;

    /**
     * Whether the other members know that this node writes to the log. After an orderly stop they
     * believe that they have all its events, and would report no gap if it were lost.
     */
    private enum Standing {
        /** Another member knows it, or there is none. */
        KNOWN,

        /** None may know it, so publications wait for one. */
        UNANNOUNCED,

        /** That wait has timed out, so publications fail at once. */
        ISOLATED
    }

    private static final class PeerState {
        final StartComparison start = new StartComparison();

        /** The latest request. */
        long fetchId;

        long fetchedAtNanos;

        /** Whether the next record for the request is too large for the closed window. */
        boolean needsWindow;

        /** The end of this node's stream when the peer began to catch up. */
        long ownTarget = Long.MAX_VALUE;

        /** What the peer has not confirmed in time. Nothing waits for it until it catches up. */
        @Nullable Copy missed;

        /** How far the peer has each stream. */
        List<Copy> confirmed = List.of();

        /** Spans the peer's holes in each stream of this node. Nothing in a span is confirmed. */
        List<Hole> holeSpans = List.of();

        /** The peer's exact holes in all streams, which not every request lists. */
        List<Hole> holes = List.of();

        long holesListedAtNanos;

        /** Requests that are not urgent list the holes only once per comparison interval. */
        void updateHoles(Fetch fetch, long now) {
            if (fetch.isUrgent()
                    || !fetch.holes().isEmpty()
                    || now - holesListedAtNanos >= 2 * LogFetcher.COMPARE_INTERVAL_NANOS) {
                holes = fetch.holes();
                holesListedAtNanos = now;
            }
        }

        boolean has(Batch batch) {
            return has(batch.stream, batch.end)
                    && holeSpans.stream()
                            .noneMatch(
                                    hole ->
                                            hole.stream().equals(batch.stream)
                                                    && batch.overlaps(hole.range()));
        }

        /**
         * Returns whether the peer, which lacks an event, has passed it and does not ask for it.
         */
        boolean hasEvicted(LogStorage.OldestEvent event) {
            return has(event.stream(), event.head().end())
                    && holes.stream()
                            .filter(hole -> hole.stream().equals(event.stream()))
                            .noneMatch(
                                    hole ->
                                            hole.range().start() <= event.head().offset()
                                                    && event.head().offset() < hole.range().end());
        }

        boolean has(StreamId stream, long end) {
            return confirmed.stream().anyMatch(copy -> isAtLeast(copy, stream, end));
        }

        private static boolean isAtLeast(Copy copy, StreamId stream, long end) {
            StreamId other = copy.stream();
            return other.origin() == stream.origin()
                    && (other.epoch() > stream.epoch()
                            || (other.equals(stream) && copy.end() >= end));
        }
    }

    /** Publications that were committed together, and their offsets in a stream. */
    private record Batch(
            StreamId stream,
            long start,
            long end,
            long deadlineNanos,
            List<CompletableFuture<Void>> publications) {
        boolean overlaps(Range range) {
            return range.start() < end && start < range.end();
        }
    }

    LogReplication(
            LogId id,
            LogStorage storage,
            LogFetcher fetcher,
            LogContext context,
            LogCounters counters) {
        this.id = id;
        this.fetcher = fetcher;
        this.standing = storage.isHandedOver() ? Standing.UNANNOUNCED : Standing.KNOWN;
        this.storage = storage;
        this.context = context;
        this.counters = counters;
        onPeersChanged();
    }

    void onPeersChanged() {
        peers.keySet().retainAll(context.nodes().peers());
        context.nodes().peers().forEach(peer -> peers.putIfAbsent(peer, new PeerState()));
        reportShorterCopy();
    }

    /** Describes the connected nodes that do not know yet that this node's stream has ended. */
    List<String> describeUnconfirmedSeals() {
        LogStream own = storage.own();
        var sealed = new Copy(own.id(), own.end(), true);
        return peers.entrySet().stream()
                .filter(peer -> !peer.getValue().confirmed.contains(sealed))
                .map(
                        peer ->
                                "node %s lacks its end and %d bytes"
                                        .formatted(
                                                peer.getKey().name(),
                                                own.end() - endOf(peer.getValue(), own)))
                .toList();
    }

    /** Returns how far a peer has confirmed the events that this node keeps of a stream. */
    private static long endOf(PeerState peer, LogStream stream) {
        return peer.confirmed.stream()
                .filter(copy -> copy.stream().equals(stream.id()))
                .mapToLong(copy -> Math.clamp(copy.end(), stream.start(), stream.end()))
                .findAny()
                .orElse(stream.start());
    }

    /**
     * Returns the size of the events that the most complete of some nodes lacks, or 0 if one of
     * them has all that precede the given ends.
     */
    long uncopiedBytes(Map<StreamId, Long> ends, Set<String> nodes) {
        long now = context.loop().nanoTime();
        long least = storage.streams().stream().mapToLong(it -> it.end() - it.start()).sum();
        for (Map.Entry<Peer, PeerState> peer : peers.entrySet()) {
            PeerState state = peer.getValue();
            // A node that has lost or detached its copy stops fetching.
            if (nodes.contains(peer.getKey().name())
                    && now - state.fetchedAtNanos < 2 * LogFetcher.COMPARE_INTERVAL_NANOS
                    && !state.start.mayBeShorter(now)) {
                least = Math.min(least, bytesMissingFrom(peer.getKey(), state, ends));
            }
        }
        return least;
    }

    private long bytesMissingFrom(Peer peer, PeerState state, Map<StreamId, Long> ends) {
        long bytes =
                state.holes.stream()
                        .filter(this::canFill)
                        .mapToLong(hole -> hole.range().bytes())
                        .sum();
        boolean lacksCoveredEvents = bytes > 0;
        // What the peer writes itself reaches this node before the peer lists it.
        Optional<StreamId> written =
                state.confirmed.stream()
                        .map(Copy::stream)
                        .filter(stream -> stream.origin() == peer.origin())
                        .max(Comparator.comparingLong(StreamId::epoch));
        for (LogStream stream : storage.streams()) {
            if (!written.equals(Optional.of(stream.id()))) {
                long end = endOf(state, stream);
                bytes += stream.end() - end;
                lacksCoveredEvents |=
                        end < Math.min(stream.end(), ends.getOrDefault(stream.id(), 0L));
            }
        }
        return lacksCoveredEvents ? bytes : 0;
    }

    /** Returns the nodes that lack something of this copy, other than what they still write. */
    List<String> nodesBehind(Set<String> nodes) {
        var needed = new ArrayList<>(storage.streams());
        nodes.forEach(node -> needed.remove(storage.latestOf(Keys.of(node))));
        var behind = new TreeSet<>(nodes);
        peers.forEach(
                (peer, state) -> {
                    if (needed.stream().allMatch(stream -> hasAll(state, stream))
                            && state.holes.stream().noneMatch(this::canFill)) {
                        behind.remove(peer.name());
                    }
                });
        return List.copyOf(behind);
    }

    private static boolean hasAll(PeerState peer, LogStream stream) {
        // A node deletes a stream once it has a later one, and has evicted all events.
        return peer.confirmed.stream()
                .filter(copy -> copy.stream().equals(stream.id()))
                .findAny()
                .map(copy -> copy.end() >= stream.end() && (copy.isSealed() || !stream.isSealed()))
                .orElseGet(() -> stream.count() == 0 && peer.has(stream.id(), stream.end()));
    }

    private boolean canFill(Hole hole) {
        LogStream stream = storage.streamsOf(hole.stream().origin()).get(hole.stream().epoch());
        if (stream == null || !stream.id().equals(hole.stream())) {
            return false;
        }
        long start = Math.max(hole.range().start(), stream.start());
        Range ownHole = stream.holeAt(start);
        return (ownHole == null ? start : ownHole.end())
                < Math.min(hole.range().end(), stream.end());
    }

    /** Acknowledges committed publications once a majority has them. */
    void awaitConfirmation(List<CompletableFuture<Void>> publications) {
        long deadline =
                context.loop().nanoTime() + context.settings().get().replicationTimeout().toNanos();
        LogStream own = storage.own();
        long start = batched != null && batched.stream().equals(own.id()) ? batched.end() : 0;
        batched = new Copy(own.id(), own.end(), false);
        waiting.add(new Batch(own.id(), start, own.end(), deadline, publications));
    }

    /** Answers requests, and acknowledges publications. Requires a commit. */
    void run() throws IOException {
        if (standing == Standing.KNOWN && storage.own().isSealed() && !peers.isEmpty()) {
            storage.setHandedOver(true);
            standing = Standing.UNANNOUNCED;
        }
        for (Map.Entry<Peer, PeerState> peer : peers.entrySet()) {
            respond(peer.getKey(), peer.getValue());
        }
        if (standing != Standing.KNOWN && !storage.own().isSealed() && isKnownToWrite()) {
            storage.setHandedOver(false);
            standing = Standing.KNOWN;
            context.problems().clear(ProblemKind.HISTORY_ISOLATED, subject());
        }
        while (!waiting.isEmpty() && !mustWait(waiting.getFirst())) {
            acknowledge(waiting.removeFirst());
        }
    }

    private boolean isKnownToWrite() {
        return context.nodes().members().isEmpty()
                || peers.values().stream().anyMatch(peer -> peer.has(storage.own().id(), 0));
    }

    private long copiesOf(Batch batch) {
        return peers.values().stream().filter(peer -> peer.has(batch)).count();
    }

    private void respond(Peer peer, PeerState state) throws IOException {
        Fetch fetch = peer.fetches().get(storage.key());
        if (fetch == null) {
            return;
        }
        if (fetch.copies().stream().anyMatch(this::provesRollback)) {
            storage.beginEpochAfterLoss();
        }
        state.confirmed = fetch.copies();
        state.holeSpans = fetch.holeSpans();
        long now = context.loop().nanoTime();
        if (state.fetchId != fetch.id()) {
            state.fetchId = fetch.id();
            state.fetchedAtNanos = now;
            state.needsWindow = false;
            state.updateHoles(fetch, now);
            compareStarts(peer, state, fetch.oldestOrder(), now);
        }
        boolean isDue =
                now - state.fetchedAtNanos
                        >= (fetch.isUrgent()
                                ? URGENT_DELAY_NANOS
                                : LogFetcher.COMPARE_INTERVAL_NANOS);
        if (state.needsWindow && !peer.isWindowOpen() && !isDue) {
            return;
        }
        long ownTarget = Math.min(state.ownTarget, storage.own().end());
        Records response = new FetchResponder(storage, fetch, peer, ownTarget).respond();
        boolean isComplete = response.remainingBytes() <= 0;
        state.ownTarget = fetch.isUrgent() && !isComplete ? ownTarget : Long.MAX_VALUE;
        state.needsWindow = !isComplete && !peer.isWindowOpen() && response.bytes() == 0;
        // A peer without disk space keeps fetching, but discards the responses.
        Copy missed = state.missed;
        if (missed != null && isComplete && state.has(missed.stream(), missed.end())) {
            state.missed = null;
            LOG.info(
                    "Node {} has caught up with the history of {} in realm {}",
                    peer.name(),
                    id.uri(),
                    id.realm());
        }
        if (isDue || (!state.needsWindow && (fetch.isUrgent() || !response.chunks().isEmpty()))) {
            peer.respond(response);
        }
    }

    private void compareStarts(Peer peer, PeerState state, long peerOrder, long now) {
        boolean wasShorter = state.start.isShorter();
        LogStorage.OldestEvent oldest = storage.oldestUnexpiredEvent();
        // Unless this node has all events of the peer, those may be why the peer has evicted more.
        if (oldest != null
                && oldest.head().order() < peerOrder
                && fetcher.isSyncedWith(peer)
                && state.hasEvicted(oldest)) {
            state.start.onEvictedByPeer(oldest.head().order(), peerOrder, now);
        } else {
            state.start.onEqual();
        }
        if (state.start.isShorter() != wasShorter) {
            reportShorterCopy();
        }
    }

    private void reportShorterCopy() {
        Optional<String> message = describeShorterCopy((peer, start) -> start.isShorter());
        if (message.isEmpty()) {
            context.problems().clear(ProblemKind.HISTORY_DIFFERS, subject());
        } else if (context.problems()
                .raise(ProblemKind.HISTORY_DIFFERS, subject(), message.get())) {
            LOG.warn(
                    "The history of {} in realm {} differs: {}",
                    id.uri(),
                    id.realm(),
                    message.get());
        }
    }

    /** Describes which of some nodes may lack the oldest events of this copy, if any. */
    Optional<String> describeShorterCopy(Set<String> nodes) {
        long now = context.loop().nanoTime();
        return describeShorterCopy(
                (peer, start) -> nodes.contains(peer.name()) && start.mayBeShorter(now));
    }

    private Optional<String> describeShorterCopy(BiPredicate<Peer, StartComparison> isShorter) {
        return peers.entrySet().stream()
                .filter(peer -> isShorter.test(peer.getKey(), peer.getValue().start))
                .findFirst()
                .map(
                        peer ->
                                "node %s has evicted events that the rule keeps and that this node has; the directory of the log is %s"
                                        .formatted(peer.getKey().name(), storage.dataId()));
    }

    /**
     * Returns whether a node has events of the current stream that this process never sent. It was
     * then resumed from a snapshot of its virtual machine, and reuses their offsets.
     */
    private boolean provesRollback(Copy copy) {
        return copy.stream().equals(storage.own().id()) && !storage.own().hasSent(copy.end());
    }

    /**
     * Applies the first two rules of the class comment. The first matching row decides:
     *
     * <pre>
     * a majority has the batch                       no
     * its deadline has passed                        no; marks the peers that lack it as late
     * this node is still connecting to others        yes
     * the standing is UNANNOUNCED                    yes
     * a peer that is not marked as late lacks it     yes
     * otherwise                                      no
     * </pre>
     */
    private boolean mustWait(Batch batch) {
        Nodes nodes = context.nodes();
        int others = nodes.isConnecting() ? nodes.reachable().size() : peers.size();
        if (others > 0 && copiesOf(batch) >= Math.ceilDiv(others, 2)) {
            return false;
        }
        boolean isOverdue = context.loop().nanoTime() - batch.deadlineNanos >= 0;
        boolean mustWait = nodes.isConnecting() || standing == Standing.UNANNOUNCED;
        for (Map.Entry<Peer, PeerState> peer : peers.entrySet()) {
            PeerState state = peer.getValue();
            if (state.missed != null || state.has(batch)) {
                continue;
            }
            mustWait = true;
            if (isOverdue) {
                state.missed = new Copy(batch.stream, batch.end, false);
                LOG.warn(
                        "Node {} has not confirmed events of the history of {} in realm {} in time;"
                                + " publishers no longer wait for it",
                        peer.getKey().name(),
                        id.uri(),
                        id.realm());
            }
        }
        return mustWait && !isOverdue;
    }

    /** Applies the third rule. */
    private void acknowledge(Batch batch) {
        if (!context.nodes().members().isEmpty() && copiesOf(batch) == 0) {
            if (standing != Standing.KNOWN) {
                refuse(batch);
                return;
            }
            Range hole = storage.own().holeAfter(batch.start);
            if (hole != null && batch.stream.equals(storage.own().id()) && batch.overlaps(hole)) {
                WampException error = Errors.unavailable("the only copy of the event is damaged");
                batch.publications.forEach(publication -> publication.completeExceptionally(error));
                return;
            }
            counters.unreplicated += batch.publications.size();
        }
        batch.publications.forEach(publication -> publication.complete(null));
    }

    /** If this node were lost now, the other nodes would not know that events are missing. */
    private void refuse(Batch batch) {
        String reason = "the event history has reached no other node since this one started";
        String message =
                reason
                        + "; it waits for one of "
                        + String.join(", ", context.nodes().memberNames());
        if (context.problems().raise(ProblemKind.HISTORY_ISOLATED, subject(), message)) {
            LOG.error(
                    "Not acknowledging events of {} in realm {}: {}",
                    id.uri(),
                    id.realm(),
                    message);
        }
        standing = Standing.ISOLATED;
        WampException error = Errors.unavailable(reason);
        batch.publications.forEach(publication -> publication.completeExceptionally(error));
    }

    private String subject() {
        return EventLog.subjectOf(id);
    }

    /** Fails the publications that still wait, because no confirmation will be processed. */
    void close(WampException cause) {
        waiting.forEach(
                batch -> batch.publications.forEach(each -> each.completeExceptionally(cause)));
        waiting.clear();
        context.problems().clear(ProblemKind.HISTORY_ISOLATED, subject());
        context.problems().clear(ProblemKind.HISTORY_DIFFERS, subject());
    }
}
