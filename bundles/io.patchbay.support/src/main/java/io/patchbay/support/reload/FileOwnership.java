package io.patchbay.support.reload;

import static io.patchbay.support.reload.FileManifests.ABSENT;
import static io.patchbay.support.reload.FileManifests.summarize;
import static io.patchbay.support.reload.FileManifests.versionOf;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.reload.FileManifests.Manifest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides which edits of a configuration file a node applies to replicated records.
 *
 * <p>Only a declaration that changed since this node last loaded the file is an edit, so an
 * unchanged file never reverts a change by the management API. The cluster remembers the applied
 * versions of each declaration, and an edit is:
 *
 * <ul>
 *   <li>skipped if another node has already applied it;
 *   <li>applied if it leads from the current version to one that was never applied;
 *   <li>otherwise (a removal, a rollback or an edit of an outdated copy) deferred until no other
 *       node's file has the current version.
 * </ul>
 *
 * <p>Not thread-safe, except for {@link #collect}. Methods that write block on the store.
 */
public final class FileOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(FileOwnership.class);

    /** Holds, by kind, the {@link Store#incarnation} in which the file was last loaded. */
    private static final String STATE_MAP = "local.files";

    private static final int MAX_VERSIONS = 16;

    private final Store store;
    private final String kind;
    private final String markerMap;
    private final String versionsMap;
    private final Function<List<Change>, CompletionStage<Void>> writer;
    private final FileManifests manifests;
    private volatile @Nullable Plan lastPlan;

    /** Defers edits for reasons that depend on the kind of record. */
    @FunctionalInterface
    public interface Veto {
        /** Defers nothing. */
        Veto NONE = (edits, deferred) -> Map.of();

        /**
         * Selects further edits to defer. Called again at each poll while any edit is deferred.
         *
         * @param edits the keys of the edits that would be applied
         * @param deferred the keys of the edits that other nodes' files hold back
         * @return the reason, as text for an operator, by key
         */
        Map<String, String> select(Set<String> edits, Set<String> deferred);
    }

    /**
     * Creates the ownership state of one kind of file.
     *
     * @param kind a lower-case name for log messages, metrics and store maps, such as {@code
     *     realms}
     * @param markerMap the node-local map for the digest of each declaration as last loaded
     * @param writer commits changes to the store atomically with {@link WriteOrigin#FILE}
     */
    public FileOwnership(
            Store store,
            String kind,
            String markerMap,
            Function<List<Change>, CompletionStage<Void>> writer) {
        this.writer = writer;
        this.store = store;
        this.kind = kind;
        this.markerMap = markerMap;
        this.versionsMap = "files." + kind + ".versions";
        this.manifests = new FileManifests(store, kind);
    }

    /**
     * Compares the file with its previous content and with the cluster. Changes nothing.
     *
     * @param digests the digest of each declaration in the file, by key
     * @param isBaseline selects keys whose declaration is recorded as loaded without being applied
     */
    public Plan plan(Map<String, byte[]> digests, Predicate<String> isBaseline, Veto veto) {
        var plan = new Plan(digests, veto);
        var markers = new HashMap<String, byte[]>();
        store.map(markerMap).forEach("", markers::put);
        var keys = new TreeSet<>(markers.keySet());
        keys.addAll(digests.keySet());
        for (String key : keys) {
            plan.add(key, markers.get(key), isBaseline.test(key));
        }
        plan.applyVeto();
        return plan;
    }

    /** The edits to apply and to defer for one version of the file. */
    public final class Plan {
        private final Map<String, byte[]> digests;
        private final Veto veto;
        private final Map<String, Manifest> peers = manifests.peers();
        private final Set<String> writes = new TreeSet<>();
        private final Set<String> removals = new TreeSet<>();
        private final Map<String, String> deferred = new TreeMap<>();

        /** The bookkeeping of each edit that is due unless it is vetoed. */
        private final Map<String, List<Change>> edits = new HashMap<>();

        private final List<Change> bookkeeping = new ArrayList<>();
        private final boolean isFirstLoad = isFirstLoad();

        /** Whether the markers come from a backup, which may have been made with another file. */
        private final boolean isRestored;

        private Plan(Map<String, byte[]> digests, Veto veto) {
            this.digests = digests;
            this.veto = veto;
            byte[] incarnation = store.incarnation().getBytes(StandardCharsets.UTF_8);
            boolean isCurrent = Arrays.equals(incarnation, read(STATE_MAP, kind));
            this.isRestored = !isCurrent && !isFirstLoad;
            if (!isCurrent) {
                bookkeeping.add(Change.put(STATE_MAP, kind, incarnation));
            }
        }

        /** Returns the keys whose declaration must be written. */
        public Set<String> writes() {
            return Collections.unmodifiableSet(writes);
        }

        /** Returns the keys whose record must be deleted. */
        public Set<String> removals() {
            return Collections.unmodifiableSet(removals);
        }

        /** Returns the keys whose record must be left unchanged although the file was edited. */
        public Set<String> deferred() {
            return Collections.unmodifiableSet(deferred.keySet());
        }

        private void add(String key, byte @Nullable [] marker, boolean isBaseline) {
            byte[] digest = digests.get(key);
            long previous = versionOf(marker);
            long declared = versionOf(digest);
            if (previous == declared && !isFirstLoad) {
                return;
            }
            List<Long> versions = versions(key);
            if (isFirstLoad && versions.isEmpty() && marker != null) {
                // The declaration was applied by a release that did not record versions.
                versions = List.of(previous);
                bookkeeping.add(Change.put(versionsMap, key, encode(previous, List.of())));
            }
            long current = versions.isEmpty() ? ABSENT : versions.getFirst();
            boolean isEdit = previous != declared && !isBaseline && (digest != null || !isRestored);
            var markerChange = new Change(markerMap, key, digest);
            if (isEdit && declared != current) {
                Change versionChange = Change.put(versionsMap, key, encode(declared, versions));
                conflict(key, previous, declared, current)
                        .ifPresentOrElse(
                                reason -> deferred.put(key, reason),
                                () -> edits.put(key, List.of(markerChange, versionChange)));
            } else if (previous != declared) {
                bookkeeping.add(markerChange);
            }
        }

        private void applyVeto() {
            deferred.putAll(veto.select(edits.keySet(), deferred()));
            edits.forEach(
                    (key, changes) -> {
                        if (!deferred.containsKey(key)) {
                            (digests.containsKey(key) ? writes : removals).add(key);
                            bookkeeping.addAll(changes);
                        }
                    });
        }

        private Optional<String> conflict(String key, long previous, long declared, long current) {
            List<Long> versions = versions(key);
            boolean isNew = declared != ABSENT && !versions.contains(declared);
            if (isNew && (previous == current || versions.isEmpty())) {
                return Optional.empty();
            }
            // A node whose file declares nothing does not object to an addition.
            Predicate<Manifest> objects =
                    peer ->
                            declared == ABSENT
                                    ? peer.version(key) != ABSENT
                                    : peer.version(key) == current && !peer.isEmpty();
            List<String> nodes = FileManifests.nodes(peers, objects);
            return nodes.isEmpty()
                    ? Optional.empty()
                    : Optional.of("the file of nodes " + nodes + " does not have the same edit");
        }
    }

    /** Returns whether this node has never committed a plan for the file. */
    public boolean isFirstLoad() {
        return read(STATE_MAP, kind) == null;
    }

    /** Returns whether this node has already processed this version of a declaration. */
    public boolean isLoaded(String key, byte[] digest) {
        return Arrays.equals(digest, read(markerMap, key));
    }

    /** Returns whether the file of any node created or last overwrote the key's record. */
    public boolean isFileOwned(String key) {
        List<Long> versions = versions(key);
        return versions.isEmpty() ? read(markerMap, key) != null : versions.getFirst() != ABSENT;
    }

    /** Returns the applied versions of a declaration, newest first. */
    private List<Long> versions(String key) {
        var versions = new ArrayList<Long>();
        byte[] value = read(versionsMap, key);
        var buffer = ByteBuffer.wrap(value == null ? new byte[0] : value);
        while (buffer.remaining() >= Long.BYTES) {
            versions.add(buffer.getLong());
        }
        return versions;
    }

    private static byte[] encode(long current, List<Long> earlier) {
        List<Long> kept =
                earlier.stream().filter(each -> each != current).limit(MAX_VERSIONS - 1).toList();
        var buffer = ByteBuffer.allocate((1 + kept.size()) * Long.BYTES).putLong(current);
        kept.forEach(buffer::putLong);
        return buffer.array();
    }

    private byte @Nullable [] read(String map, String key) {
        try {
            return store.map(map).get(key).orElse(null);
        } catch (CorruptRecordException e) {
            return null; // the store has logged it, and the next edit overwrites it
        }
    }

    /**
     * Commits a plan and logs its edits.
     *
     * @param changes the record changes that carry out the plan, which are committed atomically
     *     with it
     * @throws java.util.concurrent.CompletionException if the store rejects the commit
     */
    public void commit(Plan plan, List<Change> changes) {
        var all = new ArrayList<>(changes);
        all.addAll(plan.bookkeeping);
        all.addAll(manifests.publicationChanges(Manifest.of(plan.digests)));
        commit(all);
        manifests.declare(plan.digests);
        if (!plan.writes.isEmpty() && !plan.isFirstLoad) {
            LOG.info("The {} file wrote {}", kind, summarize(List.copyOf(plan.writes)));
        }
        if (!plan.removals.isEmpty()) {
            LOG.info("The {} file removed {}", kind, summarize(List.copyOf(plan.removals)));
        }
        reportDeferred(plan);
    }

    private void commit(List<Change> changes) {
        if (!changes.isEmpty()) {
            writer.apply(changes).toCompletableFuture().join();
        }
    }

    private void reportDeferred(Plan plan) {
        Plan previous = lastPlan;
        lastPlan = plan;
        if (plan.deferred.equals(previous == null ? Map.of() : previous.deferred)) {
            return;
        }
        if (plan.deferred.isEmpty()) {
            LOG.info("The {} file has no deferred edits any more", kind);
        }
        var keysByReason = new TreeMap<String, List<String>>();
        plan.deferred.forEach(
                (key, reason) ->
                        keysByReason.computeIfAbsent(reason, none -> new ArrayList<>()).add(key));
        keysByReason.forEach(
                (reason, keys) ->
                        LOG.warn(
                                "Deferring edits of the {} file because {}; not applied yet: {}",
                                kind,
                                reason,
                                summarize(keys)));
    }

    /** Stops declaring anything without deleting records, because the file does not exist. */
    public void withdraw() {
        lastPlan = null;
        commit(manifests.withdraw());
    }

    /**
     * Updates the alarms. Call it periodically.
     *
     * @return whether a deferred edit has become due, so that the file must be loaded again
     */
    public boolean poll() {
        manifests.poll();
        Plan previous = lastPlan;
        if (previous == null || previous.deferred.isEmpty()) {
            return false;
        }
        Plan plan = plan(previous.digests, key -> false, previous.veto);
        if (plan.bookkeeping.isEmpty()) {
            reportDeferred(plan);
        }
        return !plan.bookkeeping.isEmpty();
    }

    public void collect(Sink sink) {
        manifests.collect(sink);
        Plan plan = lastPlan;
        sink.gauge(
                "patchbay_config_file_deferred_edits",
                "Edits of the `realms` or `apis` file that this node has not applied" + " yet",
                plan == null ? 0 : plan.deferred.size(),
                "file",
                kind);
    }
}
