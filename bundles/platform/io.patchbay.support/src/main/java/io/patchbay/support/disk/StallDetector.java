package io.patchbay.support.disk;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Watches the running operations of one file system. Time is counted in ticks, so a pause of the
 * whole process counts as one tick. Thread-safe; one thread calls {@link #tick}.
 */
final class StallDetector {
    static final String MESSAGE = "the disk of this node does not respond";

    /** The age at which an operation is late. */
    private static final int LATE_TICKS = 3;

    /** The disk is slow once this many of the last 64 ticks have seen a late operation. */
    private static final int SLOW_TICKS = 16;

    static final int STALLED_TICKS = 40;

    private final Set<Operation> operations = ConcurrentHashMap.newKeySet();
    private final Map<CompletableFuture<?>, Function<String, ? extends Exception>> waiters =
            new ConcurrentHashMap<>();

    /** One bit for each of the last ticks. */
    private long lateTicks;

    private volatile boolean isSlow;
    private volatile boolean isStalled;

    private final class Operation implements Disk.Lease {
        int ticks;

        @Override
        public void close() {
            operations.remove(this);
        }
    }

    Disk.Lease begin() {
        var operation = new Operation();
        operations.add(operation);
        return operation;
    }

    void failOnStall(CompletableFuture<?> result, Function<String, ? extends Exception> error) {
        if (isStalled) {
            result.completeExceptionally(error.apply(MESSAGE));
        } else {
            waiters.put(result, error);
            result.whenComplete((value, failure) -> waiters.remove(result));
        }
    }

    void tick() {
        int oldest = 0;
        for (Operation operation : operations) {
            oldest = Math.max(oldest, ++operation.ticks);
        }
        lateTicks = (lateTicks << 1) | (oldest >= LATE_TICKS ? 1 : 0);
        boolean hasRecovered = lateTicks == 0;
        isSlow = isSlow ? !hasRecovered : Long.bitCount(lateTicks) >= SLOW_TICKS;
        isStalled = oldest >= STALLED_TICKS;
        if (isStalled) {
            waiters.forEach((result, error) -> result.completeExceptionally(error.apply(MESSAGE)));
        }
    }

    boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    boolean isSlow() {
        return isSlow;
    }

    boolean isStalled() {
        return isStalled;
    }
}
