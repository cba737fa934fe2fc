package io.patchbay.store.replication.replica;

import io.patchbay.store.replication.replica.ReplicaEffects.OutboundMessage;
import io.patchbay.store.replication.replica.ReplicationMessage.BucketDigests;
import io.patchbay.store.replication.replica.ReplicationMessage.Expelled;
import io.patchbay.store.replication.replica.ReplicationMessage.NextPage;
import io.patchbay.store.replication.replica.ReplicationMessage.Page;
import io.patchbay.store.replication.replica.ReplicationMessage.Pull;
import io.patchbay.store.replication.replica.ReplicationMessage.Push;
import io.patchbay.store.replication.replica.ReplicationMessage.Status;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The anti-entropy protocol between replicas. Pushes local changes, exchanges causal contexts
 * periodically, pulls missing records in pages, and repairs divergence by comparing digests.
 */
final class AntiEntropyProtocol {
    private static final long INTERVAL_MS = 10_000;
    private static final long JITTER_MS = 4_000;
    private static final long PULL_TIMEOUT_MS = 30_000;

    /** Every peer is polled within this many rounds, regardless of the cluster size. */
    private static final int MAX_ROUNDS_PER_CYCLE = 60;

    private final Replica replica;
    private final Replica.Context context;
    private final VersionedRecordStore store;
    private final ReplicaMembership members;
    private final ReplicaCounters counters;
    private final NavigableMap<String, PeerState> peers = new TreeMap<>();
    private List<OutboundMessage> outbound = new ArrayList<>();
    private Set<String> reachableNodes = Set.of();
    private boolean isDiscovering = true;
    private Predicate<Set<String>> bootstrapGuard = emptyNodes -> true;
    private boolean isExpelled;
    private long nextRoundMillis;
    private String lastPolledNode;
    private @Nullable PendingPull pendingPull;

    AntiEntropyProtocol(Replica replica) {
        this.replica = replica;
        this.context = replica.context;
        this.store = replica.store;
        this.members = replica.members;
        this.counters = context.counters();
        this.lastPolledNode = context.node();
    }

    /** The state of a node with an open channel. */
    private static final class PeerState {
        private final int maxMessageBytes;

        private @Nullable Status status;

        /** The latest context reported by the peer that the local context covered. */
        private CausalContext syncedContext = CausalContext.EMPTY;

        private @Nullable PullCursor cursor;

        /** Detects a duplicate pull, which would otherwise mix the pages of two cursors. */
        private long lastPullId;

        /**
         * Whether this replica has caught up with the peer at least once since the channel opened.
         */
        private boolean isSynced;

        PeerState(int maxMessageBytes) {
            this.maxMessageBytes = maxMessageBytes;
        }

        /**
         * Returns the maximum record size, leaving room for metadata and earlier records in the
         * page.
         */
        int maxRecordBytes() {
            return maxMessageBytes / 2;
        }

        CausalContext context() {
            return status == null ? CausalContext.EMPTY : status.context();
        }

        boolean isBootstrapped() {
            return status != null && status.isBootstrapped();
        }

        /**
         * Removes changes that the peer cannot send from its status, so that it is not considered
         * ahead until its next status.
         */
        void excludeUnavailable(CausalContext missing) {
            if (status != null && !missing.isEmpty()) {
                status = status.without(missing);
            }
        }
    }

    boolean isExpelled() {
        return isExpelled;
    }

    int peersAhead() {
        return (int) peers.values().stream().filter(this::isAhead).count();
    }

    /**
     * Returns the reachable nodes that this replica has not caught up with since they connected.
     */
    Set<String> unsyncedNodes() {
        var unsynced = new TreeSet<>(reachableNodes);
        peers.values().forEach(peer -> peer.isSynced |= peer.status != null && !isAhead(peer));
        unsynced.removeIf(node -> peers.containsKey(node) && peers.get(node).isSynced);
        return unsynced;
    }

    private boolean isAhead(PeerState peer) {
        return peer.isBootstrapped() && syncedContext(peer) != peer.context();
    }

    /** Updates and returns the latest context of the peer that this replica fully covers. */
    private CausalContext syncedContext(PeerState peer) {
        if (peer.syncedContext != peer.context() && store.context().covers(peer.context())) {
            peer.syncedContext = peer.context();
        }
        return peer.syncedContext;
    }

