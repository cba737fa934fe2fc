package io.patchbay.store;

import io.patchbay.spi.store.StoreException;

import java.util.concurrent.CompletableFuture;

/** A task for the store's writer thread. */
sealed interface StoreTask permits PendingCommit, ExclusiveTask {
    /** Returns the future that the writer thread completes. */
    CompletableFuture<?> done();

    /** Fails the task. Has no effect if it has already completed. */
    default void reject(StoreException failure) {
        done().completeExceptionally(failure);
    }
}
