package io.patchbay.store.replication.replica;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.concurrent.HybridLogicalClock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * The replicated records with their causal metadata, and the logic that merges remote versions.
 *
 * <p>Invariant: every change of a record that is covered by the replica's context or the record's
 * extra context is either a current version or was superseded by one. A covered change that is
 * absent is therefore obsolete.
 */
final class VersionedRecordStore {
    /** Prefix of maps that are not replicated. */
    static final String LOCAL_PREFIX = "local.";

    private static final String CONTEXT_MAP = LOCAL_PREFIX + "replication.clock";
    private static final RecordKey ASSUMED_CONTEXT_KEY =
            new RecordKey(LOCAL_PREFIX + "replication.node", "assumed");

    private static final RecordKey PURGE_HORIZON_KEY =
            new RecordKey(LOCAL_PREFIX + "replication.node", "purged");

    /** Limits the conflicts that wait to be logged. All of them are counted and can be listed. */
    private static final int MAX_UNREPORTED_CONFLICTS = 20;

    private final WriteBatch batch;
    private final DotAllocator allocator;
    private final HybridLogicalClock hybridClock;
    private final Function<String, ConflictPriority> rules;
    private final ReplicaCounters counters;
    private final DotIndex index = new DotIndex();
    private final ReplicaDigest digest = new ReplicaDigest();
    private final Set<RecordKey> tombstones = new LinkedHashSet<>();
    private final Set<RecordKey> conflicted = new LinkedHashSet<>();
    private final Set<RecordKey> changedKeys = new LinkedHashSet<>();
    private final List<RecordConflict> unreportedConflicts = new ArrayList<>();
    private long size;
    private CausalContext context = CausalContext.EMPTY;
    private CausalContext persistedContext = CausalContext.EMPTY;
    private CausalContext assumedContext = CausalContext.EMPTY;
    private CausalContext purgeHorizon = CausalContext.EMPTY;
    private boolean hasLostValues;

    VersionedRecordStore(
            WriteBatch batch,
            HybridLogicalClock hybridClock,
            DotAllocator allocator,
            Function<String, ConflictPriority> rules,
            ReplicaCounters counters) {
        this.batch = batch;
        this.allocator = allocator;
        this.hybridClock = hybridClock;
        this.rules = rules;
        this.counters = counters;
    }

    static boolean isReplicated(String map) {
        return !map.startsWith(LOCAL_PREFIX) && !map.startsWith(WriteBatch.VERSIONS_PREFIX);
    }

    /**
     * Loads the metadata and builds the indexes. Corrupt values are treated as not yet received.
     *
     * @return whether all causal metadata is intact
     */
    boolean load(ReplicaStorage storage) {
        context = readContext(storage);
        persistedContext = context;
        boolean isIntact = storage.corruptKeys(CONTEXT_MAP).isEmpty();
        for (String map : storage.maps()) {
            if (map.startsWith(WriteBatch.VERSIONS_PREFIX)) {
                String dataMap = map.substring(WriteBatch.VERSIONS_PREFIX.length());
                isIntact &= storage.corruptKeys(map).isEmpty();
                storage.forEach(map, (key, packed) -> load(new RecordKey(dataMap, key), packed));
                storage.corruptKeys(dataMap).forEach(key -> markLost(new RecordKey(dataMap, key)));
            }
        }
        if (!isIntact) {
            context = CausalContext.EMPTY;
        }
        byte[] packedContext = batch.value(ASSUMED_CONTEXT_KEY);
        if (packedContext != null) {
            assumedContext = new ReplicaDataDecoder(packedContext).readContext();
            materializeAssumedContext();
        }
        byte[] packedHorizon = batch.value(PURGE_HORIZON_KEY);
        // If the horizon was lost, anything that this replica has seen may have been purged.
        if (packedHorizon == null) {
            setPurgeHorizon(context);
        } else {
            purgeHorizon = new ReplicaDataDecoder(packedHorizon).readContext();
        }
        return isIntact;
    }

