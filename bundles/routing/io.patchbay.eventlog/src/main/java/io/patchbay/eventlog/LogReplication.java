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
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Serves one log to the {@link LogFetcher} of each connected node. A publication is acknowledged
 * when a majority of these nodes and this one has it; they confirm it with their next fetch.
 * Confined to the thread of the logs.
 */
final class LogReplication {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplication.class);

    /** The time after which an urgent request is answered although the window is closed. */
    private static final long URGENT_DELAY_NANOS = Duration.ofMillis(500).toNanos();

    private final LogId id;
    private final LogStorage storage;
    private final LogContext context;
    private final LogCounters counters;
    private final Map<Peer, PeerState> peers = new LinkedHashMap<>();
    private final Deque<Batch> unconfirmed = new ArrayDeque<>();

    /** Whether publications fail at once, until another node knows that this one writes again. */
    private boolean isIsolated;

    /** Where the previous batch has ended. */
    private @Nullable Copy batched;

    private static final class PeerState {
        /** The latest request. */
        long fetchId;

        long fetchedAtNanos;

        /** Whether the next record for the request is too large for the closed window. */
        boolean needsWindow;

        /** The end of this node's stream when the peer began to catch up. */
        long ownTarget = Long.MAX_VALUE;

        /** What the peer has not confirmed in time. Nothing waits for it until it catches up. */
        @Nullable Copy missed;

        List<Copy> confirmed = List.of();
        List<Hole> unconfirmed = List.of();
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
                    && unconfirmed.stream()
                            .noneMatch(
                                    hole ->
                                            hole.stream().equals(batch.stream)
                                                    && batch.overlaps(hole.range()));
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

    LogReplication(LogId id, LogStorage storage, LogContext context, LogCounters counters) {
        this.id = id;
        this.storage = storage;
        this.context = context;
        this.counters = counters;
        onPeersChanged();
    }

    void onPeersChanged() {
        peers.keySet().retainAll(context.nodes().peers());
        context.nodes().peers().forEach(peer -> peers.putIfAbsent(peer, new PeerState()));
    }

    /** Returns whether all connected nodes know that this node's stream has ended. */
    boolean isSealConfirmed() {
        var sealed = new Copy(storage.own().id(), storage.own().end(), true);
        return peers.values().stream().allMatch(peer -> peer.confirmed.contains(sealed));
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
        unconfirmed.add(new Batch(own.id(), start, own.end(), deadline, publications));
    }

    /** Answers requests, and acknowledges publications. Requires a commit. */
    void run() throws IOException {
        if (storage.own().isSealed() && !peers.isEmpty()) {
            storage.setHandedOver(true);
        }
        for (Map.Entry<Peer, PeerState> peer : peers.entrySet()) {
            respond(peer.getKey(), peer.getValue());
        }
        if (storage.isHandedOver() && !storage.own().isSealed() && isKnownToWrite()) {
            storage.setHandedOver(false);
            endIsolation();
        }
        while (!unconfirmed.isEmpty() && !mustWait(unconfirmed.getFirst())) {
            acknowledge(unconfirmed.removeFirst());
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
        state.unconfirmed = fetch.unconfirmed();
        long now = context.loop().nanoTime();
        if (state.fetchId != fetch.id()) {
            state.fetchId = fetch.id();
            state.fetchedAtNanos = now;
            state.needsWindow = false;
            state.updateHoles(fetch, now);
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

    /**
     * Returns whether a node has events of the current stream that this process never sent. It was
     * then resumed from a snapshot of its virtual machine, and reuses their offsets.
     */
    private boolean provesRollback(Copy copy) {
        return copy.stream().equals(storage.own().id()) && !storage.own().hasSent(copy.end());
    }

    private boolean mustWait(Batch batch) {
        Nodes nodes = context.nodes();
        int others = nodes.isConnecting() ? nodes.reachable().size() : peers.size();
        if (others > 0 && copiesOf(batch) >= Math.ceilDiv(others, 2)) {
            return false;
        }
        boolean isOverdue = context.loop().nanoTime() - batch.deadlineNanos >= 0;
        boolean mustWait = nodes.isConnecting() || (storage.isHandedOver() && !isIsolated);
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

    private void acknowledge(Batch batch) {
        if (!context.nodes().members().isEmpty() && copiesOf(batch) == 0) {
            if (storage.isHandedOver()) {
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
        if (context.problems().raise(ProblemKind.HISTORY_ISOLATED, subject(), reason)) {
            LOG.error(
                    "Not acknowledging events of {} in realm {}: {}", id.uri(), id.realm(), reason);
        }
        isIsolated = true;
        WampException error = Errors.unavailable(reason);
        batch.publications.forEach(publication -> publication.completeExceptionally(error));
    }

    private void endIsolation() {
        isIsolated = false;
        context.problems().clear(ProblemKind.HISTORY_ISOLATED, subject());
    }

    private String subject() {
        return EventLog.subjectOf(id);
    }

    /** Fails the publications that still wait, because no confirmation will be processed. */
    void close(WampException cause) {
        unconfirmed.forEach(
                batch -> batch.publications.forEach(each -> each.completeExceptionally(cause)));
        unconfirmed.clear();
        endIsolation();
    }
}
