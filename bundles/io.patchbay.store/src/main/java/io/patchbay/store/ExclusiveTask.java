package io.patchbay.store;

import io.patchbay.api.store.StoreException;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** A task that runs alone on the writer thread, ordered between commits. */
final class ExclusiveTask<T> implements StoreTask {
    private final Callable<T> action;
    private final CompletableFuture<T> done = new CompletableFuture<>();

    /**
     * @param action the action to run; an exception from it fails the store
     */
    ExclusiveTask(Callable<T> action) {
        this.action = action;
    }

    void run() throws Exception {
        done.complete(action.call());
    }

    CompletableFuture<T> done() {
        return done;
    }

    @Override
    public void reject(StoreException failure) {
        done.completeExceptionally(failure);
    }
}