    /**
     * Returns the changes whose tombstones this replica, or one it copied from, may have purged.
     */
    CausalContext purgeHorizon() {
        return purgeHorizon.intersect(context);
    }

    void extendPurgeHorizon(CausalContext purged) {
        if (!purgeHorizon.covers(purged)) {
            setPurgeHorizon(purgeHorizon.with(purged));
        }
    }

    private void setPurgeHorizon(CausalContext horizon) {
        purgeHorizon = horizon;
        batch.put(PURGE_HORIZON_KEY, new ReplicaDataEncoder().writeContext(horizon).toByteArray());
    }

    /**
     * Returns whether a replica with the given context may have missed a purged tombstone. Only
     * then may it conclude from the absence of a record that the record was deleted.
     */
    boolean isStale(CausalContext remote) {
        return !remote.covers(purgeHorizon());
    }

    private void load(RecordKey recordKey, byte[] packed) {
        RecordVersions entry = WriteBatch.unpack(packed);
        entry.versions().forEach(version -> hybridClock.observe(version.timestamp()));
        updateIndexes(recordKey, RecordVersions.EMPTY, entry);
    }

    static ActorId parseActor(String key) {
        int end = key.lastIndexOf('#');
        return new ActorId(key.substring(0, end), Long.parseLong(key.substring(end + 1), 16));
    }

    /** Returns the context that was last committed. */
    static CausalContext readContext(ReplicaStorage storage) {
        var ranges = new TreeMap<ActorId, LongRangeSet>();
        storage.forEach(
                CONTEXT_MAP,
                (actor, packed) ->
                        ranges.put(parseActor(actor), new ReplicaDataDecoder(packed).readRanges()));
        return CausalContext.of(ranges);
    }

    /** Removes the dots of a corrupt value from the context, so that peers send it again. */
    private void markLost(RecordKey recordKey) {
        context = context.without(dots(recordKey));
        hasLostValues = true;
    }

    /**
     * Returns whether dots were dropped while loading, so that continuing the actor's sequence
     * could reuse them.
     */
    boolean hasLostValues() {
        return hasLostValues;
    }

    CausalContext context() {
        return context;
    }

    long size() {
        return size;
    }

    int tombstoneCount() {
        return tombstones.size();
    }

    ReplicaDigest digest() {
        return digest;
    }

    /** Returns the keys that were changed locally since the last {@link #drainChanges}. */
    Set<RecordKey> changedKeys() {
        return changedKeys;
    }

    /** Applies local changes and assigns versions to the replicated ones. */
    void write(ActorId self, List<Change> changes, WriteOrigin origin) {
        for (Change change : changes) {
            RecordKey recordKey = RecordKey.of(change);
            if (origin == WriteOrigin.CLEANUP
                    && !context.covers(batch.entry(recordKey).extraContext())) {
                continue; // changes that preceded this value are still in transit
            }
            batch.put(recordKey, change.value());
            if (isReplicated(recordKey.map())) {
                RecordVersions before = batch.entry(recordKey);
                if (change.value() != null || !before.isDeleted() || origin == WriteOrigin.USER) {
                    writeVersion(self, recordKey, before, timestamp(origin, before));
                    changedKeys.add(recordKey);
                }
            }
        }
    }

    /** A generated value is no newer than the value it replaces, so concurrent edits win. */
    private long timestamp(WriteOrigin origin, RecordVersions replaced) {
        if (origin == WriteOrigin.CLEANUP) {
            return RecordVersion.CLEANUP_TIMESTAMP;
        }
        if (origin != WriteOrigin.GENERATED) {
            return hybridClock.next();
        }
        LongStream timestamps = replaced.versions().stream().mapToLong(RecordVersion::timestamp);
        return timestamps
                .filter(time -> time != RecordVersion.CLEANUP_TIMESTAMP)
                .max()
                .orElseGet(hybridClock::importTimestamp);
    }

