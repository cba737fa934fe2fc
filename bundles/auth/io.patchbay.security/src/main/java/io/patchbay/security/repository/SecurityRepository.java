package io.patchbay.security.repository;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.security.merge.Fact;
import io.patchbay.security.merge.FactHistory;
import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.security.record.RecordView;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The store-backed security records. Readers and listeners see the {@linkplain CurrentRecords
 * current records} without their merge metadata. Thread-safe and non-blocking.
 */
public final class SecurityRepository implements RecordView {

    /** How often a writer repeats a transaction that read records which others then changed. */
    public static final int MAX_ATTEMPTS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(SecurityRepository.class);
    private static final List<String> PARENTS_FIRST =
            List.of(RecordId.USERS, RecordId.GROUPS, RecordId.REALMS);

    private final Store store;
    private final StoredRecords stored;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final OrphanCleaner cleaner;
    private final ChangeFeed feed;
    private final AtomicReference<CompletableFuture<?>> lastCommit =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    public SecurityRepository(Store store) {
        this(store, InstantSource.system(), new Random());
    }

    /**
     * @param random a thread-safe source for change IDs, which are not secret
     */
    public SecurityRepository(Store store, InstantSource clock, RandomGenerator random) {
        this.store = store;
        this.stored = StoredRecords.of(store);
        this.clock = clock;
        this.random = random;
        this.cleaner =
                new OrphanCleaner(
                        stored,
                        clock,
                        () -> store.peerNames().stream().allMatch(store::isSyncedWith),
                        this::transact);
        this.feed = new ChangeFeed(store, stored, cleaner::suspect);
        SecurityMap.declareAll(store);
    }

    public Store store() {
        return store;
    }

    /** Adds a listener. It may also receive records that have not changed. */
    public ListenerRegistration listen(Store.ChangeListener listener) {
        return feed.listen(listener);
    }

    /** Commits the changes atomically. The stage completes once they are durable and in effect. */
    public CompletionStage<Void> commit(List<Change> changes) {
        return commit(changes, WriteOrigin.USER);
    }

    /**
     * See {@link Store#commit(List, WriteOrigin)}. Realms, groups and users are applied before the
     * other records, and the removal of one of them also removes its children.
     */
    public CompletionStage<Void> commit(List<Change> changes, WriteOrigin origin) {
        List<Change> ordered =
                changes.stream()
                        .sorted(
                                Comparator.comparingInt(
                                        change -> -PARENTS_FIRST.indexOf(change.map())))
                        .toList();
        return transact(origin, transaction -> ordered.forEach(transaction::apply));
    }

    private CompletionStage<Void> transact(
            WriteOrigin origin, Consumer<RecordTransaction> operation) {
        return transact(origin, operation, MAX_ATTEMPTS);
    }

    private CompletionStage<Void> transact(
            WriteOrigin origin, Consumer<RecordTransaction> operation, int attempts) {
        if (attempts == 0) {
            return CompletableFuture.failedStage(contentionException());
        }
        RecordTransaction transaction = begin(origin);
        operation.accept(transaction);
        return tryCommit(transaction)
                .thenCompose(
                        isCommitted ->
                                isCommitted
                                        ? CompletableFuture.completedStage(null)
                                        : transact(origin, operation, attempts - 1));
    }

    /** Returns the error for a transaction that has failed {@link #MAX_ATTEMPTS} times. */
    public static StoreException contentionException() {
        return new StoreException(
                StoreException.Reason.OVERLOADED,
                "the records are being changed by other writers",
                null);
    }

    public RecordTransaction begin(WriteOrigin origin) {
        return new RecordTransaction(stored, origin, clock, random);
    }

    /**
     * Commits a transaction atomically, and then removes the children of the records it deleted and
     * the records it discarded.
     *
     * @return {@code false} if a record that it read has changed, in which case nothing was written
     */
    public CompletionStage<Boolean> tryCommit(RecordTransaction transaction) {
        List<Change> writes = transaction.writes();
        if (writes.isEmpty()) {
            return CompletableFuture.completedStage(true);
        }
        List<Change> reads = transaction.reads();
        var done = new CompletableFuture<Boolean>();
        return lastCommit
                .getAndSet(done)
                .thenCompose(
                        previous -> store.compareAndCommit(reads, writes, transaction.origin()))
                .whenComplete((isCommitted, failure) -> done.complete(true))
                .thenCompose(
                        isCommitted ->
                                isCommitted
                                        ? cleanUp(transaction)
                                        : CompletableFuture.completedStage(false));
    }

