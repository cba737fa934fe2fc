package io.patchbay.core.broker;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.StoreException.Reason;
import io.patchbay.support.spec.Quarantine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Writes and deletes the history records of one realm. Thread-safe.
 *
 * <p>The store holds its records on the heap, so a lost deletion would leak memory. A deletion that
 * fails is therefore retried, and new records are refused until it succeeds.
 */
final class HistoryWriter {

    static final String MAP = "local.history";

    private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);
    private static final int DELETION_BATCH_SIZE = 10_000;
    private static final Executor RETRY =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    private final Supplier<@Nullable Store> store;
    private final Set<String> pendingPuts = ConcurrentHashMap.newKeySet();
    private final Set<String> pendingDeletions = new LinkedHashSet<>();
    private final AtomicBoolean hasLoggedRejection = new AtomicBoolean();
    private boolean isDeleting;
    private volatile @Nullable Throwable deletionFailure;

    HistoryWriter(Supplier<@Nullable Store> store) {
        this.store = store;
    }

    /** Writes a record. The future completes when it is durable. */
    CompletableFuture<Void> put(String key, byte[] value) {
        Store current = store.get();
        if (current == null) {
            return CompletableFuture.failedFuture(
                    new StoreException(Reason.STOPPED, "the store is not available", null));
        }
        Throwable failure = deletionFailure;
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        CompletionStage<Void> committed;
        try {
            committed = current.commit(List.of(Change.put(MAP, key, value)));
        } catch (IllegalArgumentException e) {
            if (!hasLoggedRejection.getAndSet(true)) {
                LOG.warn("The store rejected event history record {}: {}", key, e.getMessage());
            }
            return CompletableFuture.failedFuture(e);
        }
        pendingPuts.add(key);
        return committed
                .whenComplete((done, error) -> pendingPuts.remove(key))
                .toCompletableFuture();
    }

    /** Deletes records in the background. Must not run concurrently with their {@link #put}. */
    void delete(List<String> keys) {
        Store current = store.get();
        if (current == null || keys.isEmpty()) {
            return;
        }
        // Skipping the events that were never written bounds the backlog while the disk is down.
        List<String> written =
                keys.stream()
                        .filter(
                                key ->
                                        pendingPuts.contains(key)
                                                || Quarantine.exists(current.map(MAP), key))
                        .toList();
        synchronized (this) {
            pendingDeletions.addAll(written);
            if (isDeleting) {
                return;
            }
            isDeleting = true;
        }
        deleteNextBatch();
    }

    private void deleteNextBatch() {
        Store current = store.get();
        List<String> batch;
        synchronized (this) {
            if (current == null || pendingDeletions.isEmpty()) {
                // Loading the history from the next store deletes any remaining records.
                pendingDeletions.clear();
                deletionFailure = null;
                isDeleting = false;
                return;
            }
            batch = pendingDeletions.stream().limit(DELETION_BATCH_SIZE).toList();
        }
        current.commit(batch.stream().map(key -> Change.remove(MAP, key)).toList())
                .whenComplete((done, failure) -> onDeleted(batch, failure));
    }

    private void onDeleted(List<String> batch, @Nullable Throwable failure) {
        deletionFailure = failure;
        if (failure != null) {
            RETRY.execute(this::deleteNextBatch);
            return;
        }
        synchronized (this) {
            batch.forEach(pendingDeletions::remove);
        }
        deleteNextBatch();
    }
}
