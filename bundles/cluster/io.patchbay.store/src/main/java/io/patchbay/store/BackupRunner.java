package io.patchbay.store;

import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.StoreException;
import io.patchbay.support.concurrent.Threads;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs backups and restores in the background, one at a time. */
final class BackupRunner {
    private final StoreCounters counters;
    private final AtomicBoolean running = new AtomicBoolean();

    BackupRunner(StoreCounters counters) {
        this.counters = counters;
    }

    /** Starts an operation. On error, the stage fails with {@link StoreException}. */
    CompletionStage<BackupSummary> run(Callable<BackupSummary> operation) {
        var done = new CompletableFuture<BackupSummary>();
        if (running.compareAndSet(false, true)) {
            Threads.start("patchbay-backup", () -> run(operation, done));
        } else {
            done.completeExceptionally(failure("another backup or restore is in progress", null));
        }
        return done.minimalCompletionStage();
    }

    private void run(Callable<BackupSummary> operation, CompletableFuture<BackupSummary> done) {

        try {
            BackupSummary summary = operation.call();
            counters.backups.increment();
            running.set(false);
            done.complete(summary);
        } catch (Exception | OutOfMemoryError e) {
            // A backup that does not fit in memory must fail only this operation.
            counters.backupFailures.increment();
            running.set(false);
            done.completeExceptionally(failure(e));
        }
    }

    private static StoreException failure(Throwable e) {
        Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
        return cause instanceof StoreException storeException
                ? storeException
                : failure(String.valueOf(e.getMessage()), e);
    }

    private static StoreException failure(String message, @Nullable Throwable cause) {
        return new StoreException(StoreException.Reason.BACKUP, message, cause);
    }
}
