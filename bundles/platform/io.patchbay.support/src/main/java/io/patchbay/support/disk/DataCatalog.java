package io.patchbay.support.disk;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
 * <p>Thread-safe. Unless noted otherwise, methods may block on the disk.
 */
public final class DataCatalog implements AutoCloseable {
    /** Counts only while the node runs, so that neither a clock jump nor downtime shortens it. */
    public static final Duration GRACE_PERIOD = Duration.ofDays(7);

    /** The store map with the ID and the {@linkplain #note note} of all data that a node has. */
    public static final String CREATIONS = "data.creations";

    /** The store map with the latest purge of each key. */
    public static final String PURGES = "data.purges";

    private static final Logger LOG = LoggerFactory.getLogger(DataCatalog.class);
    private static final Set<DataCatalog> OPEN = ConcurrentHashMap.newKeySet();
    private static final Pattern ID = Pattern.compile("([^~]+)(?:~([1-9][0-9]{0,8}))?");
    private static final long SAVE_INTERVAL_MILLIS = Duration.ofMinutes(10).toMillis();
    private static final int SWEEPS_PER_INSPECTION = 10;
    private static final long PURGE_TIMEOUT_SECONDS = 20;

    /** The time for which writes count as concurrent with a purge. */
    private static final long PURGE_DELAY_MILLIS = 2000;

    private final String scope;
    private final Path file;
    private final Layout layout;
    private final InstantSource clock;
    private final CopyLifecycle lifecycle;
    private final ProblemReporter problems = new ProblemReporter();
    private final Map<String, Entry> entries = new TreeMap<>();
    private final Map<String, Purge> purges = new ConcurrentHashMap<>();
    private final Map<CompletableFuture<Void>, String> awaitedDeletions = new ConcurrentHashMap<>();
    private volatile Map<String, Detached> detached = Map.of();
    private volatile @Nullable Store store;
    private Map<String, String> storedNotes = Map.of();
    private CompletableFuture<?> repair = CompletableFuture.allOf();

    /** Open while detached data is charged to its budget. */
    private @Nullable Disk disk;

    private long sweeps;
    private long lastSweepNanos;
    private long unsavedMillis;

    /** For how long since the start inherited data has had no owner. */
    private long unclaimedMillis;

    private boolean isChanged;
    private boolean hasSaveFailed;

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
     * The purges of a key.
     *
     * @param count the number in the current ID
     * @param timeMillis the time of the latest purge of the earlier IDs
     * @param detachedMillis the time of the latest purge of detached data, or 0
     */
    private record Purge(long count, long timeMillis, long detachedMillis) {
        static final Purge NONE = new Purge(0, 0, 0);
        private static final Pattern FORMAT =
                Pattern.compile("([0-9]{1,9}) ([0-9]{1,18}) ([0-9]{1,18})");

        static Purge parse(String text) {
            Matcher fields = FORMAT.matcher(text);
            return fields.matches()
                    ? new Purge(
                            Long.parseLong(fields.group(1)),
                            Long.parseLong(fields.group(2)),
                            Long.parseLong(fields.group(3)))
                    : NONE;
        }

        String format() {
            return count + " " + timeMillis + " " + detachedMillis;
        }

        Purge merge(Purge other) {
            return new Purge(
                    Math.max(count, other.count),
                    Math.max(timeMillis, other.timeMillis),
                    Math.max(detachedMillis, other.detachedMillis));
        }
    }

    private static final class Entry {
        /** The directories that are known to exist. */
        final Set<DataOwner.Kind> kinds = EnumSet.noneOf(DataOwner.Kind.class);

        String realm = "";
        String owner;
        String note = "";
        long detachedMillis;

        /** The latest purge of detached data that this node has learned of while using the data. */
        long ignoredPurgeMillis;

        /** The size while detached, or -1 until it is measured. */
        long bytes = -1;

        long writtenMillis;
        boolean hasFailed;

        Entry(String owner) {
            this.owner = owner;
        }
    }

