package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryPolicy;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The memory for what one consumer has fetched. Consumers get it in the order of request, while
 * their responses wait in the socket. Thread-safe.
 */
final class FetchMemory {
    /** Responses up to this size are part of a consumer's own charge, so it stays in its group. */
    private static final int SMALL_BYTES = 16 << 10;

    private static final long TURN_NS = TimeUnit.SECONDS.toNanos(1);

    /** A consumer that has not asked for this long hangs or has lost its connection. */
    private static final long ABSENT_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long SPIN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Has no lock, because hundreds of waiting consumers keep asking. */
    private static final Queue<FetchMemory> WAITING = new ConcurrentLinkedQueue<>();

    private final Runnable onDue;
    private volatile long bytes;
    private volatile boolean isQueued;
    private volatile long admittedNanos = System.nanoTime();
    private volatile long queuedNanos;
    private volatile long askedNanos = System.nanoTime();

    /** Creates an empty account. The callback tells the consumer to poll, and must not block. */
    FetchMemory(Runnable onDue) {
        this.onDue = onDue;
    }

    /** Reserves memory for a response, or else joins the queue. */
    synchronized boolean tryAdmit(int length) {
        if (length <= SMALL_BYTES) {
            return true;
        }
        if (isQueued && System.nanoTime() - askedNanos < SPIN_NS) {
            LockSupport.parkNanos(
                    SPIN_NS); // the socket stays readable, so the client does not wait
        }
        askedNanos = System.nanoTime();
        if (!isQueued) {
            queuedNanos = askedNanos;
            isQueued = true;
            WAITING.add(this);
        }
        if (!equals(first().orElse(this)) || !ClientMemory.FETCHES.tryReserve(length)) {
            return false;
        }
        bytes += length;
        admittedNanos = askedNanos;
        leaveQueue();
        onDue.run(); // the caller may be the heartbeat thread
        return true;
    }

    private void leaveQueue() {
        isQueued = false;
        WAITING.remove(this);
        wakeFirst();
    }

    private static Optional<FetchMemory> first() {
        return WAITING.stream().filter(FetchMemory::isWaiting).findFirst();
    }

    private static void wakeFirst() {
        first().ifPresent(next -> next.onDue.run());
    }

    /** Corrects the charge to what the consumer holds. */
    synchronized void set(long heldBytes) {
        long delta = (heldBytes <= SMALL_BYTES ? 0 : heldBytes) - bytes;
        bytes += delta;
        if (delta != 0) {
            ClientMemory.FETCHES.adjust(delta);
        }
        if (delta < 0) {
            wakeFirst();
        }
    }

    boolean isHeld() {
        return bytes > 0;
    }

    boolean isWaiting() {
        return isQueued && System.nanoTime() - askedNanos < ABSENT_NS;
    }

    /**
     * Returns whether a consumer that cannot pass on its records must free them: its turn is over,
     * or decompressed records have overdrawn the share.
     */
    boolean mustYield() {
        return isHeld()
                && (ClientMemory.FETCHES.excess() > MemoryPolicy.KAFKA_FETCHES.bytes() / 2
                        || (System.nanoTime() - admittedNanos > TURN_NS && first().isPresent()));
    }

    /** Describes a lasting wait. */
    Optional<String> currentError() {
        return isWaiting() && askedNanos - queuedNanos > TURN_NS
                ? Optional.of(ClientMemory.SHORTAGE)
                : Optional.empty();
    }

    synchronized void close() {
        leaveQueue();
        set(0);
    }
}
