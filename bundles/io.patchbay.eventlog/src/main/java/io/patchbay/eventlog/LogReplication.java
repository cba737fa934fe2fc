package io.patchbay.eventlog;

import io.patchbay.api.session.WampException;
import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.spi.history.LogId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Replicates one log. Every node fetches from every connected node: the events of that node, and
 * those of the nodes that it cannot reach itself. A publication is acknowledged when the connected
 * nodes have confirmed it with their next fetch. Confined to the thread of the logs.
 */
final class LogReplication {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplication.class);

    private final LogId id;
    private final LogStorage storage;
    private final LogContext context;
    private final LogCounters counters;
    private final Map<Peer, PeerState> peers = new LinkedHashMap<>();
    private final Deque<Batch> unconfirmed = new ArrayDeque<>();

    private static final class PeerState {
        /** The request that awaits its response, or 0 if the next one is due. */
        long fetchId;

        /** Whether this node has received all that the peer had at the last change of channels. */
        boolean isSynced;

        /** Whether acknowledgements do not wait for the peer until it has caught up. */
        boolean isLagging;

        List<Copy> confirmed = List.of();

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

    /** Publications that were committed together, and end at an offset of a stream. */
    private record Batch(
            StreamId stream,
            long end,
            long deadlineNanos,
            List<CompletableFuture<Void>> publications) {}

    LogReplication(LogId id, LogStorage storage, LogContext context, LogCounters counters) {
        this.id = id;
        this.storage = storage;
        this.context = context;
        this.counters = counters;
        onPeersChanged();
    }

    /** Fetches from all peers again, because they may have events of a node that has gone. */
    void onPeersChanged() {
        peers.keySet().retainAll(context.nodes().peers());
        for (Peer peer : context.nodes().peers()) {
            PeerState state = peers.computeIfAbsent(peer, added -> new PeerState());
            state.fetchId = 0;
            state.isSynced = false;
        }
    }

    /** Returns whether this node has caught up with all connected nodes. */
    boolean isSynced() {
        return !context.nodes().isConnecting()
                && peers.values().stream().allMatch(peer -> peer.isSynced);
    }

    /** Returns whether all connected nodes know that this node's stream has ended. */
    boolean isSealConfirmed() {
        var sealed = new Copy(storage.own().id(), storage.own().end(), true);
        return peers.values().stream().allMatch(peer -> peer.confirmed.contains(sealed));
    }

    void onRecords(Peer peer, Records records) throws IOException {
        PeerState state = peers.get(peer);
        if (state == null || state.fetchId != records.id()) {
            return; // the request was replaced
        }
        for (Chunk chunk : records.chunks()) {
            storage.append(chunk);
        }
        state.fetchId = 0;
        state.isSynced |= records.isComplete();
    }

    /** Acknowledges committed publications once the other nodes have them. */
    void awaitConfirmation(List<CompletableFuture<Void>> publications) {
        long deadline =
                context.loop().nanoTime() + context.settings().get().replicationTimeout().toNanos();
        unconfirmed.add(new Batch(storage.own().id(), storage.own().end(), deadline, publications));
    }

    /** Answers and sends requests, and acknowledges publications. Requires a commit. */
    void run() throws IOException {
        for (Map.Entry<Peer, PeerState> peer : peers.entrySet()) {
            respond(peer.getKey(), peer.getValue());
            fetch(peer.getKey(), peer.getValue());
        }
        while (!unconfirmed.isEmpty() && !mustWait(unconfirmed.getFirst())) {
            acknowledge(unconfirmed.removeFirst());
        }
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
        Records response = new FetchResponder(storage, fetch, peer.maxMessageBytes()).respond();
        if (state.isLagging && response.isComplete()) {
            state.isLagging = false;
            LOG.info(
                    "Node {} has caught up with the history of {} in realm {}",
                    peer.name(),
                    id.uri(),
                    id.realm());
        }
        if (fetch.isUrgent() || !response.chunks().isEmpty()) {
            peer.fetches().remove(storage.key());
            peer.send(response);
        }
    }

    /**
     * Returns whether a node has events of the current stream that this process never sent. It was
     * then resumed from a snapshot of its virtual machine, and reuses their offsets.
     */
    private boolean provesRollback(Copy copy) {
        return copy.stream().equals(storage.own().id()) && !storage.own().hasSent(copy.end());
    }

    private void fetch(Peer peer, PeerState state) {
        if (state.fetchId != 0) {
            return;
        }
        state.fetchId = peer.nextFetchId();
        List<Long> connected = peers.keySet().stream().map(Peer::origin).toList();
        List<Copy> copies =
                storage.streams().stream()
                        .map(stream -> new Copy(stream.id(), stream.end(), stream.isSealed()))
                        .toList();
        peer.send(new Fetch(storage.key(), state.fetchId, !state.isSynced, connected, copies));
    }

    private boolean mustWait(Batch batch) {
        boolean isOverdue = context.loop().nanoTime() - batch.deadlineNanos >= 0;
        boolean mustWait = context.nodes().isConnecting();
        for (Map.Entry<Peer, PeerState> peer : peers.entrySet()) {
            PeerState state = peer.getValue();
            if (state.isLagging || state.has(batch.stream, batch.end)) {
                continue;
            }
            mustWait = true;
            if (isOverdue) {
                state.isLagging = true;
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
        boolean hasOtherNodes = !peers.isEmpty() || !context.nodes().unreachable().isEmpty();
        if (hasOtherNodes
                && peers.values().stream().noneMatch(peer -> peer.has(batch.stream, batch.end))) {
            counters.unreplicated += batch.publications.size();
        }
        batch.publications.forEach(publication -> publication.complete(null));
    }

    /** Fails the publications that still wait, because no confirmation will be processed. */
    void close(WampException cause) {
        unconfirmed.forEach(
                batch -> batch.publications.forEach(each -> each.completeExceptionally(cause)));
        unconfirmed.clear();
    }
}
