package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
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
    private final BootstrapSources bootstrapSources;
    private final ReplicaCounters counters;
    private final NavigableMap<String, PeerState> peers = new TreeMap<>();
    private List<ReplicaEffects.OutboundMessage> outbound = new ArrayList<>();
    private Set<String> reachableNodes = Set.of();
    private boolean isDiscovering = true;
    private Predicate<Set<String>> bootstrapGuard = emptyNodes -> true;
    private boolean isExpelled;
    private long nextRoundMillis;
    private String lastPolledNode;
    private @Nullable PendingPull pendingPull;

    AntiEntropyProtocol(
            Replica replica,
            Replica.Context context,
            VersionedRecordStore store,
            ReplicaMembership members,
            BootstrapSources bootstrapSources) {
        this.replica = replica;
        this.context = context;
        this.store = store;
        this.members = members;
        this.bootstrapSources = bootstrapSources;
        this.counters = context.counters();
        this.lastPolledNode = context.node();
    }

    /** The state of a node with an open channel. */
    private static final class PeerState {
        private final int maxMessageBytes;

        private ReplicationMessage.@Nullable Status status;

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
            ReplicationMessage.Status last = status;
            return last == null ? CausalContext.EMPTY : last.context();
        }

        /**
         * Removes changes that the peer cannot send from its status, so that it is not considered
         * ahead until its next status.
         */
        void excludeUnavailable(CausalContext missing) {
            ReplicationMessage.Status last = status;
            if (last != null && !missing.isEmpty()) {
                status = last.without(missing);
            }
        }
    }

    boolean isExpelled() {
        return isExpelled;
    }

    int peersAhead() {
        int count = 0;
        for (PeerState peer : peers.values()) {
            count += isAhead(peer) ? 1 : 0;
        }
        return count;
    }

    /**
     * Returns the reachable nodes that this replica has not caught up with since they connected.
     */
    Set<String> unsyncedNodes() {
        var unsynced = new TreeSet<>(reachableNodes);
        peers.forEach(
                (node, peer) -> {
                    peer.isSynced |= peer.status != null && !isAhead(peer);
                    if (peer.isSynced) {
                        unsynced.remove(node);
                    }
                });
        return unsynced;
    }

    private boolean isAhead(PeerState peer) {
        ReplicationMessage.Status status = peer.status;
        return status != null
                && status.isBootstrapped()
                && syncedContext(peer, status) != status.context();
    }

    /** Updates and returns the latest context of the peer that this replica fully covers. */
    private CausalContext syncedContext(PeerState peer, ReplicationMessage.Status status) {
        if (peer.syncedContext != status.context() && store.context().covers(status.context())) {
            peer.syncedContext = status.context();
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
        outbound.add(new ReplicaEffects.OutboundMessage(node, message));
    }

    private ReplicationMessage.Status localStatus(boolean replyRequested) {
        return new ReplicationMessage.Status(
                replica.identity().actor(),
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
            case ReplicationMessage.Status status -> onStatus(node, peer, status);
            case ReplicationMessage.Push push -> onPush(push);
            case ReplicationMessage.Pull pull -> onPull(node, peer, pull);
            case ReplicationMessage.NextPage nextPage -> sendNextPage(node, peer, nextPage);
            case ReplicationMessage.Page page -> onPage(node, page);
            case ReplicationMessage.BucketDigests digests -> onBucketDigests(node, digests);
            case ReplicationMessage.Expelled expelled ->
                    isExpelled = expelled.actor().equals(replica.identity().actor());
        }
    }

    /**
     * Returns whether to process a message. Data from unidentified or expelled peers must be
     * ignored.
     */
    private boolean isAcceptable(PeerState peer, ReplicationMessage message) {
        return switch (message) {
            case ReplicationMessage.Status status -> true;
            case ReplicationMessage.Expelled expelled -> true;
            default -> peer.status != null && !members.isExpelled(peer.status.actor());
        };
    }

    private void onStatus(String node, PeerState peer, ReplicationMessage.Status reported) {
        ReplicationMessage.Status status = reported.internContext(store.context());
        if (members.isExpelled(status.actor())) {
            counters.rejected.increment();
            send(node, new ReplicationMessage.Expelled(status.actor()));
            return;
        }
        peer.status = status;
        if (status.replyRequested()) {
            send(node, localStatus(false));
        }
        if (!replica.isBootstrapped()) {
            bootstrapSources.update(node, status.isBootstrapped());
            if (status.isBootstrapped()) {
                pull(node, PendingPull.allBuckets());
            } else {
                bootstrapIfFirst();
            }
        } else if (status.isBootstrapped()) {
            reconcile(node, status);
        }
    }

    private void reconcile(String node, ReplicationMessage.Status status) {
        Actor self = replica.identity().actor();
        CausalContext context = store.context();
        if (status.context().of(self).last() > context.of(self).last()) {
            replica.rotateActor();
            pull(node, PendingPull.allBuckets());
        } else if (!context.covers(status.context())) {
            pull(node, null);
        } else if (status.context().covers(context) && status.digest() != store.digest().total()) {
            counters.mismatches.increment();
            send(
                    node,
                    new ReplicationMessage.BucketDigests(context, store.digest().bucketHashes()));
        }
    }

    private void onBucketDigests(String node, ReplicationMessage.BucketDigests digests) {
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
            ReplicationMessage.Status status = other.getValue().status;
            if (status != null && status.isBootstrapped()) {
                pull(other.getKey(), PendingPull.allBuckets());
                return;
            }
        }
        bootstrapIfFirst();
    }

    private void bootstrapIfFirst() {
        if (pendingPull == null
                && !isDiscovering
                && bootstrapSources.isEmpty()
                && peers.values().stream().allMatch(this::ranksBelowLocal)
                && peers.keySet().containsAll(reachableNodes)
                && bootstrapGuard.test(peers.keySet())) {
            replica.bootstrap();
            pollAllPeers();
        }
    }

    private boolean ranksBelowLocal(PeerState peer) {
        return peer.status != null && outranks(peer.status);
    }

    /**
     * Returns whether this node should bootstrap first. Nodes with leftover records precede empty
     * ones; ties are broken by actor.
     */
    private boolean outranks(ReplicationMessage.Status other) {
        boolean hasRecords = store.size() > 0;
        boolean otherHasRecords = other.records() > 0;
        return hasRecords == otherHasRecords
                ? replica.identity().actor().compareTo(other.actor()) < 0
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
    void pushChanges(Optional<List<ReplicatedRecord>> items) {
        List<ReplicatedRecord> changed = items.orElse(List.of());
        int bytes = changed.stream().mapToInt(PullCursor::estimateBytes).sum();
        ReplicationMessage push = new ReplicationMessage.Push(store.context(), changed);
        ReplicationMessage hint = localStatus(false);
        peers.forEach(
                (node, peer) -> {
                    ReplicationMessage.Status status = peer.status;
                    if (status == null || !status.isBootstrapped()) {
                        return;
                    }
                    if (items.isPresent() && bytes <= peer.maxRecordBytes()) {
                        send(node, push);
                        counters.pushed.add(changed.size());
                    } else {
                        send(node, hint);
                    }
                });
    }

    private void onPush(ReplicationMessage.Push push) {
        if (replica.isBootstrapped()) {
            push.items().forEach(item -> store.merge(item, push.context()));
        }
    }

    private void onPull(String node, PeerState peer, ReplicationMessage.Pull pull) {
        ReplicationMessage.Status status = peer.status;
        if (!replica.isBootstrapped() || status == null || pull.id() == peer.lastPullId) {
            return;
        }
        peer.lastPullId = pull.id();
        if (!status.isBootstrapped()) {
            replica.write(members.registrationChanges(status.actor()));
        }
        BitSet buckets = pull.buckets();
        Set<RecordKey> recordKeys =
                buckets == null
                        ? store.keysMissingFrom(pull.context())
                        : store.keysMatching(
                                recordKey -> buckets.get(ReplicaDigest.bucket(recordKey)));
        peer.cursor = new PullCursor(pull.id(), recordKeys, store.context());
        sendNextPage(node, peer, new ReplicationMessage.NextPage(pull.id(), 0));
    }

    private void sendNextPage(String node, PeerState peer, ReplicationMessage.NextPage nextPage) {
        PullCursor cursor = peer.cursor;
        if (cursor != null && cursor.isNext(nextPage)) {
            int targetBytes = Math.min(context.pageBytes(), peer.maxRecordBytes() / 2);
            ReplicationMessage.Page page =
                    cursor.nextPage(store, targetBytes, peer.maxRecordBytes());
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
            Set<RecordKey> unconfirmed =
                    buckets == null
                            ? Set.of()
                            : store.keysMatching(
                                    recordKey -> buckets.get(ReplicaDigest.bucket(recordKey)));
            long id = context.random().nextLong();
            long now = context.millis().getAsLong();
            PeerState peer = peers.get(node);
            CausalContext targetContext = peer == null ? CausalContext.EMPTY : peer.context();
            pendingPull = new PendingPull(node, id, targetContext, unconfirmed, now);
            send(node, new ReplicationMessage.Pull(id, store.context(), buckets));
        }
    }

    private void onPage(String node, ReplicationMessage.Page page) {
        PendingPull current = pendingPull;
        if (current == null || !current.isNext(node, page)) {
            return;
        }
        if (store.isEmpty()) {
            store.assumeContext(page.coveredContext());
        }
        for (ReplicatedRecord item : page.items()) {
            boolean changed = store.merge(item, page.context());
            if (current.confirm(item.recordKey()) && changed) {
                counters.repaired.increment();
            }
        }
        if (page.isLast()) {
            completePull(current, page.coveredContext());
        } else {
            pendingPull = current.next(context.millis().getAsLong());
            send(node, new ReplicationMessage.NextPage(page.id(), page.number() + 1));
        }
    }

    /**
     * Completes a pull. Local versions that the peer has seen but no longer holds are obsolete and
     * are removed.
     */
    private void completePull(PendingPull current, CausalContext coveredContext) {
        for (RecordKey recordKey : current.unconfirmed()) {
            if (store.merge(
                    new ReplicatedRecord(recordKey, RecordVersions.EMPTY), coveredContext)) {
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
        replica.write(members.joinChanges(replica.identity().actor()));
        if (store.tombstoneCount() > 0) {
            purgeTombstones();
        }
    }

    /** Requests the status of all peers that have not sent one, and of some others round-robin. */
    private void pollPeers() {
        ReplicationMessage request = localStatus(true);
        peers.forEach(
                (node, peer) -> {
                    if (peer.status == null) {
                        send(node, request);
                    }
                });
        for (int remaining = peers.isEmpty() ? 0 : 1 + peers.size() / MAX_ROUNDS_PER_CYCLE;
                remaining > 0;
                remaining--) {
            String next = peers.higherKey(lastPolledNode);
            lastPolledNode = next == null ? peers.firstKey() : next;
            send(lastPolledNode, request);
        }
    }

    /** Purges the tombstones that all members have seen. */
    private void purgeTombstones() {
        for (PeerState peer : peers.values()) {
            if (peer.status != null
                    && peer.status.isBootstrapped()
                    && !members.isKnown(peer.status.actor())) {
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
        Actor self = replica.identity().actor();
        return members.active().stream()
                .allMatch(member -> member.equals(self) || syncedContext(member).covers(dots));
    }

    private CausalContext syncedContext(Actor member) {
        PeerState peer = peers.get(member.node());
        return peer != null && peer.status != null && peer.status.actor().equals(member)
                ? syncedContext(peer, peer.status)
                : CausalContext.EMPTY;
    }

    List<ReplicaEffects.OutboundMessage> drainOutbound() {
        List<ReplicaEffects.OutboundMessage> drained = outbound;
        outbound = new ArrayList<>();
        return drained;
    }
}