    /**
     * Loads the catalog, adds the directories that it lacks, and reports those that have vanished.
     *
     * @param lifecycle a new one, which is closed with the catalog
     * @param file should be outside the directories, so that it does not vanish with them
     */
    public DataCatalog(CopyLifecycle lifecycle, Path file, Layout layout, InstantSource clock) {
        this.scope = lifecycle.scope();
        this.lifecycle = lifecycle;
        this.file = file;
        this.layout = layout;
        this.clock = clock;
        load();
        layout.roots().forEach(this::discover);
        entries.forEach(this::checkClosedDirectories);
        save(); // before a vanished directory is created again, and passes for a complete one
        OPEN.add(this);
    }

    private void discover(Path root) {
        for (String id : Objects.requireNonNullElse(root.toFile().list(), new String[0])) {
            if (ID.matcher(id).matches()
                    && layout.directoriesOf(id).values().stream().anyMatch(Files::isDirectory)) {
                if (entries.putIfAbsent(id, new Entry(id)) == null) {
                    lifecycle.restoreUnlisted(id);
                }
                // Without a time, the purge deletes nothing.
                learn(keyOf(id), new Purge(purgeCountOf(id), 0, 0));
            }
        }
    }

    /** Returns the key in an ID. */
    public static String keyOf(String id) {
        return id.split("~", 2)[0];
    }

    private static long purgeCountOf(String id) {
        return id.contains("~") ? Long.parseLong(id.substring(id.indexOf('~') + 1)) : 0;
    }

    /** Returns the ID that the owner of a key must use. Does not block. */
    public String currentId(String key) {
        long count = purges.getOrDefault(key, Purge.NONE).count;
        return count == 0 ? key : key + "~" + count;
    }

    /** Returns the IDs of the detached data, or of all other data. */
    public synchronized List<String> ids(boolean areDetached) {
        return entries.keySet().stream().filter(id -> isDetached(id) == areDetached).toList();
    }

    private boolean isDetached(String id) {
        return lifecycle.is(id, CopyState.DETACHED);
    }

    /**
     * Records the owner of data. Must precede the opening of its files.
     *
     * @return whether the data was detached
     */
    public synchronized boolean attach(String id, String realm, String owner) {
        boolean wasDetached = isDetached(id);
        if (wasDetached) {
            prepareReturn(id, Objects.requireNonNull(entries.get(id)));
        }
        Entry entry = entries.computeIfAbsent(id, Entry::new);
        entry.realm = realm;
        entry.owner = owner;
        entry.detachedMillis = 0;
        entry.bytes = -1;
        isChanged = true;
        checkDirectories(id, entry);
        lifecycle.onAttached(id, owner + " in realm " + realm);
        if (wasDetached) {
            LOG.info("Attached {} again", describe(id, entry));
            publish();
            save(); // or a restart would let a later purge find the data detached
        }
        return wasDetached;
    }

    /** Applies a purge that has arrived together with the owner, as on a node that was stopped. */
    private void prepareReturn(String id, Entry entry) {
        checkClosedDirectories(id, entry);
        try {
            if (hasNewPurge(id, entry)) {
                findReasonToDelete(id, entry, true)
                        .ifPresent(reason -> deleteAll(Map.of(id, reason)));
            }
        } catch (IOException | UncheckedIOException e) {
            onFailure(id, entry, e);
        }
    }

    /** Records that data has lost its owner, even if it returns before the next {@link #sweep}. */
    public synchronized void detach(String id) {
        if (entries.containsKey(id) && !isDetached(id)) {
            lifecycle.onDetached(id);
            isChanged = true;
        }
    }

    /**
     * Returns the greatest text that any node has noted for attached data. Requires an earlier
     * {@link #sync}.
     *
     * @param text is replicated with the creation of the data if it sorts after the previous one
     */
    public synchronized String note(String id, String text) {
        Entry entry = Objects.requireNonNull(entries.get(id));
        raiseNote(entry, text);
        raiseNote(entry, storedNotes.getOrDefault(id, ""));
        return entry.note;
    }

