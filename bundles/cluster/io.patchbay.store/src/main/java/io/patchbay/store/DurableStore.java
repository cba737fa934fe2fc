package io.patchbay.store;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.StoreException;
import io.patchbay.store.backup.BackupFile;
import io.patchbay.store.file.CorruptStoreException;
import io.patchbay.store.file.Database;
import io.patchbay.store.file.StoreDirectory;
import io.patchbay.store.file.StoredRecord;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The local store. Reads are served from memory, and a single writer thread persists changes with
 * group commit. After an I/O failure, commits fail until the database has been opened again and
 * agrees with the records in memory.
 *
 * <p>A store with {@link #damage} leaves its files alone until it is repaired, so that a restart
 * finds the same damage and an operator can still salvage them.
 */
final class DurableStore implements LocalStore, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DurableStore.class);
    private static final String PROBLEM_SUBJECT = "store";
    private static final long IDLE_MILLIS = 1000;
    private static final long MAX_RECOVERY_DELAY_MILLIS = 5_000;

    private final StoreDirectory directory;
    private final ConcurrentHashMap<String, RecordTable> maps = new ConcurrentHashMap<>();
    private final WriteQueue queue;
    private final Disk disk;
    private final List<ChangeListener> listeners = new CopyOnWriteArrayList<>();
    private final List<RecordObserver> observers = new CopyOnWriteArrayList<>();
    private final StoreCounters counters = new StoreCounters();
    private final ProblemReporter problems = new ProblemReporter();
    private final CompletableFuture<Void> repairWarning = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final BackupRunner backups = new BackupRunner(counters);
    private final Thread thread = Threads.create("patchbay-store", this::run);

    /** Absent until damaged files have been replaced. */
    private @Nullable Database database;

    private volatile Optional<String> damage = Optional.empty();
    private volatile StoreSettings settings;
    private volatile String incarnation = Database.newIncarnation();
    private volatile long fileBytes;
    private volatile @Nullable Throwable failure;
    private long recoveryDelayMillis;
    private long nextRecoveryNanos;

    private DurableStore(StoreSettings settings, StoreDirectory directory) {
        this.settings = settings;
        this.directory = directory;
        this.queue = new WriteQueue(settings.writeQueueLimit());
        this.disk = Disk.open(settings.directory());
    }

    /** Opens the store, which may have {@link #damage}, and blocks until all records are loaded. */
    static DurableStore open(StoreSettings settings) throws IOException {
        var store = new DurableStore(settings, StoreDirectory.acquire(settings.directory()));
        try {
            store.loadDatabase();
            store.thread.start();
            return store;
        } catch (IOException | RuntimeException | Error e) {
            store.closeFiles();
            throw e;
        }
    }

    private void loadDatabase() throws IOException {
        boolean isConsistent = false;
        try {
            database = directory.open();
            String stored = database().load(this::load);
            isConsistent = true;
            directory.verifyCommits(database());
            incarnation = stored;
        } catch (CorruptStoreException e) {
            // An earlier state may have changes that no other node has received. A part of one is
            // dropped, because its missing records would look like deletions.
            if (!isConsistent) {
                maps.clear();
            }
            closeDatabase();
            database = null;
            String message = String.valueOf(e.getMessage());
            damage = Optional.of(message);
            DamageReports.report(
                    new DataOwner(DataOwner.Kind.STORE, "", "records"),
                    settings.directory(),
                    0,
                    message);
            return;
        }
        if (database().hasDamagedIndex()) {
            replaceDatabase();
        }
        fileBytes = database().fileBytes();
    }

    @Override
    public Optional<String> damage() {
        return damage;
    }

    @Override
    public CompletionStage<Void> completeRepair() {
        var task = new ExclusiveTask<>(this::replaceDamagedFiles, new CompletableFuture<>());
        if (!queue.offer(task)) {
            task.reject(stoppedException());
        }
        return task.done().thenAccept(wasDamaged -> {});
    }

    private boolean replaceDamagedFiles() {
        if (damage.isEmpty()) {
            return false;
        }
        try {
            replaceDatabase();
        } catch (IOException e) {
            onDiskFailure(e);
        }
        damage = Optional.empty();
        // No node can tell whether the lost commits had been replicated.
        problems.raise(
                ProblemKind.STORE_REPAIRED,
                PROBLEM_SUBJECT,
                "the store in %s was repaired at %s; changes that had reached no other node are lost"
                        .formatted(settings.directory(), Instant.now()));
        repairWarning
                .completeOnTimeout(null, 1, TimeUnit.DAYS)
                .thenRun(() -> problems.clear(ProblemKind.STORE_REPAIRED, PROBLEM_SUBJECT));
        DamageReports.resolve(settings.directory());
        return true;
    }

    /** Loads a record. A corrupt one stays in the database until it is overwritten or removed. */
    private void load(StoredRecord record) {
        if (record.isIntact()) {
            table(record.map()).set(record.key(), record.content());
            return;
        }
        table(record.map()).markCorrupt(record.key());
        LOG.atError()
                .addKeyValue("map", record.map())
                .addKeyValue("key", record.key())
                .log(
                        "A stored value is corrupt and has been quarantined; it cannot"
                                + " be read until it is overwritten");
    }

    private RecordTable table(String map) {
        return maps.computeIfAbsent(map, RecordTable::new);
    }

    /** Applies new limits and the backup key. The directory does not change. */
    void configure(StoreSettings changed) {
        settings = changed;
        queue.setLimit(changed.writeQueueLimit());
    }

    @Override
    public RecordMap map(String name) {
        PendingCommit.checkMapName(name);
        return table(name);
    }

    @Override
    public Set<String> maps() {
        return maps.keySet().stream()
                .filter(PendingCommit::isValidMapName)
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void validate(List<Change> changes) {
        int limit = settings.valueLimit();
        changes.forEach(change -> PendingCommit.check(change, limit));
    }

    @Override
    public CompletionStage<Void> commit(List<Change> changes) {
        return commit(new PendingCommit(changes, settings.valueLimit(), false));
    }

    @Override
    public CompletionStage<Void> commitPrevalidated(List<Change> changes) {
        return commit(new PendingCommit(changes, Integer.MAX_VALUE, false));
    }

    @Override
    public CompletionStage<Void> commitOrRetain(List<Change> changes) {
        return commit(new PendingCommit(changes, Integer.MAX_VALUE, true));
    }

    private CompletionStage<Void> commit(PendingCommit commit) {
        switch (queue.offer(commit)) {
            case ACCEPTED -> {}
            case CLOSED -> commit.reject(stoppedException());
            case FULL -> {
                counters.overloaded.increment();
                commit.reject(overloadedException());
            }
        }
        return commit.done().minimalCompletionStage();
    }

    private StoreException overloadedException() {
        return new StoreException(
                StoreException.Reason.OVERLOADED,
                "the write queue is full with %d bytes; the effective write.queue.limit is %d"
                        .formatted(queue.bytes(), settings.writeQueueLimit()),
                null);
    }

    private StoreException stoppedException() {
        Throwable cause = failure;
        return new StoreException(
                StoreException.Reason.STOPPED,
                cause == null
                        ? "the store is closed"
                        : "the store cannot be written: " + cause.getMessage(),
                cause);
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
        return incarnation;
    }

    private void run() {
        List<StoreTask> tasks = List.of();
        try {
            while (!queue.isTerminated()) {
                tasks = queue.take(IDLE_MILLIS);
                if (failure != null && System.nanoTime() - nextRecoveryNanos >= 0) {
                    tryRecovery();
                }
                process(tasks);
            }
        } catch (Throwable e) {
            // After anything but an I/O error, even the records in memory may be inconsistent.
            fail(e, tasks);
        } finally {
            try {
                closeFiles();
            } finally {
                closed.complete(null);
            }
        }
    }

    private void closeFiles() {
        try (disk;
                directory) {
            closeDatabase();
        } catch (IOException e) {
            LOG.warn("Failed to close the store; its log is applied when it is opened again", e);
        }
    }

    private void closeDatabase() throws IOException {
        if (database != null) {
            database.close();
        }
    }

    private void process(List<StoreTask> tasks) throws Exception {
        var commits = new ArrayList<PendingCommit>(tasks.size());
        for (StoreTask task : tasks) {
            switch (task) {
                case PendingCommit commit -> commits.add(commit);
                case ExclusiveTask<?> exclusiveTask -> run(exclusiveTask);
            }
        }
        if (!commits.isEmpty()) {
            write(commits);
        }
    }

    private void run(ExclusiveTask<?> task) throws Exception {
        try {
            task.run();
        } catch (IOException e) {
            onDiskFailure(e);
            task.reject(stoppedException());
        }
    }

    private void write(List<PendingCommit> commits) {
        if (failure == null && damage.isEmpty()) {
            var changes = new LinkedHashMap<String, byte @Nullable []>();
            commits.forEach(commit -> changes.putAll(commit.contents()));
            try {
                persist(changes, incarnation);
            } catch (IOException e) {
                onDiskFailure(e);
            }
        }
        for (PendingCommit commit : commits) {
            if (failure != null && !commit.isRetainedOnFailure()) {
                commit.reject(stoppedException());
                continue;
            }
            applyToMemory(commit.contents());
            counters.recordCommit(commit);
            notifyListeners(commit.changes());
            commit.done().complete(null);
        }
    }

    /** Writes the changes in one transaction. */
    private void persist(Map<String, byte @Nullable []> changes, String nextIncarnation)
            throws IOException {
        long start = System.nanoTime();
        Disk.Lease operation = disk.beginOperation();
        try (operation) {
            directory.commit(database(), changes, nextIncarnation);
        }
        counters.syncs.increment();
        counters.syncNanos.add(System.nanoTime() - start);
        fileBytes = database().fileBytes();
    }

    private void setFailure(Throwable cause) {
        String message = "the store cannot be written: " + cause.getMessage();
        problems.raise(ProblemKind.STORE_UNWRITABLE, PROBLEM_SUBJECT, message);
        failure = cause;
    }

    private void onDiskFailure(IOException cause) {
        if (failure == null) {
            setFailure(cause);
            counters.diskFailures.increment();
            LOG.error(
                    "The store cannot be written; commits fail until the disk is usable again",
                    cause);
            recoveryDelayMillis = 0;
            scheduleRecovery();
        }
    }

    private void scheduleRecovery() {
        recoveryDelayMillis =
                Math.min(recoveryDelayMillis + IDLE_MILLIS, MAX_RECOVERY_DELAY_MILLIS);
        nextRecoveryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(recoveryDelayMillis);
    }

    private void tryRecovery() {
        try {
            repairDatabase();
            problems.clear(ProblemKind.STORE_UNWRITABLE, PROBLEM_SUBJECT);
            failure = null;
            LOG.info("The store has recovered and accepts commits again");
        } catch (IOException e) {
            failure = e;
            LOG.debug("The store still cannot be written; will retry", e);
            scheduleRecovery();
        }
    }

    /**
     * Makes the database agree with the records in memory. It may contain a failed commit, and it
     * lacks the retained ones. If its files were damaged, it also lacks acknowledged commits.
     */
    private void repairDatabase() throws IOException {
        if (database == null) {
            replaceDatabase();
            return;
        }
        closeDatabase();
        try {
            database = directory.reopen();
            Map<String, byte @Nullable []> differences = differencesToDatabase();
            if (!database.hasDamagedIndex()) {
                persist(differences, incarnation);
                return;
            }
        } catch (CorruptStoreException e) {
            LOG.debug("The store's database is corrupt", e);
        }
        replaceDatabase();
    }

    private void replaceDatabase() throws IOException {
        LOG.warn("The store's database is corrupt; replacing it with the records in memory");
        closeDatabase();
        directory.replace(contentsInMemory(), incarnation);
        database = directory.open();
        database.load(record -> {});
        fileBytes = database.fileBytes();
    }

    private Map<String, byte @Nullable []> differencesToDatabase() throws IOException {
        Map<String, byte @Nullable []> changes = contentsInMemory();
        database().load(stored -> subtract(changes, stored.name(), stored.content()));
        return changes;
    }

    /**
     * Turns the desired contents into the changes that produce them, when called for each existing
     * record.
     */
    private static void subtract(
            Map<String, byte @Nullable []> desired, String name, byte @Nullable [] existing) {
        if (Arrays.equals(desired.get(name), existing)) {
            desired.remove(name);
        } else {
            desired.putIfAbsent(name, null);
        }
    }

    /** Returns all contents by full name, with the marker of a quarantined record. */
    private Map<String, byte @Nullable []> contentsInMemory() {
        var records = new ArrayList<StoredRecord>();
        snapshot(records);
        var contents = new LinkedHashMap<String, byte @Nullable []>();
        records.forEach(record -> contents.put(record.name(), record.content()));
        for (RecordTable map : maps.values()) {
            map.corruptKeys()
                    .forEach(key -> contents.put(StoredRecord.name(map.name(), key), new byte[0]));
        }
        return contents;
    }

    private synchronized void applyToMemory(Map<String, byte @Nullable []> contents) {
        contents.forEach(this::applyToMemory);
    }

    private void applyToMemory(String name, byte @Nullable [] content) {
        var record = new StoredRecord(name, new byte[0]);
        byte[] previous = table(record.map()).set(record.key(), content);
        for (RecordObserver observer : observers) {
            observer.changed(
                    new Change(record.map(), record.key(), valueOf(name, content)),
                    valueOf(name, previous));
        }
    }

    private static byte @Nullable [] valueOf(String name, byte @Nullable [] content) {
        return content == null ? null : new StoredRecord(name, content).value();
    }

    private void notifyListeners(List<Change> changes) {
        for (ChangeListener listener : listeners) {
            try {
                listener.committed(changes);
            } catch (RuntimeException | LinkageError e) {
                // A failing listener must not stop the store or the other listeners.
                LOG.error(
                        "Store listener {} failed; it may have missed a commit",
                        listener.getClass(),
                        e);
            }
        }
    }

    private void fail(Throwable cause, List<StoreTask> inFlight) {
        setFailure(cause);
        queue.close();
        LOG.error("The store has failed and rejects all writes until it is restarted", cause);
        StoreException stopped = stoppedException();
        inFlight.forEach(task -> task.reject(stopped));
        while (!queue.isTerminated()) {
            queue.take(0).forEach(task -> task.reject(stopped));
        }
    }

    @Override
    public CompletionStage<BackupSummary> backup(Path file) {
        return backups.run(() -> writeBackup(file));
    }

    private BackupSummary writeBackup(Path file) throws Exception {
        Disk.requireRoom(file, liveBytes());
        var records = new ArrayList<StoredRecord>();
        String snapshotIncarnation = runExclusive(() -> snapshot(records));
        return BackupFile.write(
                file, snapshotIncarnation, Instant.now(), records, settings.backupKey());
    }

    /** Copies all records and returns their incarnation. Runs on the writer thread. */
    private String snapshot(List<StoredRecord> records) {
        maps.values().forEach(map -> map.copyTo(records));
        return incarnation;
    }

    @Override
    public CompletionStage<BackupSummary> restore(Path file) {
        return backups.run(() -> restoreBackup(file));
    }

    private BackupSummary restoreBackup(Path file) throws Exception {
        var records = new LinkedHashMap<String, byte @Nullable []>();
        Consumer<StoredRecord> visitor = record -> records.put(record.name(), record.content());
        BackupSummary summary = BackupFile.read(file, settings.backupKey(), visitor);
        return runExclusive(
                () -> {
                    replaceAll(records);
                    return summary;
                });
    }

    /** Runs an action on the writer thread between commits and waits for its result. */
    private <T> T runExclusive(Callable<T> action) throws Exception {
        var exclusiveTask = new ExclusiveTask<>(action, new CompletableFuture<>());
        if (!queue.offer(exclusiveTask)) {
            throw stoppedException();
        }
        return exclusiveTask.done().get();
    }

    /** Replaces all records in one commit and starts a new incarnation. */
    private void replaceAll(Map<String, byte @Nullable []> records) throws IOException {
        if (failure != null) {
            throw new IOException("the store has not recovered yet");
        }
        var changes = new LinkedHashMap<>(records);
        contentsInMemory().forEach((name, content) -> subtract(changes, name, content));
        String next = Database.newIncarnation();
        persist(changes, next);
        incarnation = next;
        applyToMemory(changes);
        notifyListeners(toChanges(changes));
    }

    private static List<Change> toChanges(Map<String, byte @Nullable []> changes) {
        var result = new ArrayList<Change>(changes.size());
        changes.forEach(
                (name, content) -> {
                    var record = new StoredRecord(name, content == null ? new byte[0] : content);
                    if (PendingCommit.isValidMapName(record.map())) {
                        byte[] value = content == null ? null : record.value();
                        result.add(new Change(record.map(), record.key(), value));
                    }
                });
        return result;
    }

    StoreCounters counters() {
        return counters;
    }

    /** Returns the current connection, through which tests make commits fail. */
    Database database() {
        return Objects.requireNonNull(database);
    }

    long fileBytes() {
        return fileBytes;
    }

    long liveBytes() {
        return maps.values().stream().mapToLong(RecordTable::bytes).sum();
    }

    long queuedBytes() {
        return queue.bytes();
    }

    long recordCount() {
        return maps.values().stream().mapToLong(RecordTable::size).sum();
    }

    long corruptCount() {
        return maps.values().stream().mapToLong(RecordTable::corruptCount).sum();
    }

    @Override
    public Optional<StoreException> failure() {
        if (disk.isStalled()) {
            return Optional.of(stalledException());
        }
        return failure == null ? Optional.empty() : Optional.of(stoppedException());
    }

    private static StoreException stalledException() {
        return new StoreException(
                StoreException.Reason.STOPPED,
                "the store cannot be written: its disk does not respond",
                null);
    }

    @Override
    public <T> CompletionStage<T> failOnStall(Supplier<CompletionStage<T>> write) {
        if (disk.isStalled()) {
            return CompletableFuture.failedStage(stalledException());
        }
        CompletableFuture<T> result = write.get().toCompletableFuture().copy();
        disk.failOnStall(
                result,
                reason ->
                        new StoreException(
                                StoreException.Reason.TIMED_OUT,
                                reason + "; the change may still take effect",
                                null));
        return result;
    }

    /**
     * Writes the queued commits and closes the file, blocking until that is done or the disk is
     * stalled. The files stay locked until it is done.
     */
    @Override
    public void close() {
        queue.close();
        disk.failOnStall(closed, IOException::new);
        try {
            closed.join();
        } catch (CompletionException e) {
            LOG.warn("The disk does not respond; the store closes when it does");
        }
        repairWarning.cancel(false);
        problems.close();
    }
}