    void updateMembership(Set<String> reachable, boolean discovering) {
        reachableNodes = reachable;
        isDiscovering = discovering;
        tryBootstrap();
    }

    void setBootstrapCondition(Predicate<Set<String>> guard) {
        bootstrapGuard = guard;
    }

    void onChannelOpened(String node, int maxMessageBytes) {
        peers.put(node, new PeerState(maxMessageBytes));
        send(node, localStatus(true));
    }

    void onChannelClosed(String node) {
        peers.remove(node);
        if (pendingPull != null && pendingPull.node().equals(node)) {
            abortPull();
        }
        tryBootstrap();
    }

    private void send(String node, ReplicationMessage message) {
        outbound.add(new OutboundMessage(node, message));
    }

    private Status localStatus(boolean replyRequested) {
        return new Status(
                replica.actor(),
                replica.isBootstrapped(),
                store.size(),
                store.context(),
                store.digest().total(),
                replyRequested);
    }

    void onMessage(String node, ReplicationMessage message) {
        PeerState peer = peers.get(node);
        if (peer == null || isExpelled || !isAcceptable(peer, message)) {
            return;
        }
        switch (message) {
            case Status status -> onStatus(node, peer, status);
            case Push push -> onPush(push);
            case Pull pull -> onPull(node, peer, pull);
            case NextPage nextPage -> sendNextPage(node, peer, nextPage);
            case Page page -> onPage(node, page);
            case BucketDigests digests -> onBucketDigests(node, digests);
            case Expelled expelled -> isExpelled = expelled.actor().equals(replica.actor());
        }
    }

    /**
     * Returns whether to process a message. Data from unidentified or expelled peers must be
     * ignored.
     */
    private boolean isAcceptable(PeerState peer, ReplicationMessage message) {
        return switch (message) {
            case Status status -> true;
            case Expelled expelled -> true;
            default -> peer.status != null && !members.isExpelled(peer.status.actor());
        };
    }

    private void onStatus(String node, PeerState peer, Status reported) {
        Status status = reported.internContext(store.context());
        if (members.isExpelled(status.actor())) {
            counters.increment(ReplicationAnomaly.EXPELLED);
            send(node, new Expelled(status.actor()));
            return;
        }
        peer.status = status;
        if (status.replyRequested()) {
            send(node, localStatus(false));
        }
        if (!replica.isBootstrapped()) {
            replica.bootstrapSources.update(node, status.isBootstrapped());
            if (status.isBootstrapped()) {
                pull(node, PendingPull.allBuckets());
            } else {
                bootstrapIfFirst();
            }
        } else if (status.isBootstrapped()) {
            reconcile(node, status);
        }
    }

    private void reconcile(String node, Status status) {
        ActorId self = replica.actor();
        CausalContext context = store.context();
        if (status.context().of(self).last() > context.of(self).last()) {
            replica.rotateActor();
            pull(node, PendingPull.allBuckets());
        } else if (!context.covers(status.context())) {
            pull(node, null);
        } else if (status.context().covers(context) && status.digest() != store.digest().total()) {
            counters.increment(ReplicationAnomaly.MISMATCH);
            send(node, new BucketDigests(context, store.digest().bucketHashes()));
        }
    }

    private void onBucketDigests(String node, BucketDigests digests) {
        if (digests.context().equals(store.context())) {
            BitSet differences = store.digest().differingBuckets(digests.hashes());
            if (!differences.isEmpty()) {
                pull(node, differences);
            }
        }
    }

    /**
     * Copies the records of a bootstrapped peer, or bootstraps as the first node if there is none.
     */
    private void tryBootstrap() {
        if (replica.isBootstrapped()) {
            return;
        }
        for (var other : peers.entrySet()) {
            if (other.getValue().isBootstrapped()) {
                pull(other.getKey(), PendingPull.allBuckets());
                return;
            }
        }
        bootstrapIfFirst();
    }