    private void raiseNote(Entry entry, String text) {
        if (text.compareTo(entry.note) > 0) {
            entry.note = text;
            isChanged = true;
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
            entries.forEach(this::ignoreEarlierPurges);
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
                    if (!entry.note.equals(created.get(id)) && !isPurged(id)) {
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
        if (!purge.equals(Purge.NONE)) {
            Purge previous = purges.get(key);
            isChanged |= !purges.merge(key, purge, Purge::merge).equals(previous);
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
        return purge(id, new Purge(purgeCountOf(id) + 1, clock.millis(), 0));
    }

    private CompletableFuture<Void> purge(String id, Purge purge) {
        String key = keyOf(id);
        var deleted = new CompletableFuture<Void>();
        awaitedDeletions.put(deleted, id);
        return Objects.requireNonNull(store)
                .commit(List.of(toChange(PURGES, key, purgeOf(id).merge(purge).format())))
                .toCompletableFuture()
                .thenCompose(stored -> deleted.orTimeout(PURGE_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .whenComplete((done, failure) -> awaitedDeletions.remove(deleted));
    }

    private Purge purgeOf(String id) {
        return purges.getOrDefault(keyOf(id), Purge.NONE);
    }

    /** Describes the data that is not open, and can therefore not be moved to another node. */
    public synchronized List<String> describeAllExcept(Set<String> open) {
        var descriptions = new ArrayList<String>();
        entries.forEach(
                (id, entry) -> {
                    if (open.contains(id)) {
                        return;
                    }
                    descriptions.add(
                            isDetached(id) && entry.bytes >= 0
                                    ? "%s is detached; restore its owner on this node, or give up its %d bytes with 'patchbay detached purge %s'"
                                            .formatted(
                                                    describe(id, entry), entry.bytes, qualify(id))
                                    : describe(id, entry)
                                            + " is not open; if this lasts, remove the cause that 'patchbay cluster problems' shows");
                });
        return descriptions;
    }

    /** Returns whether the file of a closed catalog lists data, or is too damaged to tell. */
    public static boolean mayListData(Path file) {
        try {
            return !Files.notExists(file)
                    && readLines(file).stream().anyMatch(json -> json.has("id"));
        } catch (IOException | InvalidJsonException | RuntimeException e) {
            return true;
        }
    }

    /** Returns the detached data of all components. Does not block. */
    public static List<Detached> listDetached() {
        return OPEN.stream()
                .flatMap(catalog -> catalog.detached.values().stream())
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
                .filter(catalog -> catalog.detached.containsKey(id))
                .findAny()
                .map(catalog -> catalog.purgeUnused(catalog.unqualify(id)));
    }

    private CompletableFuture<Void> purgeUnused(String id) {
        long time = Math.max(clock.millis(), purgeOf(id).detachedMillis + 1);
        return isPurged(id) ? purge(id) : purge(id, new Purge(0, 0, time));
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
                    if (inspects || entry.kinds.size() < layout.directoriesOf(id).size()) {
                        checkDirectories(id, entry);
                    }
                    if (used.contains(id)) {
                        ignoreEarlierPurges(id, entry);
                    } else {
                        entry.detachedMillis += isDetached(id) ? elapsedMillis : 0;
                        detach(id);
                        try {
                            findReasonToDelete(id, entry, inspects)
                                    .ifPresent(reason -> due.put(id, reason));
                        } catch (IOException | UncheckedIOException e) {
                            onFailure(id, entry, e);
                        }
                    }
                });
        deleteAll(due);
        expireInheritance(elapsedMillis);
        lifecycle.onOwnersKnown();
        publish();
        unsavedMillis += detached.isEmpty() ? 0 : elapsedMillis;
        isChanged |= unsavedMillis >= SAVE_INTERVAL_MILLIS;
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

    private void addDirectories(String id, Entry entry) {
        layout.directoriesOf(id)
                .forEach(
                        (kind, directory) ->
                                isChanged |= Files.isDirectory(directory) && entry.kinds.add(kind));
    }

    /** An open journal that loses its files records a hole, but a closed one would start empty. */
    private void checkClosedDirectories(String id, Entry entry) {
        if (checkDirectories(id, entry)) {
            lifecycle.onLost(id);
        }
    }

    /** Reports the directories that have vanished, and returns whether there are any. */
    private boolean checkDirectories(String id, Entry entry) {
        addDirectories(id, entry);
        boolean hasVanished = false;
        for (Map.Entry<DataOwner.Kind, Path> directory : layout.directoriesOf(id).entrySet()) {
            DataOwner.Kind kind = directory.getKey();
            if (Files.notExists(directory.getValue()) && entry.kinds.remove(kind)) {
                isChanged = true;
                // The leader of a queue decides whether its copy exists.
                if (kind != DataOwner.Kind.QUEUE_COPY) {
                    hasVanished = true;
                    DamageReports.report(
                            new DataOwner(kind, entry.realm, entry.owner),
                            directory.getValue(),
                            0,
                            "its directory has vanished");
                }
            }
        }
        return hasVanished;
    }

    private void ignoreEarlierPurges(String id, Entry entry) {
        if (hasNewPurge(id, entry)) {
            entry.ignoredPurgeMillis = purgeOf(id).detachedMillis;
            isChanged = true;
        }
    }

    private boolean hasNewPurge(String id, Entry entry) {
        return purgeOf(id).detachedMillis > entry.ignoredPurgeMillis;
    }

    /** A node that was cut off may have acknowledged events that the operator did not mean. */
    private boolean isCoveredByPurge(String id, Entry entry) {
        if (!isPurged(id) && !hasNewPurge(id, entry)) {
            return false;
        }
        long time = isPurged(id) ? purgeOf(id).timeMillis : purgeOf(id).detachedMillis;
        return entry.writtenMillis <= time
                || Math.abs(clock.millis() - time) < PURGE_DELAY_MILLIS
                || awaitedDeletions.containsValue(id);
    }

    private Optional<String> findReasonToDelete(String id, Entry entry, boolean inspects)
            throws IOException {
        // Only a copy changes while it is detached.
        if (entry.bytes < 0
                || entry.kinds.isEmpty()
                || (inspects && entry.kinds.contains(DataOwner.Kind.QUEUE_COPY))) {
            measure(id, entry);
        }
        if (isCoveredByPurge(id, entry)) {
            return Optional.of("it was purged");
        }
        if (entry.detachedMillis >= GRACE_PERIOD.toMillis()) {
            return Optional.of("its grace period has ended");
        }
        return entry.bytes == 0
                ? Optional.of("it has neither an owner nor events")
                : Optional.empty();
    }

    private boolean isPurged(String id) {
        return purgeCountOf(id) < purgeOf(id).count;
    }

    private void measure(String id, Entry entry) throws IOException {
        long bytes = 0;
        for (Path directory : layout.directoriesOf(id).values()) {
            for (Path segment : walk(directory, FileVisitOption.FOLLOW_LINKS)) {
                long size = segment.toString().endsWith(".log") ? Files.size(segment) : 0;
                if (size > 0) {
                    bytes += size;
                    entry.writtenMillis =
                            Math.max(
                                    entry.writtenMillis,
                                    Files.getLastModifiedTime(segment).toMillis());
                }
            }
        }
        entry.bytes = bytes;
    }

    /** Returns a directory and its contents, each parent last. */
    private static List<Path> walk(Path directory, FileVisitOption... options) throws IOException {
        try (Stream<Path> files =
                Files.notExists(directory) ? Stream.of() : Files.walk(directory, options)) {
            return files.toList().reversed();
        }
    }

    private void deleteAll(Map<String, String> reasons) {
        reasons.keySet().forEach(id -> Objects.requireNonNull(entries.get(id)).kinds.clear());
        isChanged |= !reasons.isEmpty();
        save(); // first, so that the directories do not count as vanished after a crash
        reasons.forEach(
                (id, reason) -> {
                    Entry entry = Objects.requireNonNull(entries.get(id));
                    try {
                        for (DataOwner.Kind kind : layout.directoriesOf(id).keySet()) {
                            delete(id, kind);
                        }
                        forget(id);
                        // A mapping uses an empty directory until its realm has been loaded.
                        LOG.atLevel(entry.bytes == 0 ? Level.DEBUG : Level.INFO)
                                .log(
                                        "Deleted {} with {} bytes, because {}",
                                        describe(id, entry),
                                        entry.bytes,
                                        reason);
                    } catch (IOException | UncheckedIOException e) {
                        onFailure(id, entry, e);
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
        if (lifecycle.isFirstCopyComplete(id) || isPurged(id)) {
            withdrawCreation(id);
        }
        entries.remove(id);
        lifecycle.onDeleted(id);
        isChanged = true;
    }

    /** Deletes a closed journal of which the owner has consumed all records. */
    public synchronized void deleteConsumed(String id, DataOwner.Kind kind) throws IOException {
        Entry entry = entries.get(id);
        isChanged |= entry != null && entry.kinds.remove(kind);
        save();
        delete(id, kind);
    }

    private void delete(String id, DataOwner.Kind kind) throws IOException {
        Path directory = Objects.requireNonNull(layout.directoriesOf(id).get(kind));
        layout.beforeDelete(id, kind, directory);
        for (Path each : walk(directory)) {
            Files.delete(each);
        }
        for (Path root : layout.roots()) {
            String[] remaining = root.resolve(id).toFile().list();
            if (directory.startsWith(root.resolve(id))
                    && remaining != null
                    && remaining.length == 0) {
                Files.delete(root.resolve(id));
            }
        }
    }

    private void onFailure(String id, Entry entry, Exception cause) {
        if (!entry.hasFailed) {
            LOG.warn("Failed to access {}: {}; retrying", describe(id, entry), cause.toString());
        }
        entry.hasFailed = true;
    }

    private String describe(String id, Entry entry) {
        return "data %s of %s%s"
                .formatted(
                        qualify(id),
                        entry.owner,
                        entry.realm.isEmpty() ? "" : " in realm " + entry.realm);
    }

    private void publish() {
        var listed = new HashMap<String, Detached>();
        entries.forEach(
                (id, entry) -> {
                    if (isDetached(id) && (entry.bytes >= 0 || entry.hasFailed)) {
                        var data =
                                new Detached(
                                        qualify(id),
                                        List.copyOf(entry.kinds),
                                        entry.realm,
                                        entry.owner,
                                        Math.max(0, entry.bytes),
                                        clock.instant()
                                                .plus(GRACE_PERIOD)
                                                .minusMillis(entry.detachedMillis),
                                        isPurged(id) || hasNewPurge(id, entry));
                        listed.put(data.id, data);
                        if (!detached.containsKey(data.id)) {
                            LOG.warn(
                                    "Detached {}, because {}; keeping its {} bytes until {}",
                                    describe(id, entry),
                                    data.isPurged
                                            ? "it has events from after its purge"
                                            : "its owner is missing",
                                    data.bytes,
                                    data.deadline);
                        }
                    }
                });
        setDetached(listed);
        // One problem for all, because the administrators of realms control their number.
        problems.replaceAll(
                ProblemKind.DATA_DETACHED,
                listed.values().stream()
                        .min(Comparator.comparing(Detached::deadline))
                        .map(
                                next ->
                                        Map.of(
                                                scope,
                                                "%d detached; the next to be deleted is %s of %s"
                                                        .formatted(
                                                                listed.size(),
                                                                next.id,
                                                                (next.realm + " " + next.owner)
                                                                        .strip())))
                        .orElse(Map.of()));
    }

    /** Charges the realms, which could otherwise exceed their share by renaming their rules. */
    private void setDetached(Map<String, Detached> listed) {
        if (listed.isEmpty() && detached.isEmpty()) {
            return;
        }
        Disk opened = disk;
        if (opened == null) {
            opened = Disk.open(layout.roots().getFirst());
            disk = opened;
        }
        opened.budget().replaceCharges(chargesOf(detached), chargesOf(listed));
        detached = listed;
        if (listed.isEmpty()) {
            opened.close();
            disk = null;
        }
    }

    private static Map<DataOwner, Long> chargesOf(Map<String, Detached> listed) {
        var charges = new HashMap<DataOwner, Long>();
        for (Detached data : listed.values()) {
            if (!data.realm.isEmpty() && !data.kinds.isEmpty()) {
                charges.put(new DataOwner(data.kinds.getFirst(), data.realm, data.id), data.bytes);
            }
        }
        return charges;
    }

    private void load() {
        if (Files.notExists(file)) {
            return;
        }
        try {
            readLines(file).forEach(this::load);
        } catch (IOException | InvalidJsonException | RuntimeException e) {
            LOG.warn(
                    "Failed to read {}: {}; rebuilding it from the directories",
                    file,
                    e.toString());
            isChanged = true;
        }
    }

    private static List<ConfigReader> readLines(Path file)
            throws IOException, InvalidJsonException {
        String[] lines = Files.readString(file).split("\n", 2);
        if (lines.length < 2 || !lines[0].equals(checksum(lines[1]))) {
            throw new IOException("the checksum does not match");
        }
        var objects = new ArrayList<ConfigReader>();
        for (String line : lines[1].lines().toList()) {
            objects.add(ConfigReader.of("", Json.read(line.getBytes(StandardCharsets.UTF_8))));
        }
        return objects;
    }

    private void load(ConfigReader json) {
        if (json.has("purge")) {
            purges.put(json.getString("key"), Purge.parse(json.getString("purge")));
            return;
        }
        if (json.has("inherited")) {
            lifecycle.restore(
                    new CopyLifecycle.Inheritance(
                            json.get("cluster").asString(""),
                            new HashSet<>(json.getStringList("inherited"))));
            return;
        }
        var entry = new Entry(json.getString("owner"));
        entry.realm = json.get("realm").asString("");
        entry.note = json.get("note").asString("");
        entry.ignoredPurgeMillis = json.get("ignored_purge_ms").asLong();
        entry.detachedMillis = json.get("detached_ms").asLong();
        json.getStringList("kinds").forEach(kind -> entry.kinds.add(DataOwner.Kind.valueOf(kind)));
        lifecycle.restore(
                json.getString("id"),
                json.get("is_complete").asBoolean(false),
                json.get("is_detached").asBoolean(false));
        entries.put(json.getString("id"), entry);
    }

    private static String checksum(String text) {
        return HexFormat.of().formatHex(Hashes.sha256(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Writes the file if a fact has changed. Every {@link #sweep} does so too. */
    public synchronized void save() {
        isChanged |= lifecycle.takeUnsavedFacts();
        if (!isChanged) {
            return;
        }
        var lines = new ArrayList<Map<String, ?>>();
        purges.forEach((key, purge) -> lines.add(Map.of("key", key, "purge", purge.format())));
        entries.forEach((id, entry) -> lines.add(toJson(id, entry)));
        // Last, or the copies of entries that fail to load would pass for new and complete ones.
        lifecycle
                .inheritance()
                .map(
                        it ->
                                Map.of(
                                        "cluster",
                                        it.clusterId(),
                                        "inherited",
                                        List.copyOf(it.inherited())))
                .ifPresent(lines::add);
        String text =
                lines.stream()
                        .map(line -> new String(Json.write(line), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("\n"));
        try {
            PrivateFiles.createDirectories(Objects.requireNonNull(file.getParent()));
            PrivateFiles.writeAtomically(
                    file, (checksum(text) + "\n" + text).getBytes(StandardCharsets.UTF_8));
            isChanged = false;
            hasSaveFailed = false;
            unsavedMillis = 0;
        } catch (IOException | UncheckedIOException e) {
            if (!hasSaveFailed) {
                LOG.warn("Failed to write {}: {}; retrying", file, e.toString());
            }
            hasSaveFailed = true;
        }
    }

    private Map<String, Object> toJson(String id, Entry entry) {
        return Map.of(
                "id", id,
                "realm", entry.realm,
                "owner", entry.owner,
                "note", entry.note,
                "is_complete", lifecycle.isFirstCopyComplete(id),
                "is_detached", isDetached(id),
                "ignored_purge_ms", entry.ignoredPurgeMillis,
                "detached_ms", entry.detachedMillis,
                "kinds", entry.kinds.stream().map(Enum::name).toList());
    }

    /** Saves the catalog, and stops listing its data. Detaches nothing. */
    @Override
    public synchronized void close() {
        OPEN.remove(this);
        setDetached(Map.of());
        problems.close();
        lifecycle.close();
        entries.forEach(
                this::addDirectories); // a report of vanished ones would end with the process
        isChanged |= unsavedMillis > 0;
        save();
    }
}
