package io.patchbay.store;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * A task that runs alone on the writer thread, ordered between commits.
 *
 * @param action the action to run; an {@link java.io.IOException} from it is a disk failure
 */
record ExclusiveTask<T>(Callable<T> action, CompletableFuture<T> done) implements StoreTask {
    void run() throws Exception {
        done.complete(action.call());
    }
}