    private void writeVersion(
            ActorId self, RecordKey recordKey, RecordVersions before, long timestamp) {
        var version =
                new RecordVersion(
                        nextDot(self, timestamp), timestamp, batch.value(recordKey) == null, null);
        put(recordKey, before, new RecordVersions(List.of(version), before.extraContext()));
        counters.written.increment();
    }

    private VersionDot nextDot(ActorId self, long timestamp) {
        var dot = new VersionDot(self, allocator.next(context.of(self), timestamp));
        context = context.with(dot);
        return dot;
    }

    /**
     * Moves the local versions with the given numbers to new ones, and removes the numbers from the
     * context, so that the changes that peers know under them are pulled.
     */
    void renumber(ActorId self, LongRangeSet numbers) {
        CausalContext dots = CausalContext.EMPTY.with(self, numbers);
        for (RecordKey recordKey : keysMissingFrom(context.without(dots))) {
            RecordVersions before = batch.entry(recordKey);
            var versions = new ArrayList<>(before.versions());
            versions.replaceAll(
                    v -> dots.covers(v.dot()) ? v.withDot(nextDot(self, v.timestamp())) : v);
            put(recordKey, before, new RecordVersions(versions, before.extraContext()));
            changedKeys.add(recordKey);
            counters.repaired.increment();
        }
        context = context.without(dots);
    }

    /**
     * Repairs a record for which the sender holds a version that this replica has supposedly seen,
     * although no known change supersedes it. The versions of both sides are treated as concurrent,
     * and the result is written as a local change.
     */
    void repair(ActorId self, RecordTransfer item, CausalContext senderContext) {
        RecordKey recordKey = item.recordKey();
        RecordVersions local = batch.entry(recordKey);
        RecordVersions remote = item.entry();
        RecordTransfer own = exportRecord(recordKey);
        if (own == null
                || (local.isDeleted() && remote.isDeleted())
                || !senderContext.covers(dots(recordKey))
                || !remote.versions().stream().allMatch(v -> context.covers(v.dot()))
                || remote.versions().stream().allMatch(local::contains)) {
            return; // consistent, or a regular merge on one of the two nodes is still pending
        }
        var candidates = new ArrayList<>(own.entry().versions());
        candidates.addAll(remote.versions());
        byte[] value = mergeValues(recordKey, candidates);
        if (!Arrays.equals(batch.value(recordKey), value)) {
            batch.put(recordKey, value);
        }
        long timestamp = Collections.max(candidates, RecordVersion.BY_TIMESTAMP).timestamp();
        writeVersion(self, recordKey, local, timestamp);
        changedKeys.add(recordKey);
        counters.repaired.increment();
    }

    /** Gives the current values of the records new versions that supersede all known ones. */
    void assignNewVersions(ActorId self, Set<RecordKey> recordKeys) {
        for (RecordKey recordKey : recordKeys) {
            writeVersion(self, recordKey, batch.entry(recordKey), hybridClock.next());
            changedKeys.add(recordKey);
        }
    }

    /** Returns the keys of replicated records that have no causal metadata. */
    List<RecordKey> unversionedKeys(ReplicaStorage storage) {
        var unversioned = new ArrayList<RecordKey>();
        for (String map : storage.maps()) {
            if (isReplicated(map)) {
                storage.forEach(map, (key, value) -> unversioned.add(new RecordKey(map, key)));
            }
        }
        unversioned.removeIf(recordKey -> !batch.entry(recordKey).versions().isEmpty());
        return unversioned;
    }

    /** Versions records that predate replication, with a timestamp older than any regular write. */
    void importRecords(ActorId self, List<RecordKey> recordKeys) {
        long timestamp = hybridClock.importTimestamp();
        for (RecordKey recordKey : recordKeys) {
            RecordVersions before = batch.entry(recordKey);
            if (before.versions().isEmpty() && batch.value(recordKey) != null) {
                writeVersion(self, recordKey, before, timestamp);
            }
        }
    }

