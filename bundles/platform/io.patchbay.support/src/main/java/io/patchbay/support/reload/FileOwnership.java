package io.patchbay.support.reload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.reload.FilePlan.Action;
import io.patchbay.support.reload.FilePlan.Step;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Applies a file that declares stored records, such as realms, APIs, bridges or relays.
 *
 * <p><b>A file owns a record as long as the record is what this node's copy of the file last
 * declared.</b> An edit that only creates records, or changes or deletes those that the file owns,
 * is applied at once. Any other edit waits as a whole until an operator {@linkplain #apply
 * confirms} its plan. A declaration that was not edited changes nothing, so changes through the
 * management API survive restarts.
 *
 * <p>Three versions of each record, which are digests of its JSON, decide this:
 *
 * <ul>
 *   <li><i>loaded</i>, local to this node: what its file declared before the edit;
 *   <li><i>applied</i>, replicated: what the file of any node last wrote. It makes the same edit on
 *       a second node a no-op, and reveals files that differ;
 *   <li><i>stored</i>: the record itself, which the management API may have changed.
 * </ul>
 *
 * <p>Thread-safe. The methods block on the store, so its thread must not call them.
 */
public final class FileOwnership implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FileOwnership.class);

    /** Holds, by kind, the {@link Store#incarnation} in which the loaded versions are valid. */
    private static final String INCARNATIONS = "local.files";

    /** Holds, by kind, a value that changes together with the applied versions. */
    private static final String REVISIONS = "files.revisions";

    /** The version of a record that is not declared or not stored. */
    private static final String ABSENT = "";

    private static final String INHERITED =
            "the records are from another node or a backup, and differ from this file";

    private static final int VERSION_BYTES = 16;
    private static final int MAX_LOGGED_ITEMS = 10;

    /** The files of this node that have a plan. */
    private static final Set<FileOwnership> PENDING = ConcurrentHashMap.newKeySet();

    private final ProblemReporter problems = new ProblemReporter();
    private final Store store;
    private final String kind;
    private final String loadedMap;
    private final String appliedMap;

    private @Nullable Source source;
    private String comparedRevision = "";
    private boolean isClosed;

    /** The current content of the file, with the version of each declaration. */
    private record Source(String file, DeclaredRecords records, Map<String, String> versions) {

        static Source of(String file, DeclaredRecords records) {
            var versions = new HashMap<String, String>();
            records.declarations().forEach((key, json) -> versions.put(key, versionOf(json)));
            return new Source(file, records, versions);
        }
    }

    /**
     * Creates the ownership of one file. The caller must close it.
     *
     * @param kind a lower-case name for the store maps, such as {@code realms}
     */
    public FileOwnership(Store store, String kind) {
        this.store = store;
        this.kind = kind;
        this.loadedMap = "local.files." + kind;
        this.appliedMap = appliedMap(kind);
    }

    /** Returns the store map that changes whenever a node applies its file of the given kind. */
    public static String appliedMap(String kind) {
        return "files." + kind;
    }

    /** Returns the plans that wait for confirmation on this node, sorted by file name. */
    public static List<FilePlan> pendingPlans() {
        return PENDING.stream()
                .flatMap(file -> file.plan().stream())
                .sorted(Comparator.comparing(FilePlan::file))
                .toList();
    }

    /**
     * Applies one of the {@link #pendingPlans}. Fails like {@link DeclaredRecords#commit}.
     *
     * @return {@code false} if no plan has that ID, because the file or the records have changed
     */
    public static boolean applyPending(String planId) {
        return PENDING.stream().anyMatch(file -> file.apply(planId));
    }

    /**
     * Applies a new version of the file, or reports its plan as a problem of the node. Fails like
     * {@link DeclaredRecords#commit}.
     *
     * @param file the name of the file, for messages
     */
    public synchronized void declare(String file, DeclaredRecords records) {
        if (isClosed) {
            return;
        }
        Source declared = Source.of(file, records);
        source = declared;
        try {
            reconcile(declared);
        } catch (RuntimeException e) {
            withdraw();
            throw e;
        }
        logChangedRecords(declared);
    }

    /**
     * Like {@link #declare}, but reports a failure instead of throwing it, as {@link #poll} does.
     */
    public synchronized void submit(String file, DeclaredRecords records) {
        if (!isClosed) {
            Source submitted = Source.of(file, records);
            source = submitted;
            comparedRevision = "";
            poll();
            logChangedRecords(submitted);
        }
    }

    /** Names the records of an applied file that the management API has changed or deleted. */
    private void logChangedRecords(Source current) {
        if (PENDING.contains(this)) {
            return;
        }
        DeclaredRecords records = current.records;
        List<String> changed =
                current.versions.entrySet().stream()
                        .filter(it -> !it.getValue().equals(versionOf(records.stored(it.getKey()))))
                        .map(it -> records.describe(it.getKey()))
                        .sorted()
                        .toList();
        if (!changed.isEmpty()) {
            LOG.warn(
                    "Records differ from their declaration in {}: {}",
                    current.file,
                    summarize(changed));
        }
    }

    /** Drops the plan without changing records, because the file is missing or was changed. */
    public synchronized void withdraw() {
        source = null;
        clearPending();
    }

    /**
     * Compares the file with the store again if other nodes or the management API may have changed
     * the outcome, or if a commit has failed. Reports a failure instead of throwing it.
     */
    public synchronized void poll() {
        Source current = source;
        if (current == null || (!PENDING.contains(this) && revision().equals(comparedRevision))) {
            return;
        }
        try {
            reconcile(current);
        } catch (RuntimeException e) {
            String message = "its changes cannot be stored: " + e.getMessage();
            if (raisePending(current, message)) {
                LOG.error("Failed to apply {}; retrying", current.file, e);
            }
        }
    }

    /** Returns whether the last commit has failed, so that {@link #poll} should be called again. */
    public synchronized boolean isRetryDue() {
        return source != null && comparedRevision.isEmpty();
    }

    private void reconcile(Source current) {
        comparedRevision = "";
        String revision = revision();
        var diff = new Diff(current);
        Optional<Step> obstacle = diff.findObstacle();
        if (obstacle.isEmpty()) {
            commit(diff);
        } else {
            diff.commitWithoutEdits();
            // In a restored store, no single record is the cause.
            String cause = diff.isInherited ? INHERITED : "it would " + obstacle.get();
            String message = "the file is not applied, because " + cause;
            if (raisePending(current, message)) {
                LOG.warn(
                        "Changes of {} wait for 'patchbay config apply': {}",
                        current.file,
                        summarize(diff.steps()));
            }
        }
        comparedRevision = revision;
    }

    private void commit(Diff diff) {
        List<Step> steps = diff.steps();
        diff.commitAll();
        clearPending();
        if (!steps.isEmpty()) {
            // The file itself shows what was created, but not what it has replaced.
            List<Step> others =
                    steps.stream().filter(step -> step.action() != Action.CREATE).toList();
            LOG.info(
                    "Applied {}: {} created, {} changed or deleted{}",
                    diff.source.file,
                    steps.size() - others.size(),
                    others.size(),
                    others.isEmpty() ? "" : ": " + summarize(others));
        }
    }

    /** Returns the changes that wait for confirmation, if any. */
    public synchronized Optional<FilePlan> plan() {
        return Optional.ofNullable(source)
                .map(Diff::new)
                .filter(diff -> !diff.edits.isEmpty())
                .map(Diff::toPlan);
    }

    /**
     * Applies the {@link #plan} if it still has the given ID, and returns whether it had. Fails
     * like {@link DeclaredRecords#commit}.
     */
    public synchronized boolean apply(String planId) {
        Optional<Diff> confirmed =
                Optional.ofNullable(source)
                        .map(Diff::new)
                        .filter(diff -> diff.toPlan().id().equals(planId));
        confirmed.ifPresent(this::commit);
        return confirmed.isPresent();
    }

    /** Records that this node sets up the cluster, so its file applies even if it loads later. */
    public synchronized void claim() {
        if (!hasLoadedBefore()) {
            store.commit(List.of(incarnationChange()), WriteOrigin.FILE)
                    .toCompletableFuture()
                    .join();
        }
    }

    /** Returns the keys that the file declared when it was last applied. */
    public Set<String> loadedKeys() {
        return readVersions(loadedMap).keySet();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        withdraw();
    }

    private boolean raisePending(Source current, String message) {
        PENDING.add(this);
        return problems.raise(ProblemKind.CONFIG_PENDING, current.file, message);
    }

    private void clearPending() {
        PENDING.remove(this);
        problems.replaceAll(ProblemKind.CONFIG_PENDING, Map.of());
    }

    /** A record that must change for the store to match the file. */
    private record Edit(String loaded, String applied, String stored, String declared) {

        Action action() {
            if (declared.equals(ABSENT)) {
                return Action.DELETE;
            }
            return stored.equals(ABSENT) ? Action.CREATE : Action.UPDATE;
        }
    }

    /** The comparison of the file with the store at one moment. */
    private final class Diff {

        private final Source source;
        private final DeclaredRecords records;
        private final Map<String, Edit> edits = new TreeMap<>();

        /** The declarations that only overwrite a corrupt record. */
        private final Set<String> repairs = new TreeSet<>();

        /** Catches up with the edits that another node has applied. */
        private final List<Change> catchUp = new ArrayList<>();

        /** Makes the file the owner of the records that it edits or that already match it. */
        private final List<Change> takeOver = new ArrayList<>();

        /** Whether the records came from another node or a backup, and never matched this file. */
        private final boolean isInherited;

        Diff(Source source) {
            this.source = source;
            this.records = source.records;
            Map<String, String> loaded = readVersions(loadedMap);
            Map<String, String> applied = readVersions(appliedMap);
            this.isInherited =
                    !hasLoadedBefore() && (!applied.isEmpty() || records.isInitialized());
            Set<String> corrupt = records.corruptKeys();
            var keys = new TreeSet<>(loaded.keySet());
            keys.addAll(source.versions.keySet());
            if (isInherited) {
                // Otherwise, a removal that arrives only with new nodes would go unnoticed.
                applied.keySet().stream()
                        .filter(key -> records.covers(key) && records.stored(key) != null)
                        .forEach(keys::add);
            }
            for (String key : keys) {
                compare(
                        key,
                        loaded.getOrDefault(key, ABSENT),
                        applied.getOrDefault(key, ABSENT),
                        corrupt.contains(key));
            }
        }

        private void compare(String key, String loaded, String applied, boolean isCorrupt) {
            String declared = source.versions.getOrDefault(key, ABSENT);
            if (declared.equals(applied)) {
                if (!declared.equals(loaded)) {
                    catchUp.add(versionChange(loadedMap, key, declared));
                }
                if (isCorrupt && !declared.equals(ABSENT)) {
                    repairs.add(key);
                }
                return;
            }
            // Nothing is lost by overwriting a corrupt record.
            String stored = isCorrupt ? applied : versionOf(records.stored(key));
            if (!stored.equals(applied) && isUnedited(key, applied)) {
                return; // the change through the management API stays
            }
            takeOver.add(versionChange(loadedMap, key, declared));
            takeOver.add(versionChange(appliedMap, key, declared));
            if (!declared.equals(stored)) {
                edits.put(key, new Edit(loaded, applied, stored, declared));
            }
        }

        /** Returns whether a declaration differs from its applied version only in form. */
        private boolean isUnedited(String key, String applied) {
            return !applied.equals(ABSENT)
                    && records.equivalents(key).stream()
                            .anyMatch(json -> versionOf(json).equals(applied));
        }

        /** Returns why an edit needs confirmation, or an empty string. */
        private String reason(String key, Edit edit) {
            if (isInherited) {
                return INHERITED;
            } else if (!edit.loaded.equals(edit.applied)) {
                return "the file of another node differs";
            } else if (!edit.stored.equals(edit.applied)) {
                return "the management API has changed it";
            }
            return records.findHazard(key, edits.keySet()).orElse("");
        }

        /** Returns a step that needs confirmation. Scans for children only as a last resort. */
        Optional<Step> findObstacle() {
            return edits.entrySet().stream()
                    .filter(it -> !reason(it.getKey(), it.getValue()).isEmpty())
                    .findFirst()
                    .map(it -> step(it.getKey()))
                    .or(() -> undeclaredDeletions().findFirst());
        }

        List<Step> steps() {
            return Stream.concat(edits.keySet().stream().map(this::step), undeclaredDeletions())
                    .sorted(Comparator.comparing(step -> !step.needsConfirmation()))
                    .toList();
        }

        private Step step(String key) {
            Edit edit = Objects.requireNonNull(edits.get(key));
            List<String> fields =
                    edit.action() == Action.UPDATE
                            ? changedFields(records.stored(key), records.declarations().get(key))
                            : List.of();
            return new Step(edit.action(), records.describe(key), fields, reason(key, edit));
        }

        private Stream<Step> undeclaredDeletions() {
            String reason = "the file did not declare it";
            return removals().stream()
                    .flatMap(key -> records.children(key).stream())
                    .filter(child -> !edits.containsKey(child))
                    .distinct()
                    .map(key -> new Step(Action.DELETE, records.describe(key), List.of(), reason));
        }

        private Set<String> removals() {
            var removals = new TreeSet<>(edits.keySet());
            removals.removeAll(source.versions.keySet());
            return removals;
        }

        FilePlan toPlan() {
            List<Step> steps = steps();
            return new FilePlan(source.file, versionOf(kind + edits + steps), steps);
        }

        void commitWithoutEdits() {
            if (!repairs.isEmpty() || !catchUp.isEmpty()) {
                records.commit(repairs, Set.of(), catchUp);
            }
        }

        void commitAll() {
            var writes = new TreeSet<>(edits.keySet());
            writes.retainAll(source.versions.keySet());
            writes.addAll(repairs);
            var bookkeeping = new ArrayList<>(catchUp);
            bookkeeping.addAll(takeOver);
            if (!takeOver.isEmpty()) {
                bookkeeping.add(versionChange(REVISIONS, kind, UUID.randomUUID().toString()));
            }
            if (!hasLoadedBefore()) {
                bookkeeping.add(incarnationChange());
            }
            if (!writes.isEmpty() || !bookkeeping.isEmpty()) {
                records.commit(writes, removals(), bookkeeping);
            }
        }
    }

    private static List<String> changedFields(@Nullable Object stored, @Nullable Object declared) {
        if (!(stored instanceof Map<?, ?> before && declared instanceof Map<?, ?> after)) {
            return List.of();
        }
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(field -> !versionOf(before.get(field)).equals(versionOf(after.get(field))))
                .map(String::valueOf)
                .distinct()
                .sorted()
                .toList();
    }

    private static String summarize(List<?> items) {
        int omitted = items.size() - MAX_LOGGED_ITEMS;
        return omitted <= 0
                ? items.toString()
                : items.subList(0, MAX_LOGGED_ITEMS) + " and " + omitted + " more";
    }

    private static String versionOf(@Nullable Object json) {
        return json == null
                ? ABSENT
                : HexFormat.of().formatHex(Hashes.sha256(Json.canonical(json)), 0, VERSION_BYTES);
    }

    private static Change versionChange(String map, String key, String version) {
        return new Change(map, key, version.equals(ABSENT) ? null : version.getBytes(UTF_8));
    }

    private Change incarnationChange() {
        return versionChange(INCARNATIONS, kind, store.incarnation());
    }

    private boolean hasLoadedBefore() {
        return store.incarnation().equals(read(INCARNATIONS));
    }

    private String revision() {
        return store.incarnation() + " " + read(REVISIONS);
    }

    private String read(String map) {
        try {
            return store.map(map).get(kind).map(value -> new String(value, UTF_8)).orElse(ABSENT);
        } catch (CorruptRecordException e) {
            return ABSENT; // the store has logged it, and a later commit overwrites it
        }
    }

    private Map<String, String> readVersions(String map) {
        var versions = new HashMap<String, String>();
        store.map(map).forEach("", (key, value) -> versions.put(key, new String(value, UTF_8)));
        return versions;
    }
}
