package io.patchbay.testsupport;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.WriteOrigin;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A non-persistent store whose commits complete synchronously. */
public final class MemoryStore implements LocalStore {
    private final Map<String, MemoryRecordMap> maps = new ConcurrentHashMap<>();
    private final List<ChangeListener> listeners = new CopyOnWriteArrayList<>();
    private final List<RecordObserver> observers = new CopyOnWriteArrayList<>();
    private final Map<Path, List<Change>> backups = new ConcurrentHashMap<>();
    private final List<Change> racingChanges = new CopyOnWriteArrayList<>();
    private volatile int commits;
    private volatile int restores;
    private volatile Optional<StoreException> failure = Optional.empty();
    private volatile boolean isDiskFull;
    private volatile Optional<String> damage = Optional.empty();
    private volatile Set<String> unreachablePeers = Set.of();

    /**
     * Simulates a change from another node that arrives just before the next conditional commit.
     */
    public void raceWithNextComparison(Change change) {
        racingChanges.add(change);
    }

    @Override
    public CompletionStage<Boolean> compareAndCommit(
            List<Change> expected, List<Change> changes, WriteOrigin origin) {
        if (!racingChanges.isEmpty()) {
            commit(List.of(racingChanges.removeFirst()));
        }
        return LocalStore.super.compareAndCommit(expected, changes, origin);
    }

    @Override
    public RecordMap map(String name) {
        return records(name);
    }

    private MemoryRecordMap records(String name) {
        return maps.computeIfAbsent(
                name,
                key ->
                        new MemoryRecordMap(
                                key, new ConcurrentSkipListMap<>(), ConcurrentHashMap.newKeySet()));
    }

    /** Simulates a checksum mismatch of a record, until it is written again. */
    public synchronized void corrupt(String map, String key) {
        records(map).corruptKeys.add(key);
        records(map).contents.remove(key);
    }

    /** Simulates a start after a loss of commits. */
    public synchronized void markDamaged(String reason) {
        damage = Optional.of(reason);
        restores++;
    }

    @Override
    public Optional<String> damage() {
        return damage;
    }

    @Override
    public CompletionStage<Void> completeRepair() {
        damage = Optional.empty();
        return CompletableFuture.completedStage(null);
    }

    /** Returns the number of commits so far. */
    public int commits() {
        return commits;
    }

    @Override
    public Set<String> maps() {
        return maps.keySet();
    }

    @Override
    public void validate(List<Change> changes) {
        for (Change change : changes) {
            int length = change.key().length();
            if (!change.map().matches("[a-z][a-z0-9._-]{0,63}") || length == 0 || length > 1024) {
                throw new IllegalArgumentException(
                        "invalid map name or key length: map %s, key of %d characters"
                                .formatted(change.map(), length));
            }
        }
    }

    @Override
    public CompletionStage<Void> commitPrevalidated(List<Change> changes) {
        return commit(changes);
    }

    /** Simulates a full disk, which the store notices at the next commit, or its recovery. */
    public synchronized void setDiskFull(boolean full) {
        isDiskFull = full;
        failure = Optional.empty();
    }

    /** Simulates members of a cluster with which this store is not synchronized. */
    public void setUnreachablePeers(Set<String> names) {
        unreachablePeers = names;
    }

    @Override
    public Set<String> peerNames() {
        return unreachablePeers;
    }

    @Override
    public boolean isSyncedWith(String node) {
        return !unreachablePeers.contains(node);
    }

    @Override
    public Optional<StoreException> failure() {
        return failure;
    }

    @Override
    public synchronized CompletionStage<Void> commit(List<Change> changes) {
        validate(changes);
        if (isDiskFull) {
            return CompletableFuture.failedStage(noticeFullDisk());
        }
        return commitOrRetain(changes);
    }

    private StoreException noticeFullDisk() {
        var cause = new StoreException(StoreException.Reason.STOPPED, "the disk is full", null);
        failure = Optional.of(cause);
        return cause;
    }

    @Override
    public synchronized CompletionStage<Void> commitOrRetain(List<Change> changes) {
        validate(changes);
        if (isDiskFull) {
            noticeFullDisk();
        }
        for (Change change : changes) {
            byte[] value = change.value();
            Map<String, byte[]> contents = records(change.map()).contents;
            byte[] previous =
                    value == null
                            ? contents.remove(change.key())
                            : contents.put(change.key(), value);
            records(change.map()).corruptKeys.remove(change.key());
            observers.forEach(observer -> observer.changed(change, previous));
        }
        commits++;
        listeners.forEach(listener -> listener.committed(changes));
        return CompletableFuture.completedStage(null);
    }

    @Override
    public ListenerRegistration listen(ChangeListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public ListenerRegistration observe(RecordObserver observer) {
        observers.add(observer);
        return () -> observers.remove(observer);
    }

    @Override
    public synchronized void whileUnchanged(Runnable action) {
        action.run();
    }

    @Override
    public String incarnation() {
        return "memory" + restores;
    }

    /** Saves a snapshot in memory under the given path. No file is written. */
    @Override
    public synchronized CompletionStage<BackupSummary> backup(Path file) {
        var records = new ArrayList<Change>();
        maps.values()
                .forEach(
                        map ->
                                map.forEach(
                                        "",
                                        (key, value) ->
                                                records.add(Change.put(map.name(), key, value))));
        backups.put(file, records);
        return CompletableFuture.completedStage(summary(file));
    }

    @Override
    public synchronized CompletionStage<BackupSummary> restore(Path file) {
        List<Change> records = backups.get(file);
        if (records == null) {
            return CompletableFuture.failedStage(
                    new StoreException(
                            StoreException.Reason.BACKUP, "no such backup: " + file, null));
        }
        var changes = new ArrayList<Change>();
        maps.values()
                .forEach(
                        map ->
                                map.forEach(
                                        "",
                                        (key, value) ->
                                                changes.add(Change.remove(map.name(), key))));
        changes.addAll(records);
        restores++;
        return commit(changes).thenApply(done -> summary(file));
    }

    private BackupSummary summary(Path file) {
        long records = backups.getOrDefault(file, List.of()).size();
        return new BackupSummary(file, Instant.EPOCH, incarnation(), records, 0);
    }

    private record MemoryRecordMap(
            String name, NavigableMap<String, byte[]> contents, Set<String> corruptKeys)
            implements RecordMap {
        @Override
        public Optional<byte[]> get(String key) {
            if (corruptKeys.contains(key)) {
                throw new CorruptRecordException(name, key);
            }
            return Optional.ofNullable(contents.get(key)).map(byte[]::clone);
        }

        @Override
        public int size() {
            return contents.size();
        }

        @Override
        public void forEach(String prefix, Visitor visitor) {
            for (var entry : contents.tailMap(prefix).entrySet()) {
                if (!entry.getKey().startsWith(prefix)) {
                    return;
                }
                visitor.visit(entry.getKey(), entry.getValue().clone());
            }
        }

        @Override
        public Optional<String> keyAfter(String key) {
            return Optional.ofNullable(contents.higherKey(key));
        }

        @Override
        public Set<String> corruptKeys() {
            return Set.copyOf(corruptKeys);
        }
    }
}
