package io.patchbay.store.replication.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.cluster.ClusterIdentity.Members;
import io.patchbay.spi.cluster.ClusterIdentity.Resignation;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.concurrent.HybridLogicalClock;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The deterministic state machine of one replica. The caller applies events sequentially and then
 * calls {@link #drainEffects}; the returned changes must be durable before the next event. Not
 * thread-safe.
 */
public final class Replica {
    private static final int IMPORT_BATCH_SIZE = 1000;

    /** Holds the actor that has resigned. In the member list, a concurrent expulsion may win. */
    private static final RecordKey RESIGNED =
            new RecordKey("local.replication.cluster", "resigned");

    /** Holds the actor that has learned of its expulsion, which a restart must not undo. */
    private static final RecordKey EXPELLED =
            new RecordKey("local.replication.cluster", "expelled");

    final Context context;
    private final WriteBatch batch;
    final VersionedRecordStore store;
    final DotAllocator allocator;
    final ReplicaMembership members;
    final BootstrapSources bootstrapSources;
    private final AntiEntropyProtocol protocol;
    private Iterator<RecordKey> unversionedKeys = Collections.emptyIterator();
    private ReplicaIdentity identity;
    private boolean isExpelled;

    /**
     * The dependencies and settings of a replica.
     *
     * @param node the local node name
     * @param incarnation the incarnation of the local store
     * @param millis the wall clock, in epoch milliseconds
     * @param pageBytes the approximate size of a page or push
     */
    public record Context(
            String node,
            String incarnation,
            ReplicaStorage storage,
            LongSupplier millis,
            RandomGenerator random,
            ConflictPriority priority,
            int pageBytes,
            ReplicaCounters counters,
            DisseminationSettings dissemination) {

        private ConflictPriority ruleOf(String map) {
            return map.equals(ReplicaMembership.MAP)
                    ? (membersMap, key, value) -> ReplicaMembership.priority(value)
                    : priority;
        }
    }

    /**
     * Loads the replica from storage.
     *
     * @param isInUse whether the local records are already in use, in which case the replica
     *     bootstraps from them
     */
    public Replica(Context context, boolean isInUse) {
        this.context = context;
        ReplicaStorage storage = context.storage();
        this.batch = new WriteBatch(storage);
        var clock = HybridLogicalClock.ofMillis(context.millis());
        this.allocator = new DotAllocator(context.millis(), context.random());
        this.store =
                new VersionedRecordStore(
                        batch, clock, allocator, context::ruleOf, context.counters());
        this.members = new ReplicaMembership(storage, batch);
        this.bootstrapSources = new BootstrapSources(batch);
        this.protocol = new AntiEntropyProtocol(this);
        boolean isIntact = store.load(storage);
        protocol.announcer.skipPending();
        ReplicaIdentity previous = ReplicaIdentity.read(storage);
        if (previous == null) {
            this.identity = new ReplicaIdentity(newActor(), context.incarnation(), false, false);
        } else if (isIntact && previous.incarnation().equals(context.incarnation())) {
            boolean isRenamed = !previous.actor().node().equals(context.node());
            this.identity =
                    store.hasLostValues() || isRenamed ? previous.withActor(newActor()) : previous;
        } else {
            this.identity = new ReplicaIdentity(newActor(), context.incarnation(), false, false);
            write(List.of(identity.toChange())); // peers may already know this member
        }
        isExpelled = holdsActor(EXPELLED);
        if (identity.isBootstrapped() || isInUse) {
            bootstrap();
        }
    }

    /** Returns whether a map is reserved for replication metadata. */
    public static boolean isInternalMap(String map) {
        return map.startsWith(WriteBatch.VERSIONS_PREFIX)
                || map.startsWith("replication.")
                || map.startsWith(VersionedRecordStore.LOCAL_PREFIX + "replication.");
    }

    /** Returns the map that holds the causal metadata and tombstones of a map. */
    public static String metadataMap(String map) {
        return WriteBatch.VERSIONS_PREFIX + map;
    }

    /** Reverses {@link #metadataMap}, and returns any other name unchanged. */
    public static String dataMap(String map) {
        return WriteBatch.dataKey(new RecordKey(map, "")).map();
    }

    /** Returns whether the records of a map are replicated. */
    public static boolean isReplicated(String map) {
        return VersionedRecordStore.isReplicated(map);
    }

    /**
     * Returns a removal of the change's metadata key, for validating that key against the store's
     * limits.
     */
    public static Change metadataChange(Change change) {
        return WriteBatch.metadataKey(RecordKey.of(change)).toChange(null);
    }

    /** Returns a removal for each record in a message, for validating the keys. */
    public static List<Change> keysAsRemovals(ReplicationMessage message) {
        List<RecordTransfer> items =
                switch (message) {
                    case ReplicationMessage.Push push -> push.items();
                    case ReplicationMessage.Page page -> page.items();
                    case ReplicationMessage.Announcement announcement ->
                            Objects.requireNonNullElse(announcement.items(), List.of());
                    default -> List.of();
                };
        return items.stream().map(item -> item.recordKey().toChange(null)).toList();
    }

    /** Whether the records on disk were ever replicated, or are an incomplete copy. */
    public static boolean wasReplicated(ReplicaStorage storage) {
        return ReplicaIdentity.read(storage) != null
                || !new BootstrapSources(new WriteBatch(storage)).isEmpty();
    }

    /** Returns the node name under which the records were last replicated, or an empty string. */
    public static String storedNodeName(ReplicaStorage storage) {
        ReplicaIdentity identity = ReplicaIdentity.read(storage);
        return identity == null ? "" : identity.actor().node();
    }

    /** Reads the member list. May be called from any thread. */
    public static Members members(ReplicaStorage storage) {
        return ReplicaMembership.read(storage);
    }

    /** Returns whether the storage contains any records that would be replicated. */
    public static boolean hasRecords(ReplicaStorage storage) {
        return storage.maps().stream()
                .filter(VersionedRecordStore::isReplicated)
                .anyMatch(map -> !storage.isEmpty(map));
    }

    private ActorId newActor() {
        return new ActorId(context.node(), context.random().nextLong() >>> 16);
    }

    /** Returns the part of this state machine that handles the events of channels and peers. */
    public AntiEntropyProtocol protocol() {
        return protocol;
    }

    ActorId actor() {
        return identity.actor();
    }

    /** Joins the replica set with the local records. */
    void bootstrap() {
        setIdentity(identity.isBootstrapped() ? identity : identity.bootstrapped());
        if (!identity.isImported()) {
            unversionedKeys = store.unversionedKeys(context.storage()).iterator();
        }
        write(members.joinChanges(identity.actor()));
    }

    /**
     * Joins the replica set after a full copy from a peer, discarding unversioned local records.
     */
    void onInitialCopyComplete() {
        for (RecordKey recordKey : store.unversionedKeys(context.storage())) {
            batch.put(recordKey, (byte[]) null);
        }
        setIdentity(identity.bootstrapped().imported());
        write(members.joinChanges(identity.actor()));
    }

    private void setIdentity(ReplicaIdentity newIdentity) {
        identity = newIdentity;
        if (identity.isBootstrapped()) {
            bootstrapSources.clear();
        }
        write(List.of(identity.toChange()));
    }

    /** Returns whether records that predate replication remain to be imported. */
    public boolean isImporting() {
        return unversionedKeys.hasNext();
    }

    /**
     * Imports the next batch of such records. No channel may be opened until the import is
     * complete.
     */
    public void importBatch() {
        var recordKeys = new ArrayList<RecordKey>();
        while (unversionedKeys.hasNext() && recordKeys.size() < IMPORT_BATCH_SIZE) {
            recordKeys.add(unversionedKeys.next());
        }
        store.importRecords(identity.actor(), recordKeys);
        if (!unversionedKeys.hasNext()) {
            setIdentity(identity.imported());
        }
    }

    /** Returns whether this node has copied the replicated records or started as the first node. */
    public boolean isBootstrapped() {
        return identity.isBootstrapped();
    }

    /** Applies local changes. */
    public void write(List<Change> changes) {
        write(changes, WriteOrigin.USER);
    }

    /** Applies local changes with an explicit origin. */
    public void write(List<Change> changes, WriteOrigin origin) {
        store.write(identity.actor(), changes, origin);
    }

    /** Returns whether the records, including uncommitted changes, have the given values. */
    public boolean hasValues(List<Change> expected) {
        return expected.stream()
                .allMatch(
                        record -> Arrays.equals(batch.value(RecordKey.of(record)), record.value()));
    }

    /** Returns whether this replica initialized the cluster and is its only writer so far. */
    public boolean isSoleWriter() {
        return isBootstrapped() && store.context().actors().equals(List.of(identity.actor()));
    }

    /**
     * Removes a node permanently. Tombstones are purged without its acknowledgement, and it cannot
     * rejoin with its data.
     */
    public void expel(String node) {
        List<Change> changes = members.expulsionChanges(node);
        boolean isUnregistered = changes.isEmpty() && isBootstrapped();
        write(isUnregistered ? ReplicaMembership.placeholderExpulsion(node) : changes);
    }

    /** Expels this node if the given nodes have all its changes. */
    public void resign(Set<String> remaining) {
        if (!hasResigned() && protocol.handOver(remaining)) {
            expel(context.node());
            write(List.of(ReplicaMembership.resignation(actor())));
            writeActor(RESIGNED);
        }
    }

    public boolean hasResigned() {
        return holdsActor(RESIGNED);
    }

    boolean isExpelled() {
        return isExpelled;
    }

    void onExpelled(ActorId expelled) {
        if (expelled.equals(actor())) {
            isExpelled = true;
            writeActor(EXPELLED);
        }
    }

    private void writeActor(RecordKey key) {
        write(List.of(key.toChange(actor().toString().getBytes(UTF_8))));
    }

    private boolean holdsActor(RecordKey key) {
        return Arrays.equals(batch.value(key), actor().toString().getBytes(UTF_8));
    }

    /** Returns the state of the resignation, and asks the peers to confirm a pending one. */
    public Resignation pollResignation() {
        if (!hasResigned()) {
            return isExpelled ? Resignation.EXPELLED : Resignation.NONE;
        }
        protocol.pollAllPeers();
        return isExpelled ? Resignation.CONFIRMED : Resignation.PENDING;
    }

    /** The replica state that must be carried across a restore. */
    public record Snapshot(
            CausalContext context, CausalContext purgeHorizon, List<Change> members) {}

    public Snapshot snapshot() {
        return new Snapshot(store.context(), store.purgeHorizon(), members.snapshot());
    }

    /**
     * Turns the differences caused by a restore into new local changes, which replicate to all
     * nodes. Called on a replica created after the restore.
     *
     * @param previous the snapshot of the previous replica
     * @param changes the changes that the restore made to the storage
     */
    public void onRestored(Snapshot previous, List<Change> changes) {
        store.mergeContext(previous.context());
        store.extendPurgeHorizon(previous.purgeHorizon());
        var recordKeys = new LinkedHashSet<RecordKey>();
        for (Change change : changes) {
            RecordKey recordKey = WriteBatch.dataKey(RecordKey.of(change));
            if (VersionedRecordStore.isReplicated(recordKey.map())
                    && !recordKey.map().equals(ReplicaMembership.MAP)) {
                recordKeys.add(recordKey);
            }
        }
        store.assignNewVersions(identity.actor(), recordKeys);
        write(List.of(RecordReceipts.restoreMarker(context.incarnation())));
        write(members.changesToRestore(previous.members())); // a backup brings no members
        write(members.joinChanges(identity.actor()));
    }

    /** Takes over the reachable nodes and the bootstrap condition of the replica it replaces. */
    public void inheritMembership(Replica previous) {
        protocol.inheritMembership(previous.protocol);
    }

    /** Includes the changes of an announcement that gossip has rejected in the next one. */
    public void retryAnnouncement(ReplicationMessage.Announcement rejected) {
        protocol.announcer.retry(rejected);
    }

    /**
     * Returns the delay after which {@link #drainEffects} must be called for a coalesced
     * announcement, or {@link Long#MAX_VALUE} if none is pending.
     */
    public long millisUntilAnnouncement() {
        return protocol.announcer.millisUntilDue();
    }

    /** Returns up to {@code limit} records whose concurrent versions differ, oldest first. */
    public List<RecordConflict> conflicts(int limit) {
        return store.conflicts(limit);
    }

    /** Returns the first few conflicts that have arisen since the previous call. */
    public List<RecordConflict> drainNewConflicts() {
        return store.drainNewConflicts();
    }

    /** Runs timeouts and periodic work. Must be called about once a second. */
    public void tick() {
        allocator.checkClock();
        protocol.tick();
    }

    /** Resolves existing conflicts again after the priorities have changed. */
    public void reevaluateConflicts() {
        store.reevaluateConflicts();
    }

    /** Returns and clears the pending writes and outbound messages. */
    public ReplicaEffects drainEffects() {
        if (!store.changedKeys().isEmpty()) {
            protocol.pushChanges(this::recordsToPush);
        }
        Optional<ReplicationMessage.Announcement> announcement = protocol.pollAnnouncement();
        bootstrapSources.flush();
        List<Change> changes = store.drainChanges();
        members.invalidateIfChanged(changes);
        return new ReplicaEffects(changes, protocol.drainOutbound(), announcement);
    }

    /**
     * Returns the locally changed records, or empty if they exceed a page and peers should pull
     * them instead.
     */
    private Optional<List<RecordTransfer>> recordsToPush() {
        var items = new ArrayList<RecordTransfer>();
        int bytes = 0;
        for (RecordKey recordKey : store.changedKeys()) {
            RecordTransfer item = store.exportRecord(recordKey);
            if (item != null) {
                items.add(item);
                bytes += PullCursor.estimateBytes(item);
            }
            if (bytes > context.pageBytes()) {
                return Optional.empty();
            }
        }
        return Optional.of(items);
    }

    /** Returns a snapshot of the replica's state and statistics. */
    public ReplicaState state() {
        return new ReplicaState(
                isBootstrapped(),
                isExpelled,
                store.size(),
                store.tombstoneCount(),
                store.conflictCount(),
                protocol.peersAhead());
    }
}
