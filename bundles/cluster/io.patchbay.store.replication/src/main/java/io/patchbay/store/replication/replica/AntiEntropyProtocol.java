package io.patchbay.store.replication.replica;

import io.patchbay.store.replication.replica.ReplicaEffects.OutboundMessage;
import io.patchbay.store.replication.replica.ReplicationMessage.Announcement;
import io.patchbay.store.replication.replica.ReplicationMessage.BucketDigests;
import io.patchbay.store.replication.replica.ReplicationMessage.Expelled;
import io.patchbay.store.replication.replica.ReplicationMessage.NextPage;
import io.patchbay.store.replication.replica.ReplicationMessage.Page;
import io.patchbay.store.replication.replica.ReplicationMessage.Probe;
import io.patchbay.store.replication.replica.ReplicationMessage.Pull;
import io.patchbay.store.replication.replica.ReplicationMessage.Push;
import io.patchbay.store.replication.replica.ReplicationMessage.Status;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The protocol between replicas. Changes are announced by gossip and pushed to a few peers. Missing
 * records are pulled in pages. A periodic poll of one peer finds what both have missed, and digests
 * reveal divergence.
 */
public final class AntiEntropyProtocol {
    private static final long INTERVAL_MS = 10_000;
    private static final long JITTER_MS = 4_000;
    private static final long PULL_TIMEOUT_MS = 30_000;

    /** The wait for the first page of a pull if another peer could be asked instead. */
    private static final long PULL_FAILOVER_MS = 5_000;

    /** Purging needs a status from every member, so more peers are polled while it is pending. */
    private static final int POLLS_WITH_TOMBSTONES = 4;

    /** The number of peers, one per tick, that are asked for changes of an unreachable writer. */
    private static final int MAX_FALLBACK_POLLS = 10;

    final ChangeAnnouncer announcer;
    private final RollbackGuard rollbackGuard;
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

    private boolean needsCopy;

    /** The number of records received from peers before this replica had caught up with them. */
    private long copiedRecords;

    private long nextRoundMillis;
    private String lastPolledNode;
    private @Nullable PendingPull pendingPull;

    /** The changes that were announced by gossip but could not be applied from the announcement. */
    private CausalContext announcedChanges = CausalContext.EMPTY;

    private int fallbackPolls;

    /** A peer that has been sent local changes and is asked at the next tick to confirm them. */
    private @Nullable String nodeToConfirm;

    AntiEntropyProtocol(Replica replica) {
        this.replica = replica;
        this.context = replica.context;
        this.store = replica.store;
        this.members = replica.members;
        this.counters = context.counters();
        this.lastPolledNode = context.node();
        this.announcer = new ChangeAnnouncer(replica);
        this.rollbackGuard = new RollbackGuard(replica);
    }

    /** The state of a node with an open channel. */
    private static final class PeerState {
        private final int maxMessageBytes;

        private @Nullable Status status;

        /** The latest context reported by the peer that the local context covered. */
        private CausalContext syncedContext = CausalContext.EMPTY;

        /** The changes that the peer has announced since the last pull from it. */
        private CausalContext announced = CausalContext.EMPTY;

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

        CausalContext unconfirmed() {
            return status == null || status.unconfirmed().isEmpty()
                    ? CausalContext.EMPTY
                    : CausalContext.EMPTY.with(status.actor(), status.unconfirmed());
        }