    /** Returns whether this replica has no records, tombstones or context. */
    boolean isEmpty() {
        return context.isEmpty() && size == 0 && tombstones.isEmpty();
    }

    /**
     * Sets the context of the peer from which all records are being copied. It is stored once
     * instead of with each record, because the local context covers it when the copy completes.
     */
    void assumeContext(CausalContext remoteContext) {
        if (!remoteContext.equals(assumedContext)) {
            assumedContext = remoteContext;
            byte[] packed = new ReplicaDataEncoder().writeContext(remoteContext).toByteArray();
            batch.put(ASSUMED_CONTEXT_KEY, remoteContext.isEmpty() ? null : packed);
        }
    }

    /** Stores the assumed context with each record after an interrupted copy. */
    void materializeAssumedContext() {
        if (!assumedContext.isEmpty()) {
            Set<RecordKey> recordKeys = allKeys();
            recordKeys.addAll(tombstones);
            for (RecordKey recordKey : recordKeys) {
                RecordVersions entry = batch.entry(recordKey);
                CausalContext extraContext =
                        entry.extraContext().with(assumedContext).without(context);
                put(recordKey, entry, new RecordVersions(entry.versions(), extraContext));
            }
            assumeContext(CausalContext.EMPTY);
        }
    }

    /**
     * Merges a remote record, given the sender's context. Returns whether the local versions
     * changed.
     */
    boolean merge(RecordTransfer item, CausalContext senderContext) {
        RecordKey recordKey = item.recordKey();
        RecordVersions local = batch.entry(recordKey);
        RecordVersions remote = item.entry();
        var merged = new ArrayList<RecordVersion>();
        for (RecordVersion version : local.versions()) {
            VersionDot dot = version.dot();
            RecordVersion remoteVersion = remote.find(dot);
            if (remoteVersion != null) {
                merged.add(context.covers(dot) ? version : remoteVersion);
            } else if (!senderContext.covers(dot) && !remote.extraContext().covers(dot)) {
                merged.add(version);
            }
        }
        boolean changed = !merged.equals(local.versions());
        for (RecordVersion version : remote.versions()) {
            VersionDot dot = version.dot();
            if (local.find(dot) == null
                    && !context.covers(dot)
                    && !local.extraContext().covers(dot)) {
                merged.add(version);
                changed = true;
                observe(version);
            }
        }
        for (RecordVersion version : remote.versions()) {
            context = context.with(version.dot());
        }
        if (changed) {
            CausalContext seen =
                    local.extraContext().with(remote.extraContext()).with(senderContext);
            resolve(recordKey, local, merged, seen.without(assumedContext).without(context));
            if (merged.size() > 1) {
                conflictOf(recordKey).ifPresent(this::report);
            }
        }
        return changed;
    }

    private void report(RecordConflict conflict) {
        counters.conflicts.increment();
        if (unreportedConflicts.size() < MAX_UNREPORTED_CONFLICTS) {
            unreportedConflicts.add(conflict);
        }
    }

    /** Returns and clears the first conflicts that merges have found since the previous call. */
    List<RecordConflict> drainNewConflicts() {
        List<RecordConflict> drained = List.copyOf(unreportedConflicts);
        unreportedConflicts.clear();
        return drained;
    }

    List<RecordConflict> conflicts(int limit) {
        return conflicted.stream().flatMap(key -> conflictOf(key).stream()).limit(limit).toList();
    }

