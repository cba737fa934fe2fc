package io.patchbay.store.replication.replica;

import io.patchbay.spi.store.Change;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** An in-memory replica storage that can be copied. */
final class SimulatedStorage implements ReplicaStorage {
    private final Map<String, TreeMap<String, byte[]>> maps = new TreeMap<>();
    private final Set<RecordKey> corruptKeys = new HashSet<>();
    String incarnation = "first";
    private boolean hidesMembers;

    SimulatedStorage copy() {
        var copy = new SimulatedStorage();
        copy.incarnation = incarnation;
        maps.forEach((name, map) -> copy.maps.put(name, new TreeMap<>(map)));
        return copy;
    }

    void commit(List<Change> changes) {
        for (Change change : changes) {
            var map = maps.computeIfAbsent(change.map(), name -> new TreeMap<>());
            corruptKeys.remove(RecordKey.of(change));
            if (change.value() == null) {
                map.remove(change.key());
            } else {
                map.put(change.key(), change.value());
            }
        }
    }

    /** Makes a value unreadable. */
    void corrupt(String map, String key) {
        if (maps.getOrDefault(map, new TreeMap<>()).remove(key) != null) {
            corruptKeys.add(new RecordKey(map, key));
        }
    }

    @Override
    public byte @Nullable [] read(String map, String key) {
        var records = maps.get(map);
        return records == null ? null : records.get(key);
    }

    /** Makes all members appear expelled, so that tombstones are purged too early. */
    void hideMembers() {
        hidesMembers = true;
    }

    @Override
    public void forEach(String map, BiConsumer<String, byte[]> visitor) {
        boolean isHidden = hidesMembers && map.equals(ReplicaMembership.MAP);
        maps.getOrDefault(map, new TreeMap<>())
                .forEach((key, value) -> visitor.accept(key, isHidden ? new byte[1] : value));
    }

    @Override
    public boolean isEmpty(String map) {
        return maps.getOrDefault(map, new TreeMap<>()).isEmpty();
    }

    @Override
    public Collection<String> maps() {
        return maps.keySet();
    }

    @Override
    public Collection<String> corruptKeys(String map) {
        return corruptKeys.stream()
                .filter(recordKey -> recordKey.map().equals(map))
                .map(RecordKey::key)
                .toList();
    }

    /** Returns the persisted causal context. */
    CausalContext context() {
        var rangesByActor = new TreeMap<ActorId, LongRangeSet>();
        forEach(
                "local.replication.clock",
                (actor, ranges) ->
                        rangesByActor.put(
                                VersionedRecordStore.parseActor(actor),
                                new ReplicaDataDecoder(ranges, 0, ranges.length).readRanges()));
        return CausalContext.of(rangesByActor);
    }

    RecordVersions entry(RecordKey recordKey) {
        byte[] packed = read(WriteBatch.VERSIONS_PREFIX + recordKey.map(), recordKey.key());
        return packed == null ? RecordVersions.EMPTY : WriteBatch.unpack(packed);
    }
}