        /** Returns whether the peer would still have its {@link #context} after a restart. */
        boolean hasStoredContext() {
            return status != null && status.isBootstrapped() && status.isStored();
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

    int peersAhead() {
        return (int) peers.values().stream().filter(this::isAhead).count();
    }

    /** Returns whether this replica has caught up with a node since their channel opened. */
    public boolean hasSyncedWith(String node) {
        PeerState peer = peers.get(node);
        return peer != null && (peer.isSynced || (peer.status != null && !isAhead(peer)));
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

    /**
     * Updates the reachable nodes.
     *
     * @param reachableNodes all other reachable nodes, including those without a channel yet
     * @param isDiscovering whether node discovery is still in progress
     */
    public void updateMembership(Set<String> reachable, boolean discovering) {
        reachableNodes = reachable;
        isDiscovering = discovering;
        tryBootstrap();
    }

    void inheritMembership(AntiEntropyProtocol previous) {
        reachableNodes = previous.reachableNodes;
        isDiscovering = previous.isDiscovering;
        bootstrapGuard = previous.bootstrapGuard;
    }

    /**
     * Adds a condition for initializing a new cluster.
     *
     * @param guard receives the names of the peers, all of which are uninitialized
     */
    public void setBootstrapCondition(Predicate<Set<String>> guard) {
        bootstrapGuard = guard;
    }

    /** Keeps this replica from bootstrapping with its own records, because some were lost. */
    public void requireCopy() {
        needsCopy = true;
    }

    /** Describes how far this replica has caught up. Empty before the first record arrives. */
    public String progress() {
        if (copiedRecords == 0) {
            return "";
        }
        PeerState source = pendingPull == null ? null : peers.get(pendingPull.node());
        return replica.isBootstrapped() || source == null || source.status == null
                ? copiedRecords + " records copied"
                : copiedRecords + " of " + source.status.records() + " records copied";
    }

    /**
     * Registers a channel to a node.
     *
     * @param maxMessageBytes the maximum message size of the channel
     */
    public void onChannelOpened(String node, int maxMessageBytes) {
        replica.allocator.abandonRange();
        peers.put(node, new PeerState(maxMessageBytes));
        send(node, localStatus(node, true));
        abortPullFrom(node); // the channel may replace one that was not reported as closed
    }

    public void onChannelClosed(String node) {
        replica.allocator.abandonRange();
        peers.remove(node);
        abortPullFrom(node);
        tryBootstrap();
    }

    private void abortPullFrom(String node) {
        if (pendingPull != null && pendingPull.node().equals(node)) {
            abortPull(node);
        }
    }

    private void send(String node, ReplicationMessage message) {
        // An empty node would take the status of an expelled one for an offer to copy its records.
        if (!replica.isExpelled()) {
            outbound.add(new OutboundMessage(node, message));
        }
    }

    private Status localStatus(String node, boolean replyRequested) {
        return new Status(
                replica.actor(),
                replica.isBootstrapped(),
                needsCopy && !replica.isBootstrapped() ? Status.LOST_RECORDS : store.size(),
                store.context(),
                store.purgeHorizon(),
                store.latestVersionsOf(node),
                store.digest().total(),
                replyRequested,
                replica.allocator.unconfirmed(),
                true);
    }

    public void onMessage(String node, ReplicationMessage message) {
        PeerState peer = peers.get(node);
        if (peer == null || replica.isExpelled() || !isAcceptable(peer, message)) {
            return;
        }
        switch (message) {
            case Status status -> onStatus(node, peer, status);
            case Probe probe -> onProbe(node, peer, probe);
            case Announcement announcement -> onAnnouncement(announcement);
            case Push push -> onPush(push);
            case Pull pull -> onPull(node, peer, pull);
            case NextPage nextPage -> sendNextPage(node, peer, nextPage);
            case Page page -> onPage(node, page);
            case BucketDigests digests -> onBucketDigests(node, digests);
            case Expelled expelled -> replica.onExpelled(expelled.actor());
        }
    }

    /**
     * Returns whether to process a message. Data from unidentified or expelled peers must be
     * ignored.
     */
    private boolean isAcceptable(PeerState peer, ReplicationMessage message) {
        return switch (message) {
            case Status status -> true;
            case Probe probe -> true;
            case Expelled expelled -> true;
            default -> peer.status != null && !members.isExpelled(peer.status.actor());
        };
    }

    private Probe localProbe(boolean replyRequested) {
        long fingerprint = store.context().fingerprint();
        return new Probe(replica.actor(), fingerprint, store.digest().total(), replyRequested);
    }

    /** Requests the status of a peer, in the short form if it is likely to equal the local one. */
    private void poll(String node) {
        PeerState peer = peers.get(node);
        if (peer != null) {
            boolean isRoutine =
                    replica.isBootstrapped()
                            && peer.isBootstrapped()
                            && replica.allocator.unconfirmed().isEmpty();
            send(node, isRoutine ? localProbe(true) : localStatus(node, true));
        }
    }

    private void onProbe(String node, PeerState peer, Probe probe) {
        if (!replica.isBootstrapped()
                || probe.contextFingerprint() != store.context().fingerprint()
                || probe.digest() != store.digest().total()) {
            send(node, localStatus(node, true));
            return;
        }
        if (probe.replyRequested()) {
            send(node, localProbe(false));
        }
        var status =
                new Status(
                        probe.actor(),
                        true,
                        store.size(),
                        store.context(),
                        CausalContext.EMPTY,
                        List.of(),
                        probe.digest(),
                        false,
                        LongRangeSet.EMPTY,
                        true);
        onStatus(node, peer, status);
    }

    /** Handles an announcement that arrived by gossip. */
    public void onAnnouncement(Announcement announcement) {
        if (!replica.isBootstrapped()
                || replica.isExpelled()
                || announcement.actor().node().equals(context.node())
                || members.isExpelled(announcement.actor())
                || announcer.apply(announcement)) {
            return;
        }
        announcedChanges = announcedChanges.without(store.context()).with(announcement.dots());
        fallbackPolls = MAX_FALLBACK_POLLS;
        String node = announcement.actor().node();
        PeerState writer = peers.get(node);
        if (writer == null) {
            pollNextPeer();
        } else if (!writer.isBootstrapped()) {
            poll(node);
        } else {
            writer.announced = writer.announced.with(announcement.dots());
            pull(node, null);
        }
    }

    /** Returns the announcement that is due, if any. */
    Optional<Announcement> pollAnnouncement() {
        if (replica.isExpelled() || (peers.isEmpty() && reachableNodes.isEmpty())) {
            announcer.skipPending();
        }
        return announcer.poll();
    }

    private void onStatus(String node, PeerState peer, Status reported) {
        Status status = reported.compact(store.context());
        if (members.isExpelled(status.actor())) {
            counters.increment(ReplicationAnomaly.EXPELLED);
            // Two nodes that resign together must not confirm it to each other.
            if (!replica.hasResigned()) {
                send(node, new Expelled(status.actor()));
            }
            return;
        }
        peer.status = status;
        if (replica.isBootstrapped() && status.isBootstrapped()) {
            rollbackGuard.check(reported);
            peer.isSynced |= !isAhead(peer);
            if (peer.isSynced) {
                rollbackGuard.confirm(status.context());
            }
        }
        if (status.replyRequested()) {
            send(node, localStatus(node, false));
        }
        if (!replica.isBootstrapped()) {
            replica.bootstrapSources.update(node, status.isBootstrapped());
            if (status.isBootstrapped()) {
                pull(node, null);
            } else {
                bootstrapIfFirst();
            }
        } else if (status.isBootstrapped()) {
            reconcile(node, status);
        }
    }

    private void reconcile(String node, Status status) {
        CausalContext context = store.context();
        if (!context.covers(status.context())) {
            pull(node, null);
        } else if (status.context().covers(context) && status.digest() != store.digest().total()) {
            counters.increment(ReplicationAnomaly.MISMATCH);
            send(node, new BucketDigests(context, store.digest().bucketHashes()));
        }
    }

    private void onBucketDigests(String node, BucketDigests digests) {
        if (replica.isBootstrapped() && digests.context().equals(store.context())) {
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
                pull(other.getKey(), null);
                return;
            }
        }
        bootstrapIfFirst();
    }

    private void bootstrapIfFirst() {
        if (pendingPull == null
                && !isDiscovering
                && !needsCopy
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
     * ones; ties are broken by actor. An empty node must not precede a damaged one, which would
     * take the new cluster for its repair.
     */
    private boolean outranks(Status other) {
        boolean hasRecords = store.size() > 0;
        if (other.records() == Status.LOST_RECORDS) {
            return hasRecords;
        }
        boolean otherHasRecords = other.records() > 0;
        return hasRecords == otherHasRecords
                ? replica.actor().compareTo(other.actor()) < 0
                : hasRecords;
    }

    /**
     * Returns whether each of the nodes has stored all changes of this replica, and polls them if
     * not. Changes that those nodes wrote do not count, because they may never cease.
     */
    public boolean handOver(Set<String> remaining) {
        CausalContext needed = store.context();
        for (ActorId member : members.active()) {
            if (remaining.contains(member.node()) && connectedPeer(member) != null) {
                needed = needed.without(CausalContext.EMPTY.with(member, needed.of(member)));
            }
        }
        for (String node : remaining) {
            PeerState peer = peers.get(node);
            if (peer == null || !peer.hasStoredContext() || !peer.context().covers(needed)) {
                pollAllPeers();
                return false;
            }
        }
        return replica.isBootstrapped() && !remaining.isEmpty();
    }

    /** Returns the changes that this replica has seen. */
    public CausalContext seenChanges() {
        return store.context();
    }

    /**
     * Returns how many of some changes each of the nodes lacks at least, as far as they have
     * reported, and polls a peer unless one has them all.
     */
    public long countUnconfirmed(CausalContext changes, Set<String> nodes) {
        long count = changes.count();
        for (String node : nodes) {
            PeerState peer = peers.get(node);
            if (peer != null && peer.hasStoredContext()) {
                count = Math.min(count, changes.without(peer.context()).count());
            }
        }
        if (count > 0) {
            pollNextPeer();
        }
        return count;
    }

    void pollAllPeers() {
        peers.keySet().forEach(node -> send(node, localStatus(node, true)));
    }

    /**
     * Pushes local changes to the next few peers in name order, ahead of the gossip. If the changes
     * are too large, sends a status so that the peers pull them.
     */
    void pushChanges(Supplier<Optional<List<RecordTransfer>>> changes) {
        List<String> targets =
                peersAfter(context.node())
                        .filter(peer -> peer.getValue().isBootstrapped())
                        .limit(context.dissemination().directPeers())
                        .map(Map.Entry::getKey)
                        .toList();
        if (targets.isEmpty()) {
            return;
        }
        nodeToConfirm = targets.getFirst();
        Optional<List<RecordTransfer>> items = changes.get();
        List<RecordTransfer> changed = items.orElse(List.of());
        int bytes = changed.stream().mapToInt(PullCursor::estimateBytes).sum();
        ReplicationMessage push = new Push(store.context(), changed);
        for (String node : targets) {
            PeerState peer = Objects.requireNonNull(peers.get(node));
            if (items.isPresent() && bytes <= peer.maxRecordBytes()) {
                send(node, push);
                counters.pushed.add(changed.size());
            } else {
                send(node, localStatus(node, false));
            }
        }
    }

    /** Returns all peers in name order, starting after the given name and wrapping around. */
    private Stream<Map.Entry<String, PeerState>> peersAfter(String node) {
        return Stream.concat(
                peers.tailMap(node, false).entrySet().stream(),
                peers.headMap(node, true).entrySet().stream());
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
        boolean isFull = buckets == null && (pull.isInitial() || store.isStale(pull.context()));
        Set<RecordKey> recordKeys;
        if (isFull) {
            recordKeys = store.allKeys();
        } else {
            recordKeys =
                    buckets == null ? store.keysMissingFrom(pull.context()) : store.keysIn(buckets);
        }
        peer.cursor = new PullCursor(pull.id(), recordKeys, store.context(), isFull);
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
     * @param buckets the digest buckets to repair, or {@code null} for the changes that the local
     *     context does not cover
     */
    private void pull(String node, @Nullable BitSet buckets) {
        PeerState peer = peers.get(node);
        if (pendingPull == null && peer != null) {
            counters.pulls.increment();
            long id = context.random().nextLong();
            long now = context.millis().getAsLong();
            boolean isRepair = buckets != null;
            if (!isRepair) {
                peer.announced = CausalContext.EMPTY;
            }
            pendingPull =
                    new PendingPull(node, id, peer.context(), isRepair, new HashSet<>(), now, 0);
            send(node, new Pull(id, store.context(), !replica.isBootstrapped(), buckets));
        }
    }

    private void onPage(String node, Page page) {
        PendingPull current = pendingPull;
        if (current == null || !current.isNext(node, page)) {
            return;
        }
        if (isNeedlessFullCopy(page)) {
            pendingPull = null;
            pull(node, null);
            return;
        }
        if (!current.isRepair()) {
            mergePage(current, page);
        } else if (!store.isStale(page.context())) {
            page.items().forEach(item -> store.repair(replica.actor(), item, page.context()));
        }
        if (!page.isLast()) {
            pendingPull = current.next(context.millis().getAsLong());
            send(node, new NextPage(page.id(), page.number() + 1));
            return;
        }
        pendingPull = null;
        if (!current.isRepair()) {
            completePull(current, page);
        }
        pullNext(node);
    }

    /** A delayed pull can be older than deletions that this replica has received meanwhile. */
    private boolean isNeedlessFullCopy(Page page) {
        return page.isFull()
                && page.number() == 0
                && replica.isBootstrapped()
                && !page.purgeHorizon().isEmpty()
                && store.context().covers(page.purgeHorizon());
    }

    private void mergePage(PendingPull current, Page page) {
        if (page.isFull() && page.number() == 0) {
            if (replica.isBootstrapped()) {
                counters.increment(ReplicationAnomaly.STALE);
            }
            current.unconfirmed().addAll(store.allKeys());
            copiedRecords = 0;
        }
        if (!replica.isBootstrapped() || !hasSyncedWith(current.node())) {
            copiedRecords += page.items().size();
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
    }

    /**
     * Completes a pull. After a full resync, local versions that the peer has seen but no longer
     * holds were deleted, and are removed.
     */
    private void completePull(PendingPull current, Page lastPage) {
        CausalContext coveredContext = lastPage.coveredContext();
        for (RecordKey recordKey : current.unconfirmed()) {
            var absent = new RecordTransfer(recordKey, RecordVersions.EMPTY);
            if (store.merge(absent, coveredContext)) {
                counters.repaired.increment();
            }
        }
        store.mergeContext(coveredContext);
        store.extendPurgeHorizon(lastPage.purgeHorizon().intersect(coveredContext));
        store.assumeContext(CausalContext.EMPTY);
        if (!replica.isBootstrapped()) {
            replica.onInitialCopyComplete();
            pollAllPeers();
        }
        PeerState peer = peers.get(current.node());
        if (peer != null) {
            peer.excludeUnavailable(current.targetContext().without(coveredContext));
            peer.isSynced |= !isAhead(peer);
        }
    }

    private boolean hasChanges(PeerState peer) {
        return isAhead(peer) || !store.context().covers(peer.announced);
    }

    /** Pulls from the next peer that has changes, so that a busy one cannot starve the others. */
    private void pullNext(String previousNode) {
        if (replica.isBootstrapped()) {
            peersAfter(previousNode)
                    .filter(peer -> hasChanges(peer.getValue()))
                    .findFirst()
                    .ifPresent(peer -> pull(peer.getKey(), null));
        }
    }

    private void abortPull(String node) {
        counters.pullsAborted.increment();
        store.materializeAssumedContext();
        pendingPull = null;
        pullNext(node);
    }

    private boolean isTimedOut(PendingPull current, long now) {
        long waited = Math.abs(now - current.lastProgressMillis());
        if (waited > PULL_FAILOVER_MS && current.page() == 0 && replica.isBootstrapped()) {
            PeerState source = peers.get(current.node());
            if (peers.values().stream().anyMatch(peer -> peer != source && hasChanges(peer))) {
                return true;
            }
        }
        return waited > PULL_TIMEOUT_MS;
    }

    void tick() {
        long now = context.millis().getAsLong();
        if (pendingPull != null && isTimedOut(pendingPull, now)) {
            abortPull(pendingPull.node());
        }
        tryBootstrap();
        findAnnouncedChanges();
        if (nodeToConfirm != null) {
            poll(nodeToConfirm);
            nodeToConfirm = null;
        }
        if (Math.abs(nextRoundMillis - now) > INTERVAL_MS + JITTER_MS || now >= nextRoundMillis) {
            nextRoundMillis = now + INTERVAL_MS - context.random().nextLong(JITTER_MS);
            runRound();
        }
    }

    /** Asks other peers for announced changes that their writer has not delivered. */
    private void findAnnouncedChanges() {
        announcedChanges =
                fallbackPolls > 0 ? announcedChanges.without(store.context()) : CausalContext.EMPTY;
        if (!announcedChanges.isEmpty()) {
            fallbackPolls--;
            pollNextPeer();
        }
    }

    private void runRound() {
        if (context.dissemination().isPeriodic()) {
            pollPeers();
        }
        if (!replica.isBootstrapped() || replica.hasResigned()) {
            return; // purging is unsafe without the full member list
        }
        replica.write(members.joinChanges(replica.actor()));
        compactRanges();
        if (store.tombstoneCount() > 0) {
            purgeTombstones();
        }
    }

    /** Requests the status of all peers that have not sent one, and of others round-robin. */
    private void pollPeers() {
        for (Map.Entry<String, PeerState> entry : peers.entrySet()) {
            if (entry.getValue().status == null) {
                poll(entry.getKey());
            }
        }
        int count = store.tombstoneCount() > 0 ? POLLS_WITH_TOMBSTONES : 1;
        for (int i = 0; i < Math.min(count, peers.size()); i++) {
            pollNextPeer();
        }
    }

    private void pollNextPeer() {
        if (!peers.isEmpty()) {
            String next = peers.higherKey(lastPolledNode);
            lastPolledNode = next == null ? peers.firstKey() : next;
            poll(lastPolledNode);
        }
    }

    private void compactRanges() {
        var contexts = new ArrayList<CausalContext>();
        for (ActorId member : members.active()) {
            PeerState peer = connectedPeer(member);
            if (peer != null && peer.isBootstrapped()) {
                contexts.add(peer.context());
            }
        }
        rollbackGuard.compactRanges(contexts, contexts.size() + 1 == members.active().size());
    }

    /** Purges the tombstones that all members have stored. */
    private void purgeTombstones() {
        for (PeerState peer : peers.values()) {
            Status status = peer.status;
            if (status != null && status.isBootstrapped() && !members.isKnown(status.actor())) {
                return; // the peer's membership record has not arrived yet
            }
        }
        CausalContext seenByAll = seenByAllMembers();
        for (RecordKey expulsion : members.expulsionKeys()) {
            if (!seenByAll.covers(store.dots(expulsion))) {
                // a member unaware of the expulsion may still accept the expelled node's changes
                return;
            }
        }
        // A sole member has no peer to confirm its changes, and a later one copies its horizon.
        replica.allocator.confirm(seenByAll.of(replica.actor()));
        store.purgeTombstones(seenByAll);
    }

    /** Omits unconfirmed changes, whose purge would tell their writer that it was rolled back. */
    private CausalContext seenByAllMembers() {
        CausalContext seen = store.context();
        for (ActorId member : members.active()) {
            if (!member.equals(replica.actor())) {
                PeerState peer = connectedPeer(member);
                if (peer == null || !peer.hasStoredContext()) {
                    return CausalContext.EMPTY;
                }
                seen = seen.intersect(syncedContext(peer)).without(peer.unconfirmed());
            }
        }
        return seen;
    }

    private @Nullable PeerState connectedPeer(ActorId member) {
        PeerState peer = peers.get(member.node());
        return peer != null && peer.status != null && peer.status.actor().equals(member)
                ? peer
                : null;
    }

    /**
     * Returns the messages to send in place of those of a step whose state is only in memory,
     * because the disk cannot be written. Replication continues, but the messages confirm nothing
     * on which a peer could give up its own copy.
     */
    public List<OutboundMessage> withoutConfirmations(List<OutboundMessage> messages) {
        var result = new ArrayList<OutboundMessage>();
        for (OutboundMessage original : messages) {
            String node = original.node();
            switch (original.message()) {
                case Status status -> result.add(new OutboundMessage(node, status.unstored()));
                case Probe probe ->
                        result.add(
                                new OutboundMessage(
                                        node,
                                        localStatus(node, probe.replyRequested()).unstored()));
                // It would confirm a resignation. The peer repeats its question.
                case Expelled expelled -> {}
                default -> result.add(original);
            }
        }
        return result;
    }

    List<OutboundMessage> drainOutbound() {
        List<OutboundMessage> drained = outbound;
        outbound = new ArrayList<>();
        return drained;
    }
}
