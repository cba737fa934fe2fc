package io.patchbay.store;

import io.patchbay.api.store.StoreException;

/** A task for the store's writer thread. */
sealed interface StoreTask permits PendingCommit, ExclusiveTask {
    /** Fails the task. Has no effect if it has already completed. */
    void reject(StoreException failure);
}