    private CompletionStage<Boolean> cleanUp(RecordTransaction committed) {
        return cleaner.remove(committed.orphans())
                .thenCompose(done -> cleaner.removeUnchanged(committed.discarded()))
                .handle(
                        (done, failure) -> {
                            if (failure != null) {
                                LOG.warn(
                                        "Failed to remove obsolete security records: {}; they have no effect and will be removed later",
                                        failure.getMessage());
                            }
                            return true;
                        });
    }

    /**
     * Removes the orphans that have arrived from other nodes. Must be called periodically by one
     * thread, which it blocks.
     */
    public void removeOrphans() {
        cleaner.sweep();
    }

    @Override
    public Optional<byte[]> bytes(RecordId id) {
        return new CurrentRecords(stored).bytes(id);
    }

    @Override
    public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
        new CurrentRecords(stored).forEach(map, prefix, visitor);
    }

    @Override
    public boolean isUnreadableUser(Uri realm, String username) {
        RecordId id = RecordId.user(realm, username);
        return corruptIds(RecordId.USERS).contains(id)
                || RecordView.super.isUnreadableUser(realm, username);
    }

    /** Returns whether a generation of a realm was deleted, or empty if it has no record. */
    public Optional<Boolean> isDeleted(Uri realm, long generation) {
        if (corruptIds(RecordId.REALMS).contains(RecordId.realm(realm))) {
            return Optional.empty(); // each read would log an error
        }
        // A later generation proves nothing, because a namesake may have vanished without a marker.
        return stored.read(RecordId.realm(realm))
                .map(RecordEnvelope::decodeLineage)
                .filter(record -> record.lineage().generation() == generation)
                .map(RecordEnvelope::isDeleted);
    }

    /** Returns the number that distinguishes a realm from deleted realms with the same URI. */
    public long generation(Uri realm) {
        return new CurrentRecords(stored).incarnation(RecordId.realm(realm)).generation();
    }

    /**
     * Returns a realm whose history rules have their {@link HistoryRule#revision}.
     *
     * @throws io.patchbay.api.config.ConfigException if the stored record is invalid
     */
    public RealmRecord withRevisions(RealmRecord realm) {
        RecordId id = RecordId.realm(realm.uri());
        RecordEnvelope envelope =
                realm.rules().history().isEmpty() ? null : stored.envelope(id).orElse(null);
        if (envelope == null || envelope.isDeleted()) {
            return realm;
        }
        String clusterId = stored.clusterId();
        // The record may have changed meanwhile, and a revision must stay with its own limits.
        return realm.withHistory(
                RecordView.parse(id, envelope.payload(), RealmRecord::read)
                        .rules()
                        .history()
                        .stream()
                        .map(rule -> withRevisions(rule, envelope.history(), clusterId))
                        .toList());
    }

    /** A rule that is as old as its realm has no recorded change. */
    private static HistoryRule withRevisions(
            HistoryRule rule, FactHistory history, String clusterId) {
        return rule.withRevisions(
                Math.max(1, history.of(Fact.nameOf(rule)).latest()),
                history.of(Fact.confirmationOf(rule, clusterId)).latest());
    }

    /** Returns the IDs of a map's corrupt records. */
    public Set<RecordId> corruptIds(String map) {
        return stored.corruptIds(map);
    }

    /** Returns the IDs of a map's oversized records. Much cheaper than {@link #forEach}. */
    public List<RecordId> oversizedIds(String map) {
        var ids = new ArrayList<RecordId>();
        stored.scan(
                map,
                "",
                (id, value) -> {
                    if (RecordLimits.isOversized(value)) {
                        ids.add(id);
                    }
                });
        return ids;
    }
}
