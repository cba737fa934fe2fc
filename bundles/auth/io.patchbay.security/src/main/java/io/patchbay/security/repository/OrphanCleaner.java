package io.patchbay.security.repository;

import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.store.WriteOrigin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Removes the children of deleted realms, users and groups, and expired deletion markers. Readers
 * never see these records, so this only reclaims space. A record whose parent is merely missing is
 * kept, because the parent may still arrive. Thread-safe.
 */
final class OrphanCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanCleaner.class);
    private static final int BATCH_SIZE = 1000;
    private static final int MAX_SUSPECTS = 10_000;
    private static final Duration FULL_SCAN_INTERVAL = Duration.ofHours(1);

    /**
     * How long a revocation marker, or that of a user with a time-based generation, is kept. After
     * that, the clock alone gives a namesake a higher generation.
     */
    static final Duration MARKER_LIFETIME = Duration.ofDays(30);

    private final StoredRecords stored;
    private final InstantSource clock;
    private final BooleanSupplier isSyncedWithAll;
    private final BiFunction<WriteOrigin, Consumer<RecordTransaction>, CompletionStage<Void>>
            transactions;
    private final Set<RecordId> suspects = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean needsFullScan = new AtomicBoolean(true);
    private volatile Instant lastPeriodicScan;

    /**
     * @param isSyncedWithAll whether this node has caught up with every member of the cluster
     */
    OrphanCleaner(
            StoredRecords stored,
            InstantSource clock,
            BooleanSupplier isSyncedWithAll,
            BiFunction<WriteOrigin, Consumer<RecordTransaction>, CompletionStage<Void>>
                    transactions) {
        this.stored = stored;
        this.clock = clock;
        this.isSyncedWithAll = isSyncedWithAll;
        this.transactions = transactions;
        this.lastPeriodicScan = clock.instant();
    }

    /** Notes an orphan, or a realm that may contain orphans, for the next sweep. */
    void suspect(RecordId id) {
        if (suspects.size() < MAX_SUSPECTS) {
            suspects.add(id);
        } else {
            needsFullScan.set(true);
        }
    }

    /** Removes those of the given records that are orphans. */
    CompletionStage<Void> remove(List<RecordId> ids) {
        return purge(
                ids,
                WriteOrigin.CLEANUP,
                (transaction, id) ->
                        transaction.purgeIf(id, (current, value) -> current.isOrphan(id, value)));
    }

    /** Removes those of the records that still have the given stored values. */
    CompletionStage<Void> removeUnchanged(Map<RecordId, byte[]> values) {
        return purge(
                List.copyOf(values.keySet()),
                WriteOrigin.CLEANUP,
                (transaction, id) ->
                        transaction.purgeIf(
                                id, (current, value) -> Arrays.equals(value, values.get(id))));
    }

    private CompletionStage<Void> purge(
            List<RecordId> ids,
            WriteOrigin origin,
            BiConsumer<RecordTransaction, RecordId> action) {
        CompletionStage<Void> done = CompletableFuture.completedStage(null);
        for (int start = 0; start < ids.size(); start += BATCH_SIZE) {
            List<RecordId> batch = ids.subList(start, Math.min(start + BATCH_SIZE, ids.size()));
            done =
                    done.thenCompose(
                            previous ->
                                    transactions.apply(
                                            origin,
                                            transaction ->
                                                    batch.forEach(
                                                            id -> action.accept(transaction, id))));
        }
        return done;
    }

    /** Blocks until the known orphans are removed. Never throws. */
    void sweep() {
        try {
            // Not at startup: a node that is still catching up might purge a recreated user.
            boolean isPeriodic =
                    Duration.between(lastPeriodicScan, clock.instant())
                                    .abs()
                                    .compareTo(FULL_SCAN_INTERVAL)
                            >= 0;
            if (isPeriodic) {
                lastPeriodicScan = clock.instant();
                needsFullScan.set(true);
                // Unlike a cleanup, this removal wins over a concurrent edit of the deleted user.
                removeExpiredMarkers(RecordId.USERS, WriteOrigin.GENERATED);
            }
            // A member that is cut off may hold records that only a marker voids.
            boolean expiresRevocations = isPeriodic && isSyncedWithAll.getAsBoolean();
            List<RecordId> orphans = findOrphans();
            remove(orphans).toCompletableFuture().join();
            if (expiresRevocations) {
                // Only now, because the records that a marker voids would be valid without it.
                removeExpiredMarkers(RecordId.REVOCATIONS, WriteOrigin.CLEANUP);
            }
            // The store defers removals while it is catching up.
            orphans.stream().filter(id -> stored.read(id).isPresent()).forEach(this::suspect);
        } catch (RuntimeException e) {
            needsFullScan.set(true);
            LOG.warn("Failed to remove orphaned security records: {}; will retry", e.getMessage());
        }
    }

    private List<RecordId> findOrphans() {
        List<RecordId> ids =
                suspects.stream().sorted(Comparator.comparing(RecordId::toString)).toList();
        ids.forEach(suspects::remove);
        var current = new CurrentRecords(stored);
        var orphans = new LinkedHashSet<RecordId>();
        BiConsumer<RecordId, byte[]> collector =
                (id, value) -> {
                    if (current.isOrphan(id, value)) {
                        orphans.add(id);
                    }
                };
        if (needsFullScan.getAndSet(false)) {
            RecordId.REALM_CONTENT_MAPS.forEach(map -> stored.scan(map, "", collector));
        }
        for (RecordId id : ids) {
            stored.read(id).ifPresent(value -> collector.accept(id, value));
            id.childPrefixes()
                    .forEach(prefix -> stored.scan(prefix.map(), prefix.key(), collector));
        }
        return List.copyOf(orphans);
    }

    private void removeExpiredMarkers(String map, WriteOrigin origin) {
        var expired = new ArrayList<RecordId>();
        stored.scan(
                map,
                "",
                (id, value) -> {
                    if (isExpiredMarker(id, value)) {
                        expired.add(id);
                    }
                });
        purge(
                        expired,
                        origin,
                        (transaction, id) ->
                                transaction.purgeIf(
                                        id, (current, value) -> isExpiredMarker(id, value)))
                .toCompletableFuture()
                .join();
    }

    private boolean isExpiredMarker(RecordId id, byte[] value) {
        RecordEnvelope record = RecordEnvelope.decode(value);
        boolean isTemporary =
                id.map().equals(RecordId.REVOCATIONS)
                        || record.lineage().generation() >= RecordWriter.MIN_TIME_GENERATION;
        return record.isDeleted()
                && isTemporary
                && record.deletedAt() < clock.millis() - MARKER_LIFETIME.toMillis();
    }
}
