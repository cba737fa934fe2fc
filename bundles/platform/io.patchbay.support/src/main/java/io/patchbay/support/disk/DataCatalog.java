package io.patchbay.support.disk;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.disk.Purges.Purge;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Records which logs or queues a component has, and decides when their directories are deleted. It
 * drives and saves their {@link CopyLifecycle}. Data that has no owner is <em>detached</em>. It is
 * used again if the owner returns, and is deleted only by a purge or after {@link #GRACE_PERIOD}.
 *
 * <p>The component gives each owner a <em>key</em>, which is the same on all nodes. The <em>ID</em>
 * of its data is the key, followed by {@code ~} and the number of {@linkplain #purge purges} if
 * there were any. That number is replicated, so a node that has missed a purge cannot bring the
 * data back. A {@linkplain #purgeDetached purge of detached data} keeps the ID, so that it cannot
 * affect a node that uses the data. Directories are named after IDs, so the file of the catalog is
 * not needed to find an owner's data.
 *
 * <p>Restoring a backup rolls the store back. The catalog therefore keeps its replicated records in
 * its file too, and stores them again if they are missing.
 *
 * <p>This class makes the decisions. {@code CatalogFile} saves them, {@code DataDirectories} works
 * on the directories, and {@code DetachedDataReporter} shows detached data to operators.
 *
 * <p>Thread-safe. Unless noted otherwise, methods may block on the disk.
 */
public final class DataCatalog implements AutoCloseable {
    private static final String IS_DETACHED = " is detached;";

    /** Counts only while the node runs, so that neither a clock jump nor downtime shortens it. */
    public static final Duration GRACE_PERIOD = Duration.ofDays(7);

    /** The store map with the ID and the {@linkplain #note note} of all data that a node has. */
    public static final String CREATIONS = "data.creations";

    /** The store map with the latest purge of each key. */
    public static final String PURGES = "data.purges";

    private static final Logger LOG = LoggerFactory.getLogger(DataCatalog.class);
    private static final Set<DataCatalog> OPEN = ConcurrentHashMap.newKeySet();
    private static final int SWEEPS_PER_INSPECTION = 10;
    private static final long PURGE_TIMEOUT_SECONDS = 20;

    /** The time for which writes count as concurrent with a purge. */
    private static final long PURGE_DELAY_MILLIS = 2000;

    private final String scope;
    private final InstantSource clock;
    private final CopyLifecycle lifecycle;
    private final Map<String, CatalogEntry> entries = new TreeMap<>();
    private final Purges purges = new Purges();
    private final CatalogFile file;
    private final DataDirectories directories;
    private final DetachedDataReporter reporter;
    private final Map<CompletableFuture<Void>, String> awaitedDeletions = new ConcurrentHashMap<>();
    private volatile @Nullable Store store;
    private volatile RealmDeletions deletions = (realm, generation) -> Optional.empty();
    private Map<String, String> storedNotes = Map.of();
    private CompletableFuture<?> repair = CompletableFuture.allOf();

    private long sweeps;
    private long lastSweepNanos;

    /** For how long since the start inherited data has had no owner. */
    private long unclaimedMillis;

    /** See {@link io.patchbay.spi.realm.RealmDirectory#isDeleted}. */
    @FunctionalInterface
    public interface RealmDeletions {
        Optional<Boolean> isDeleted(Uri realm, long generation);
    }

    /** Where a component keeps its data. Called with the lock of the catalog. */
    public interface Layout {
        /** Returns the directories whose entries are named after IDs. */
        List<Path> roots();

        /** Returns the directories that an ID may have, or none if it is another file's name. */
        Map<DataOwner.Kind, Path> directoriesOf(String id);

        /** Closes or deletes what belongs to a directory, but is open or outside it. */
        default void beforeDelete(String id, DataOwner.Kind kind, Path directory)
                throws IOException {}
    }

    /**
     * Detached data on this node.
     *
     * @param id the scope of the catalog, a dot and the ID of the data
     * @param realm empty if it is unknown
     * @param owner the history rule or mapping, or the ID of the data if it is unknown
     * @param deadline the time of the deletion if the node keeps running
     * @param isPurged whether the data was kept only because it changed after a purge
     */
    public record Detached(
            String id,
            List<DataOwner.Kind> kinds,
            String realm,
            String owner,
            long bytes,
            Instant deadline,
            boolean isPurged) {}

    /**
     * Loads the catalog, adds the directories that it lacks, and reports those that have vanished.
     *
     * @param lifecycle a new one, which is closed with the catalog
     * @param file should be outside the directories, so that it does not vanish with them
     */
    public DataCatalog(CopyLifecycle lifecycle, Path file, Layout layout, InstantSource clock) {
        this.scope = lifecycle.scope();
        this.lifecycle = lifecycle;
        this.clock = clock;
        this.file = new CatalogFile(file, entries, purges, lifecycle);
        this.directories = new DataDirectories(layout, this.file::markChanged);
        this.reporter = new DetachedDataReporter(scope, layout, purges, clock);
        this.file.load();
        directories.findIds().forEach(this::onDirectoryFound);
        entries.values().forEach(this::checkClosedDirectories);
        save(); // before a vanished directory is created again, and passes for a complete one
        OPEN.add(this);
    }

    private void onDirectoryFound(String id) {
        if (entries.putIfAbsent(id, new CatalogEntry(id)) == null) {
            lifecycle.restoreUnlisted(id);
        }
        // Without a time, the purge deletes nothing.
        learn(keyOf(id), new Purge(Purges.countOf(id), 0, 0));
    }

    /** Returns the key in an ID. */
    public static String keyOf(String id) {
        return Purges.keyOf(id);
    }

    /** Returns the ID that the owner of a key must use. Does not block. */
    public String currentId(String key) {
        return purges.currentId(key);
    }

    /** Returns the IDs of the detached data, or of all other data. */
    public synchronized List<String> ids(boolean areDetached) {
        return entries.keySet().stream().filter(id -> isDetached(id) == areDetached).toList();
    }

    /** Sets where each {@link #sweep} looks up the deleted realms. Does not block. */
    public void setRealmDeletions(RealmDeletions source) {
        deletions = source;
    }

    /**
     * Returns the IDs of the detached data of deleted realms. It is kept like other detached data,
     * but may be lost with this node.
     */
    public synchronized List<String> abandonedIds() {
        return entries.values().stream().filter(this::isAbandoned).map(entry -> entry.id).toList();
    }

    private boolean isAbandoned(CatalogEntry entry) {
        return entry.isRealmDeleted && isDetached(entry.id);
    }

    /** Saves the answer, because a new realm with the same URI replaces the deletion marker. */
    private void checkRealm(CatalogEntry entry) {
        if (entry.generation < 0) {
            return;
        }
        boolean isDeleted =
                deletions
                        .isDeleted(Uri.of(entry.realm), entry.generation)
                        .orElse(entry.isRealmDeleted);
        if (isDeleted != entry.isRealmDeleted) {
            entry.isRealmDeleted = isDeleted;
            file.markChanged();
        }
    }

    private boolean isDetached(String id) {
        return lifecycle.is(id, CopyState.DETACHED);
    }

    /**
     * Records the owner of data. Must precede the opening of its files.
     *
     * @param generation that of the realm, or -1 if it is unknown
     * @return whether the data was detached
     */
    public synchronized boolean attach(String id, String realm, long generation, String owner) {
        boolean wasDetached = isDetached(id);
        if (wasDetached) {
            prepareReturn(Objects.requireNonNull(entries.get(id)));
        }
        CatalogEntry entry = entries.computeIfAbsent(id, CatalogEntry::new);
        entry.realm = realm;
        entry.generation = generation;
        entry.owner = owner;
        entry.detachedMillis = 0;
        entry.bytes = -1;
        file.markChanged();
        directories.check(entry);
        lifecycle.onAttached(id, owner + " in realm " + realm);
        if (wasDetached) {
            LOG.info("Attached {} again", entry.describe(scope));
            reportDetached();
            save(); // or a restart would let a later purge find the data detached
        }
        return wasDetached;
    }

    /** Applies a purge that has arrived together with the owner, as on a node that was stopped. */
    private void prepareReturn(CatalogEntry entry) {
        checkClosedDirectories(entry);
        try {
            if (purges.hasNewPurge(entry)) {
                findReasonToDelete(entry, true)
                        .ifPresent(reason -> deleteAll(Map.of(entry.id, reason)));
            }
        } catch (IOException | UncheckedIOException e) {
            onFailure(entry, e);
        }
    }

    /** Records that data has lost its owner, even if it returns before the next {@link #sweep}. */
    public synchronized void detach(String id) {
        if (entries.containsKey(id) && !isDetached(id)) {
            lifecycle.onDetached(id);
            file.markChanged();
        }
    }

    /**
     * Returns the greatest text that any node has noted for attached data. Requires an earlier
     * {@link #sync}.
     *
     * @param text is replicated with the creation of the data if it sorts after the previous one
     */
    public synchronized String note(String id, String text) {
        CatalogEntry entry = Objects.requireNonNull(entries.get(id));
        raiseNote(entry, text);
        raiseNote(entry, storedNotes.getOrDefault(id, ""));
        return entry.note;
    }

    private void raiseNote(CatalogEntry entry, String text) {
        if (text.compareTo(entry.note) > 0) {
            entry.note = text;
            file.markChanged();
        }
    }

    /**
     * Reads the creations and purges of all nodes, and stores those of this node that the store
     * lacks. Afterwards, owners must move to their {@link #currentId}.
     */
    public synchronized void sync(Store current) {
        String clusterId = current.clusterId();
        Map<String, String> created = read(current, CREATIONS);
        Map<String, String> purged = read(current, PURGES);
        if (current.isDiscarded()) {
            return; // it has the ID of the cluster that the node is joining, but not its records
        }
        store = current;
        storedNotes = created;
        purged.forEach((key, text) -> learn(key, Purge.parse(text)));
        if (lifecycle.onCreations(clusterId, created.keySet())) {
            entries.values().forEach(this::ignoreEarlierPurges);
            save(); // first, or this node would inherit its own creations after a crash
        }
        var missing = new ArrayList<Change>();
        purges.forEach(
                (key, purge) -> {
                    if (!purge.format().equals(purged.get(key))) {
                        missing.add(toChange(PURGES, key, purge.format()));
                    }
                });
        entries.forEach(
                (id, entry) -> {
                    raiseNote(entry, created.getOrDefault(id, ""));
                    if (!entry.note.equals(created.get(id)) && !purges.isPurged(id)) {
                        missing.add(toChange(CREATIONS, id, entry.note));
                    }
                });
        if (!missing.isEmpty() && repair.isDone()) {
            // After a failure, the next call finds them again.
            repair = current.commit(missing, WriteOrigin.GENERATED).toCompletableFuture();
        }
    }

    private Map<String, String> read(Store current, String map) {
        var records = new HashMap<String, String>();
        current.map(map)
                .forEach(
                        qualify(""),
                        (key, value) ->
                                records.put(
                                        key.substring(scope.length() + 1),
                                        new String(value, StandardCharsets.UTF_8)));
        return records;
    }

    private void learn(String key, Purge purge) {
        if (purges.learn(key, purge)) {
            file.markChanged();
        }
    }

    private Change toChange(String map, String key, String value) {
        return Change.put(map, qualify(key), value.getBytes(StandardCharsets.UTF_8));
    }

    private String qualify(String id) {
        return scope + "." + id;
    }

    /**
     * Deletes data on all nodes, even if it is in use. Requires an earlier {@link #sync}. Does not
     * block.
     *
     * @return a future that completes when the purge is stored and this node has deleted its files
     */
    public CompletableFuture<Void> purge(String id) {
        return purge(id, new Purge(Purges.countOf(id) + 1, clock.millis(), 0));
    }

    private CompletableFuture<Void> purge(String id, Purge purge) {
        String key = keyOf(id);
        var deleted = new CompletableFuture<Void>();
        awaitedDeletions.put(deleted, id);
        return Objects.requireNonNull(store)
                .commit(List.of(toChange(PURGES, key, purges.of(id).merge(purge).format())))
                .toCompletableFuture()
                .thenCompose(stored -> deleted.orTimeout(PURGE_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .whenComplete((done, failure) -> awaitedDeletions.remove(deleted));
    }

    /** Returns whether an item of {@link #describeAllExcept} is about detached data. */
    public static boolean describesDetachedData(String description) {
        return description.contains(IS_DETACHED);
    }

    /**
     * Describes the data that is not open, and can therefore not be moved to another node. Omits
     * {@linkplain #abandonedIds abandoned} data.
     */
    public synchronized List<String> describeAllExcept(Set<String> open) {
        var descriptions = new ArrayList<String>();
        entries.forEach(
                (id, entry) -> {
                    if (open.contains(id) || isAbandoned(entry)) {
                        return;
                    }
                    descriptions.add(
                            isDetached(id) && entry.bytes >= 0
                                    ? "%s%s restore its owner on this node, or give up its %d bytes with 'patchbay detached purge %s'"
                                            .formatted(
                                                    entry.describe(scope),
                                                    IS_DETACHED,
                                                    entry.bytes,
                                                    qualify(id))
                                    : entry.describe(scope)
                                            + " is not open; if this lasts, remove the cause that 'patchbay cluster problems' shows");
                });
        return descriptions;
    }

    /** Returns whether the file of a closed catalog lists data, or is too damaged to tell. */
    public static boolean mayListData(Path file) {
        return CatalogFile.mayListData(file);
    }

    /** Returns the detached data of all components. Does not block. */
    public static List<Detached> listDetached() {
        return OPEN.stream()
                .flatMap(catalog -> catalog.reporter.listed().values().stream())
                .sorted(Comparator.comparing(Detached::id))
                .toList();
    }

    /**
     * Returns the state of this node's copy for a {@link Detached#id}, or empty if it has none.
     * Does not block.
     */
    public static Optional<CopyState> stateOf(String id) {
        return OPEN.stream()
                .filter(catalog -> id.startsWith(catalog.qualify("")))
                .flatMap(catalog -> catalog.lifecycle.stateOf(catalog.unqualify(id)).stream())
                .findAny();
    }

    private String unqualify(String id) {
        return id.substring(scope.length() + 1);
    }

    /**
     * Deletes data on all nodes on which it is detached when they learn of the purge. Does not
     * block.
     *
     * @param id a {@link Detached#id}
     * @return as for {@link #purge}, or empty if no such data is detached on this node
     */
    public static Optional<CompletableFuture<Void>> purgeDetached(String id) {
        return OPEN.stream()
                .filter(catalog -> catalog.reporter.listed().containsKey(id))
                .findAny()
                .map(catalog -> catalog.purgeUnused(catalog.unqualify(id)));
    }

    private CompletableFuture<Void> purgeUnused(String id) {
        long time = Math.max(clock.millis(), purges.of(id).detachedMillis() + 1);
        return purges.isPurged(id) ? purge(id) : purge(id, new Purge(0, 0, time));
    }

    /**
     * Detaches unused data, and deletes what is purged, expired or empty. Must be called about once
     * per second after {@link #sync}, but only while all owners are known.
     *
     * @param used the IDs that have an owner
     * @param nanoTime the reading of a monotonic clock
     */
    public synchronized void sweep(Set<String> used, long nanoTime) {
        long elapsedMillis =
                sweeps == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanoTime - lastSweepNanos);
        boolean inspects = sweeps++ % SWEEPS_PER_INSPECTION == 0;
        lastSweepNanos = nanoTime;
        var due = new TreeMap<String, String>();
        entries.forEach(
                (id, entry) -> {
                    if (inspects || !directories.areAllKnown(entry)) {
                        directories.check(entry);
                    }
                    if (used.contains(id)) {
                        ignoreEarlierPurges(entry);
                    } else {
                        entry.detachedMillis += isDetached(id) ? elapsedMillis : 0;
                        detach(id);
                        try {
                            findReasonToDelete(entry, inspects)
                                    .ifPresent(reason -> due.put(id, reason));
                        } catch (IOException | UncheckedIOException e) {
                            onFailure(entry, e);
                        }
                    }
                });
        deleteAll(due);
        entries.values().forEach(this::checkRealm);
        expireInheritance(elapsedMillis);
        lifecycle.onOwnersKnown();
        reportDetached();
        file.onGracePeriodsAdvanced(reporter.listed().isEmpty() ? 0 : elapsedMillis);
        save();
        awaitedDeletions.forEach(
                (deleted, id) -> {
                    if (!entries.containsKey(id)) {
                        deleted.complete(null);
                    }
                });
    }

    /**
     * A replacement does not copy detached data. If all nodes that had it are replaced, none is
     * left to withdraw its creation, and an owner of the same name would wait for every member.
     */
    private void expireInheritance(long elapsedMillis) {
        unclaimedMillis = lifecycle.awaitsOwners() ? unclaimedMillis + elapsedMillis : 0;
        if (unclaimedMillis >= GRACE_PERIOD.toMillis()) {
            lifecycle.onInheritanceExpired().forEach(this::withdrawCreation);
        }
    }

    /** An open journal that loses its files records a hole, but a closed one would start empty. */
    private void checkClosedDirectories(CatalogEntry entry) {
        if (directories.check(entry)) {
            lifecycle.onLost(entry.id);
        }
    }

    private void ignoreEarlierPurges(CatalogEntry entry) {
        if (purges.hasNewPurge(entry)) {
            entry.ignoredPurgeMillis = purges.of(entry.id).detachedMillis();
            file.markChanged();
        }
    }

    /** A node that was cut off may have acknowledged events that the operator did not mean. */
    private boolean isCoveredByPurge(CatalogEntry entry) {
        if (!purges.isPurged(entry.id) && !purges.hasNewPurge(entry)) {
            return false;
        }
        long time =
                purges.isPurged(entry.id)
                        ? purges.of(entry.id).timeMillis()
                        : purges.of(entry.id).detachedMillis();
        return entry.writtenMillis <= time
                || Math.abs(clock.millis() - time) < PURGE_DELAY_MILLIS
                || awaitedDeletions.containsValue(entry.id);
    }

    private Optional<String> findReasonToDelete(CatalogEntry entry, boolean inspects)
            throws IOException {
        // Only a copy changes while it is detached.
        if (entry.bytes < 0
                || entry.kinds.isEmpty()
                || (inspects && entry.kinds.contains(DataOwner.Kind.QUEUE_COPY))) {
            directories.measure(entry);
        }
        if (isCoveredByPurge(entry)) {
            return Optional.of("it was purged");
        }
        if (entry.detachedMillis >= GRACE_PERIOD.toMillis()) {
            return Optional.of("its grace period has ended");
        }
        return entry.bytes == 0
                ? Optional.of("it has neither an owner nor events")
                : Optional.empty();
    }

    private void deleteAll(Map<String, String> reasons) {
        reasons.keySet().forEach(id -> Objects.requireNonNull(entries.get(id)).kinds.clear());
        if (!reasons.isEmpty()) {
            file.markChanged();
        }
        save(); // first, so that the directories do not count as vanished after a crash
        reasons.forEach(
                (id, reason) -> {
                    CatalogEntry entry = Objects.requireNonNull(entries.get(id));
                    try {
                        directories.delete(id);
                        forget(id);
                        // A mapping uses an empty directory until its realm has been loaded.
                        LOG.atLevel(entry.bytes == 0 ? Level.DEBUG : Level.INFO)
                                .log(
                                        "Deleted {} with {} bytes, because {}",
                                        entry.describe(scope),
                                        entry.bytes,
                                        reason);
                    } catch (IOException | UncheckedIOException e) {
                        onFailure(entry, e);
                    }
                });
    }

    /** Removes the record of a creation. A node that still has the data stores it again. */
    @SuppressWarnings("FutureReturnValueIgnored") // a record that remains only makes new nodes ask
    private void withdrawCreation(String id) {
        Store current = store;
        if (current != null) {
            current.commit(List.of(Change.remove(CREATIONS, qualify(id))), WriteOrigin.CLEANUP);
        }
    }

    private void forget(String id) {
        if (lifecycle.isFirstCopyComplete(id) || purges.isPurged(id)) {
            withdrawCreation(id);
        }
        entries.remove(id);
        lifecycle.onDeleted(id);
        file.markChanged();
    }

    /** Deletes a closed journal of which the owner has consumed all records. */
    public synchronized void deleteConsumed(String id, DataOwner.Kind kind) throws IOException {
        CatalogEntry entry = entries.get(id);
        if (entry != null && entry.kinds.remove(kind)) {
            file.markChanged();
        }
        save();
        directories.delete(id, kind);
    }

    private void onFailure(CatalogEntry entry, Exception cause) {
        if (!entry.hasFailed) {
            LOG.warn("Failed to access {}: {}; retrying", entry.describe(scope), cause.toString());
        }
        entry.hasFailed = true;
    }

    private void reportDetached() {
        reporter.report(entries.values().stream().filter(entry -> isDetached(entry.id)).toList());
    }

    /** Writes the file if a fact has changed. Every {@link #sweep} does so too. */
    public synchronized void save() {
        file.save();
    }

    /** Saves the catalog, and stops listing its data. Detaches nothing. */
    @Override
    public synchronized void close() {
        OPEN.remove(this);
        reporter.close();
        lifecycle.close();
        // Only adds, because a report of vanished directories would end with the process.
        entries.values().forEach(directories::addNew);
        file.flush();
    }
}