    /** Describes the concurrent versions of a record, unless they all have the same value. */
    private Optional<RecordConflict> conflictOf(RecordKey recordKey) {
        byte[] visibleValue = batch.value(recordKey);
        List<RecordVersion> versions =
                attachValues(batch.entry(recordKey).versions(), visibleValue).stream()
                        .filter(version -> !version.isCleanup())
                        .toList();
        if (versions.stream().allMatch(v -> Arrays.equals(v.value(), visibleValue))
                || recordKey.map().equals(ReplicaMembership.MAP)) {
            return Optional.empty();
        }
        var described = new ArrayList<RecordConflict.Version>();
        for (RecordVersion version : versions) {
            described.add(
                    new RecordConflict.Version(
                            version.dot().actor().node(),
                            hybridClock.toInstant(version.timestamp()),
                            version.isTombstone(),
                            Arrays.equals(version.value(), visibleValue)));
        }
        return Optional.of(new RecordConflict(recordKey.map(), recordKey.key(), described));
    }

    private void observe(RecordVersion version) {
        counters.merged.increment();
        if (!hybridClock.observe(version.timestamp())) {
            counters.increment(ReplicationAnomaly.CLOCK_SKEW);
        }
    }

    /**
     * Makes the merged value visible to readers. The values of versions that differ from it are
     * stored in the metadata.
     */
    private void resolve(
            RecordKey recordKey,
            RecordVersions before,
            List<RecordVersion> versions,
            CausalContext extraContext) {
        byte[] visibleValue = batch.value(recordKey);
        List<RecordVersion> withValues =
                attachValues(versions, visibleValue).stream().filter(this::checkReadable).toList();
        byte[] value = mergeValues(recordKey, withValues);
        if (!Arrays.equals(visibleValue, value)) {
            batch.put(recordKey, value);
        }
        List<RecordVersion> stored =
                withValues.stream()
                        .map(v -> Arrays.equals(v.value(), value) ? v.withValue(null) : v)
                        .toList();
        put(recordKey, before, new RecordVersions(stored, extraContext));
    }

    private static List<RecordVersion> attachValues(
            List<RecordVersion> versions, byte @Nullable [] visibleValue) {
        return versions.stream().map(v -> v.isComplete() ? v : v.withValue(visibleValue)).toList();
    }

    /**
     * Returns whether a version is readable. If not, removes its dot from the context so that it is
     * fetched again.
     */
    private boolean checkReadable(RecordVersion version) {
        if (!version.isComplete()) {
            counters.increment(ReplicationAnomaly.UNREADABLE);
            context = context.without(CausalContext.EMPTY.with(version.dot()));
        }
        return version.isComplete();
    }

    /** Selects the winners of all conflicts again after the priorities have changed. */
    void reevaluateConflicts() {
        for (RecordKey recordKey : List.copyOf(conflicted)) {
            RecordVersions entry = batch.entry(recordKey);
            resolve(recordKey, entry, entry.versions(), entry.extraContext());
        }
    }

    int conflictCount() {
        return conflicted.size();
    }

    private byte @Nullable [] mergeValues(RecordKey recordKey, List<RecordVersion> versions) {
        List<byte @Nullable []> values = new ArrayList<>();
        versions.stream()
                .filter(version -> !version.isCleanup())
                .sorted(RecordVersion.BY_TIMESTAMP)
                .forEach(version -> values.add(version.value()));
        if (values.size() < 2) {
            return values.isEmpty() ? null : values.getFirst();
        }
        return rules.apply(recordKey.map()).merge(recordKey.map(), recordKey.key(), values);
    }

    private void put(RecordKey recordKey, RecordVersions before, RecordVersions after) {
        updateIndexes(recordKey, before, after);
        batch.put(recordKey, after);
    }

    private void updateIndexes(RecordKey recordKey, RecordVersions before, RecordVersions after) {
        digest.toggle(recordKey, before);
        digest.toggle(recordKey, after);
        before.versions().forEach(version -> index.remove(version.dot()));
        after.versions().forEach(version -> index.put(version.dot(), recordKey));
        size += (after.isDeleted() ? 0 : 1) - (before.isDeleted() ? 0 : 1);
        if (after.isDeleted()) {
            tombstones.add(recordKey);
        } else {
            tombstones.remove(recordKey);
        }
        if (after.versions().size() > 1) {
            conflicted.add(recordKey);
        } else {
            conflicted.remove(recordKey);
        }
    }