    private void bootstrapIfFirst() {
        if (pendingPull == null
                && !isDiscovering
                && replica.bootstrapSources.isEmpty()
                && peers.values().stream()
                        .allMatch(peer -> peer.status != null && outranks(peer.status))
                && peers.keySet().containsAll(reachableNodes)
                && bootstrapGuard.test(peers.keySet())) {
            replica.bootstrap();
            pollAllPeers();
        }
    }

    /**
     * Returns whether this node should bootstrap first. Nodes with leftover records precede empty
     * ones; ties are broken by actor.
     */
    private boolean outranks(Status other) {
        boolean hasRecords = store.size() > 0;
        boolean otherHasRecords = other.records() > 0;
        return hasRecords == otherHasRecords
                ? replica.actor().compareTo(other.actor()) < 0
                : hasRecords;
    }

    private void pollAllPeers() {
        ReplicationMessage request = localStatus(true);
        peers.keySet().forEach(node -> send(node, request));
    }

    /**
     * Pushes local changes to all bootstrapped peers. If the changes are too large, sends a status
     * so that the peer pulls them.
     */
    void pushChanges(Optional<List<RecordTransfer>> items) {
        List<RecordTransfer> changed = items.orElse(List.of());
        int bytes = changed.stream().mapToInt(PullCursor::estimateBytes).sum();
        ReplicationMessage push = new Push(store.context(), changed);
        ReplicationMessage hint = localStatus(false);
        for (Map.Entry<String, PeerState> entry : peers.entrySet()) {
            PeerState peer = entry.getValue();
            if (peer.isBootstrapped() && items.isPresent() && bytes <= peer.maxRecordBytes()) {
                send(entry.getKey(), push);
                counters.pushed.add(changed.size());
            } else if (peer.isBootstrapped()) {
                send(entry.getKey(), hint);
            }
        }
    }

    private void onPush(Push push) {
        if (replica.isBootstrapped()) {
            push.items().forEach(item -> store.merge(item, push.context()));
        }
    }

    private void onPull(String node, PeerState peer, Pull pull) {
        Status status = peer.status;
        if (!replica.isBootstrapped() || status == null || pull.id() == peer.lastPullId) {
            return;
        }
        peer.lastPullId = pull.id();
        if (!status.isBootstrapped()) {
            replica.write(members.registrationChanges(status.actor()));
        }
        BitSet buckets = pull.buckets();
        Set<RecordKey> recordKeys =
                buckets == null ? store.keysMissingFrom(pull.context()) : store.keysIn(buckets);
        peer.cursor = new PullCursor(pull.id(), recordKeys, store.context());
        sendNextPage(node, peer, new NextPage(pull.id(), 0));
    }

    private void sendNextPage(String node, PeerState peer, NextPage nextPage) {
        PullCursor cursor = peer.cursor;
        if (cursor != null && cursor.isNext(nextPage)) {
            int targetBytes = Math.min(context.pageBytes(), peer.maxRecordBytes() / 2);
            Page page = cursor.nextPage(store, targetBytes, peer.maxRecordBytes());
            counters.served.add(page.items().size());
            send(node, page);
            peer.cursor = page.isLast() ? null : cursor;
        }
    }

    /**
     * Starts a pull unless one is in progress.
     *
     * @param buckets the digest buckets to fetch in full, or {@code null} for the changes that the
     *     local context does not cover
     */
    private void pull(String node, @Nullable BitSet buckets) {
        if (pendingPull == null) {
            counters.pulls.increment();
            Set<RecordKey> unconfirmed = buckets == null ? Set.of() : store.keysIn(buckets);
            long id = context.random().nextLong();
            long now = context.millis().getAsLong();
            PeerState peer = peers.get(node);
            CausalContext targetContext = peer == null ? CausalContext.EMPTY : peer.context();
            pendingPull = new PendingPull(node, id, targetContext, unconfirmed, now, 0);
            send(node, new Pull(id, store.context(), buckets));
        }
    }

    private void onPage(String node, Page page) {
        PendingPull current = pendingPull;
        if (current == null || !current.isNext(node, page)) {
            return;
        }
        if (store.isEmpty()) {
            store.assumeContext(page.coveredContext());
        }
        for (RecordTransfer item : page.items()) {
            boolean changed = store.merge(item, page.context());
            if (current.confirm(item.recordKey()) && changed) {
                counters.repaired.increment();
            }
        }
        if (page.isLast()) {
            completePull(current, page.coveredContext());
        } else {
            pendingPull = current.next(context.millis().getAsLong());
            send(node, new NextPage(page.id(), page.number() + 1));
        }
    }

