package io.patchbay.core.broker;

import io.patchbay.core.session.RouterSession;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Pauses publishers while the storage of their events falls behind. Thread-safe. */
final class PendingWrites {
    private static final long MAX_PENDING_BYTES = 1L << 20;
    private static final long EVENT_OVERHEAD_BYTES = 128;

    private final AtomicLong pendingBytes = new AtomicLong();

    /** Counts an event until it is stored. Runs on the publisher's event loop. */
    void add(CompletableFuture<Void> stored, long eventBytes, RouterSession publisher) {
        long bytes = EVENT_OVERHEAD_BYTES + eventBytes;
        boolean isOverLimit = pendingBytes.addAndGet(bytes) > MAX_PENDING_BYTES;
        Runnable resume = isOverLimit ? publisher.suspend() : () -> {};
        stored.whenComplete(
                (done, failure) -> {
                    pendingBytes.addAndGet(-bytes);
                    if (isOverLimit) {
                        publisher.loop().execute(resume);
                    }
                });
    }
}