    /** Merges a peer's context. All changes that it covers must have been applied. */
    void mergeContext(CausalContext remoteContext) {
        context = context.with(remoteContext);
    }

    /**
     * Returns a record with the values of all its versions, or {@code null} if one is unreadable.
     */
    @Nullable RecordTransfer exportRecord(RecordKey recordKey) {
        RecordVersions entry = batch.entry(recordKey);
        List<RecordVersion> withValues = attachValues(entry.versions(), batch.value(recordKey));
        if (!withValues.stream().allMatch(RecordVersion::isComplete)) {
            counters.increment(ReplicationAnomaly.UNREADABLE);
            return null;
        }
        return new RecordTransfer(
                recordKey, new RecordVersions(withValues, entry.extraContext().without(context)));
    }

    /**
     * Returns a record with all its values, or {@code null} if it is unreadable or exceeds the size
     * limit.
     */
    @Nullable RecordTransfer exportRecord(RecordKey recordKey, int maxBytes) {
        RecordTransfer item = exportRecord(recordKey);
        if (item != null && PullCursor.estimateBytes(item) > maxBytes) {
            counters.increment(ReplicationAnomaly.OVERSIZED);
            return null;
        }
        return item;
    }

    /** Returns the latest current version of each actor of a node, without values. */
    List<RecordVersion> latestVersionsOf(String node) {
        var latest = new ArrayList<RecordVersion>();
        index.forEachLatest(
                node,
                (dot, recordKey) ->
                        Optional.ofNullable(batch.entry(recordKey).find(dot))
                                .ifPresent(version -> latest.add(version.withValue(null))));
        return latest;
    }

    /** Returns the dots of a record's current versions. */
    CausalContext dots(RecordKey recordKey) {
        CausalContext dots = CausalContext.EMPTY;
        for (RecordVersion version : batch.entry(recordKey).versions()) {
            dots = dots.with(version.dot());
        }
        return dots;
    }

    /** Returns the keys of records with a version that the given context does not cover. */
    Set<RecordKey> keysMissingFrom(CausalContext remote) {
        var recordKeys = new LinkedHashSet<RecordKey>();
        index.forEach(context.without(remote), recordKeys::add);
        return recordKeys;
    }

    /** Returns the keys of all records that have a version. */
    Set<RecordKey> allKeys() {
        var recordKeys = new HashSet<RecordKey>();
        index.forEach(recordKeys::add);
        return recordKeys;
    }

    /** Returns the keys of the records in the given digest buckets. */
    Set<RecordKey> keysIn(BitSet buckets) {
        var recordKeys = new HashSet<RecordKey>();
        index.forEach(
                recordKey -> {
                    if (buckets.get(ReplicaDigest.bucket(recordKey))) {
                        recordKeys.add(recordKey);
                    }
                });
        return recordKeys;
    }

    /**
     * Purges the tombstones that all members have seen.
     *
     * @param seenByAll the changes that all members had seen at a time when they had none that this
     *     replica lacks
     */
    void purgeTombstones(CausalContext seenByAll) {
        for (RecordKey recordKey : List.copyOf(tombstones)) {
            RecordVersions entry = batch.entry(recordKey);
            if (seenByAll.covers(dots(recordKey))) {
                extendPurgeHorizon(seenByAll);
                put(recordKey, entry, RecordVersions.EMPTY);
                tombstones.remove(recordKey);
            }
        }
    }

    /** Returns and clears the pending changes, which must be durable before any message is sent. */
    List<Change> drainChanges() {
        context.changedSince(persistedContext).forEach(this::putRanges);
        persistedContext = context;
        changedKeys.clear();
        return batch.drain();
    }

    private void putRanges(ActorId actor, LongRangeSet ranges) {
        byte[] packed = new ReplicaDataEncoder().writeRanges(ranges).toByteArray();
        batch.put(new RecordKey(CONTEXT_MAP, actor.toString()), packed);
    }
}