    /**
     * Completes a pull. Local versions that the peer has seen but no longer holds are obsolete and
     * are removed.
     */
    private void completePull(PendingPull current, CausalContext coveredContext) {
        for (RecordKey recordKey : current.unconfirmed()) {
            var absent = new RecordTransfer(recordKey, RecordVersions.EMPTY);
            if (store.merge(absent, coveredContext)) {
                counters.repaired.increment();
            }
        }
        store.mergeContext(coveredContext);
        store.assumeContext(CausalContext.EMPTY);
        pendingPull = null;
        if (!replica.isBootstrapped()) {
            replica.onInitialCopyComplete();
            pollAllPeers();
        }
        PeerState peer = peers.get(current.node());
        if (peer != null) {
            peer.excludeUnavailable(current.targetContext().without(coveredContext));
        }
        pullNext();
    }

    private void pullNext() {
        for (var peer : peers.entrySet()) {
            if (replica.isBootstrapped() && isAhead(peer.getValue())) {
                pull(peer.getKey(), null);
                return;
            }
        }
    }

    private void abortPull() {
        counters.pullsAborted.increment();
        store.materializeAssumedContext();
        pendingPull = null;
        pullNext();
    }

    void tick() {
        long now = context.millis().getAsLong();
        if (pendingPull != null
                && Math.abs(now - pendingPull.lastProgressMillis()) > PULL_TIMEOUT_MS) {
            abortPull();
        }
        tryBootstrap();
        if (Math.abs(nextRoundMillis - now) > INTERVAL_MS + JITTER_MS || now >= nextRoundMillis) {
            nextRoundMillis = now + INTERVAL_MS - context.random().nextLong(JITTER_MS);
            runRound();
        }
    }

    private void runRound() {
        pollPeers();
        if (!replica.isBootstrapped()) {
            return; // purging is unsafe without the full member list
        }
        replica.write(members.joinChanges(replica.actor()));
        if (store.tombstoneCount() > 0) {
            purgeTombstones();
        }
    }

    /** Requests the status of all peers that have not sent one, and of some others round-robin. */
    private void pollPeers() {
        ReplicationMessage request = localStatus(true);
        for (Map.Entry<String, PeerState> entry : peers.entrySet()) {
            if (entry.getValue().status == null) {
                send(entry.getKey(), request);
            }
        }
        int count = peers.isEmpty() ? 0 : 1 + peers.size() / MAX_ROUNDS_PER_CYCLE;
        for (int i = 0; i < count; i++) {
            String next = peers.higherKey(lastPolledNode);
            lastPolledNode = next == null ? peers.firstKey() : next;
            send(lastPolledNode, request);
        }
    }

    /** Purges the tombstones that all members have seen. */
    private void purgeTombstones() {
        for (PeerState peer : peers.values()) {
            Status status = peer.status;
            if (status != null && status.isBootstrapped() && !members.isKnown(status.actor())) {
                return; // the peer's membership record has not arrived yet
            }
        }
        for (RecordKey expulsion : members.expulsionKeys()) {
            if (!isSeenByAllMembers(store.dots(expulsion))) {
                // a member unaware of the expulsion may still accept the expelled node's changes
                return;
            }
        }
        store.purgeTombstones(this::isSeenByAllMembers, members.active()::contains);
    }

    private boolean isSeenByAllMembers(CausalContext dots) {
        ActorId self = replica.actor();
        return members.active().stream()
                .allMatch(member -> member.equals(self) || syncedContext(member).covers(dots));
    }

    private CausalContext syncedContext(ActorId member) {
        PeerState peer = peers.get(member.node());
        return peer != null && peer.status != null && peer.status.actor().equals(member)
                ? syncedContext(peer)
                : CausalContext.EMPTY;
    }

    List<OutboundMessage> drainOutbound() {
        List<OutboundMessage> drained = outbound;
        outbound = new ArrayList<>();
        return drained;
    }
}
