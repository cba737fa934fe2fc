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
 * Decides when the directories of a component's journals are deleted. Data that has no owner is
 * <em>detached</em>. It is used again if the owner returns, and is deleted only by a purge or after
 * {@link #GRACE_PERIOD}.
 *
 * <p>The component gives each owner a <em>key</em>, which is the same on all nodes. The <em>ID</em>
 * of its data is the key, followed by {@code ~} and the number of purges if there were any. That
 * number is replicated, so a node that has missed a purge cannot bring the data back. Directories
 * are named after IDs, so the file of the catalog is not needed to find an owner's data.
 *
 * <p>Thread-safe. Unless noted otherwise, methods may block on the disk.
 */
public final class DataCatalog implements AutoCloseable {
    /** Counts only while the node runs, so that neither a clock jump nor downtime shortens it. */
    public static final Duration GRACE_PERIOD = Duration.ofDays(7);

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
    private final ProblemReporter problems = new ProblemReporter();
    private final Map<String, Entry> entries = new TreeMap<>();

    /** Also kept in the file, because restoring a backup rolls the store back. */
    private final Map<String, Purge> purges = new ConcurrentHashMap<>();

    private final Map<CompletableFuture<Void>, String> awaitedDeletions = new ConcurrentHashMap<>();
    private volatile Map<String, Detached> detached = Map.of();
    private volatile @Nullable Store store;
    private CompletableFuture<?> purgeRepair = CompletableFuture.allOf();

    /** Open while detached data is charged to its budget. */
    private @Nullable Disk disk;

    private long sweeps;
    private long lastSweepNanos;
    private long unsavedMillis;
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

    private record Purge(long count, long timeMillis, boolean isOfDetached) {
        static final Purge NONE = new Purge(0, 0, false);
        private static final Pattern FORMAT =
                Pattern.compile("([0-9]{1,9}) ([0-9]{1,18})( detached)?");

        static Purge parse(String text) {
            Matcher fields = FORMAT.matcher(text);
            return fields.matches()
                    ? new Purge(
                            Long.parseLong(fields.group(1)),
                            Long.parseLong(fields.group(2)),
                            fields.group(3) != null)
                    : NONE;
        }

        String format() {
            return count + " " + timeMillis + (isOfDetached ? " detached" : "");
        }

        Purge merge(Purge other) {
            Purge latest =
                    other.timeMillis > timeMillis
                                    || (other.timeMillis == timeMillis && isOfDetached)
                            ? other
                            : this;
            return new Purge(Math.max(count, other.count), latest.timeMillis, latest.isOfDetached);
        }
    }

    private static final class Entry {
        /** The directories that are known to exist. */
        final Set<DataOwner.Kind> kinds = EnumSet.noneOf(DataOwner.Kind.class);

        String realm = "";
        String owner;
        boolean isDetached;
        long detachedMillis;

        /** Whether the owner has returned, and has not left again before a purge. */
        boolean hasReturned;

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
     * @param scope the name of the component, without a dot
     * @param file should be outside the directories, so that it does not vanish with them
     */
    public DataCatalog(String scope, Path file, Layout layout, InstantSource clock) {
        this.scope = scope;
        this.file = file;
        this.layout = layout;
        this.clock = clock;
        load();
        layout.roots().forEach(this::discover);
        entries.forEach(this::checkDirectories);
        OPEN.add(this);
    }

    private void discover(Path root) {
        for (String id : Objects.requireNonNullElse(root.toFile().list(), new String[0])) {
            if (ID.matcher(id).matches()
                    && layout.directoriesOf(id).values().stream().anyMatch(Files::isDirectory)) {
                entries.computeIfAbsent(id, Entry::new);
                learn(
                        keyOf(id),
                        new Purge(
                                purgeCountOf(id), 0, false)); // without a time, it deletes nothing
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
        return entries.entrySet().stream()
                .filter(entry -> entry.getValue().isDetached == areDetached)
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Records the owner of data. Must precede the opening of its files.
     *
     * @return whether the data was detached
     */
    public synchronized boolean attach(String id, String realm, String owner) {
        Entry entry = entries.computeIfAbsent(id, Entry::new);
        boolean wasDetached = entry.isDetached;
        entry.realm = realm;
        entry.owner = owner;
        entry.isDetached = false;
        entry.hasReturned |= wasDetached;
        entry.detachedMillis = 0;
        entry.bytes = -1;
        isChanged = true;
        checkDirectories(id, entry);
        if (wasDetached) {
            LOG.info("Attached {} again", describe(id, entry));
            publish();
        }
        return wasDetached;
    }

    /** Records that data has lost its owner, even if it returns before the next {@link #sweep}. */
    public synchronized void detach(String id) {
        Entry entry = entries.get(id);
        if (entry != null && !entry.isDetached) {
            entry.isDetached = true;
            entry.hasReturned &= isPurged(id);
            isChanged = true;
        }
    }

    /**
     * Reads the purges of all nodes, and stores those again that the store has lost. Afterwards,
     * owners must move to their {@link #currentId}.
     */
    public synchronized void syncPurges(Store current) {
        store = current;
        var stored = new HashMap<String, Purge>();
        current.map(PURGES)
                .forEach(
                        qualify(""),
                        (key, value) ->
                                stored.put(
                                        key.substring(scope.length() + 1),
                                        Purge.parse(new String(value, StandardCharsets.UTF_8))));
        stored.forEach(this::learn);
        List<Change> lost =
                purges.entrySet().stream()
                        .filter(purge -> !purge.getValue().equals(stored.get(purge.getKey())))
                        .map(purge -> toChange(purge.getKey(), purge.getValue()))
                        .toList();
        if (!lost.isEmpty() && purgeRepair.isDone()) {
            // After a failure, the next call finds them again.
            purgeRepair = current.commit(lost, WriteOrigin.GENERATED).toCompletableFuture();
        }
    }

    private void learn(String key, Purge purge) {
        if (purge.count > 0) {
            Purge previous = purges.get(key);
            isChanged |= !purges.merge(key, purge, Purge::merge).equals(previous);
        }
    }

    private Change toChange(String key, Purge purge) {
        return Change.put(PURGES, qualify(key), purge.format().getBytes(StandardCharsets.UTF_8));
    }

    private String qualify(String id) {
        return scope + "." + id;
    }

    /**
     * Deletes data on all nodes. Requires an earlier {@link #syncPurges}. Does not block.
     *
     * @return a future that completes when the purge is stored and this node has deleted its files
     */
    public CompletableFuture<Void> purge(String id) {
        return purge(id, false);
    }

    private CompletableFuture<Void> purge(String id, boolean isOfDetached) {
        String key = keyOf(id);
        Purge purge =
                purges.getOrDefault(key, Purge.NONE)
                        .merge(new Purge(purgeCountOf(id) + 1, clock.millis(), isOfDetached));
        var deleted = new CompletableFuture<Void>();
        awaitedDeletions.put(deleted, id);
        return Objects.requireNonNull(store)
                .commit(List.of(toChange(key, purge)))
                .toCompletableFuture()
                .thenCompose(stored -> deleted.orTimeout(PURGE_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .whenComplete((done, failure) -> awaitedDeletions.remove(deleted));
    }

    /** Describes the data that is not open, and can therefore not be moved to another node. */
    public synchronized List<String> describeAllExcept(Set<String> open) {
        var descriptions = new ArrayList<String>();
        entries.forEach(
                (id, entry) -> {
                    if (!open.contains(id)) {
                        descriptions.add(
                                describe(id, entry)
                                        + (entry.isDetached
                                                ? " is detached; restore its owner, or run 'patchbay detached purge "
                                                        + qualify(id)
                                                        + "'"
                                                : " is not open"));
                    }
                });
        return descriptions;
    }

    /** Returns whether the file of a closed catalog lists data, or is too damaged to tell. */
    public static boolean mayListData(Path file) {
        try {
            return !Files.notExists(file)
                    && readLines(file).stream().anyMatch(json -> !json.has("purge"));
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
     * Like {@link #purge}, for a {@link Detached#id}. Returns empty if no such data is detached.
     * Another node on which the owner has returned keeps its files until a second purge.
     */
    public static Optional<CompletableFuture<Void>> purgeDetached(String id) {
        return OPEN.stream()
                .filter(catalog -> catalog.detached.containsKey(id))
                .findAny()
                .map(
                        catalog -> {
                            String dataId = id.substring(catalog.scope.length() + 1);
                            return catalog.purge(dataId, !catalog.isPurged(dataId));
                        });
    }

    /**
     * Detaches unused data, and deletes what is purged, expired or empty. Must be called about once
     * per second after {@link #syncPurges}, but only while all owners are known.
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
                    if (!used.contains(id)) {
                        entry.detachedMillis += entry.isDetached ? elapsedMillis : 0;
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

    private void addDirectories(String id, Entry entry) {
        layout.directoriesOf(id)
                .forEach(
                        (kind, directory) ->
                                isChanged |= Files.isDirectory(directory) && entry.kinds.add(kind));
    }

    private void checkDirectories(String id, Entry entry) {
        addDirectories(id, entry);
        layout.directoriesOf(id)
                .forEach(
                        (kind, directory) -> {
                            if (Files.notExists(directory) && entry.kinds.remove(kind)) {
                                isChanged = true;
                                // The leader of a queue decides whether its copy exists.
                                if (kind != DataOwner.Kind.QUEUE_COPY) {
                                    DamageReports.report(
                                            new DataOwner(kind, entry.realm, entry.owner),
                                            directory,
                                            0,
                                            "its directory has vanished");
                                }
                            }
                        });
    }

    private Optional<String> findReasonToDelete(String id, Entry entry, boolean inspects)
            throws IOException {
        // Only a copy changes while it is detached.
        if (entry.bytes < 0
                || entry.kinds.isEmpty()
                || (inspects && entry.kinds.contains(DataOwner.Kind.QUEUE_COPY))) {
            measure(id, entry);
        }
        Purge purge = purges.getOrDefault(keyOf(id), Purge.NONE);
        // A node that was cut off may have acknowledged events that the operator did not mean.
        boolean isSpared = purge.isOfDetached && entry.hasReturned;
        boolean isCovered =
                (!isSpared
                                && (entry.writtenMillis <= purge.timeMillis
                                        || Math.abs(clock.millis() - purge.timeMillis)
                                                < PURGE_DELAY_MILLIS))
                        || awaitedDeletions.containsValue(id);
        if (isPurged(id) && isCovered) {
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
        return purgeCountOf(id) < purges.getOrDefault(keyOf(id), Purge.NONE).count;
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
                        entries.remove(id);
                        isChanged = true;
                        LOG.info(
                                "Deleted {} with {} bytes, because {}",
                                describe(id, entry),
                                entry.bytes,
                                reason);
                    } catch (IOException | UncheckedIOException e) {
                        onFailure(id, entry, e);
                    }
                });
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
                    if (entry.isDetached && (entry.bytes >= 0 || entry.hasFailed)) {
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
                                        isPurged(id));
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
        var entry = new Entry(json.getString("owner"));
        entry.realm = json.get("realm").asString("");
        entry.isDetached = json.get("is_detached").asBoolean(false);
        entry.hasReturned = json.get("has_returned").asBoolean(false);
        entry.detachedMillis = json.get("detached_ms").asLong();
        json.getStringList("kinds").forEach(kind -> entry.kinds.add(DataOwner.Kind.valueOf(kind)));
        entries.put(json.getString("id"), entry);
    }

    private static String checksum(String text) {
        return HexFormat.of().formatHex(Hashes.sha256(text.getBytes(StandardCharsets.UTF_8)));
    }

    private void save() {
        if (!isChanged) {
            return;
        }
        var lines = new ArrayList<Map<String, Object>>();
        purges.forEach((key, purge) -> lines.add(Map.of("key", key, "purge", purge.format())));
        entries.forEach(
                (id, entry) ->
                        lines.add(
                                Map.of(
                                        "id",
                                        id,
                                        "realm",
                                        entry.realm,
                                        "owner",
                                        entry.owner,
                                        "is_detached",
                                        entry.isDetached,
                                        "has_returned",
                                        entry.hasReturned,
                                        "detached_ms",
                                        entry.detachedMillis,
                                        "kinds",
                                        entry.kinds.stream().map(Enum::name).toList())));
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

    /** Saves the catalog, and stops listing its data. Detaches nothing. */
    @Override
    public synchronized void close() {
        OPEN.remove(this);
        setDetached(Map.of());
        problems.close();
        entries.forEach(
                this::addDirectories); // a report of vanished ones would end with the process
        isChanged |= unsavedMillis > 0;
        save();
    }
}
