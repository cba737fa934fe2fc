package io.patchbay.support.memory;

/**
 * The memory of data that disconnecting a peer cannot free, such as retained events. All such
 * accounts share {@link MemoryPolicy#STORED_EVENTS}, and each may use half of what the others
 * leave. The limit does not depend on traffic, so a burst evicts nothing. Thread-safe.
 */
public final class StorageAccount {

    private final NodeMemory node;
    private final MemoryAccount account;
    private long bytes;
    private boolean closed;

    StorageAccount(NodeMemory node, MemoryAccount account) {
        this.node = node;
        this.account = account;
    }

    /** Returns whether that many more bytes fit. A closed account refuses nothing. */
    public synchronized boolean hasRoomFor(long more) {
        long others = node.storedBytes.get() - bytes;
        return closed || bytes + more <= (MemoryPolicy.STORED_EVENTS.of(node.limit()) - others) / 2;
    }

    /** Adds bytes if they fit. Otherwise counts and logs the refusal, and returns false. */
    public synchronized boolean tryReserve(long more) {
        boolean fits = hasRoomFor(more);
        if (fits) {
            adjust(more);
        } else {
            account.report(PressureAction.REFUSE);
        }
        return fits;
    }

    /** Subtracts bytes that were reserved. */
    public synchronized void release(long fewer) {
        adjust(-fewer);
    }

    /** Releases all bytes and stops counting. Idempotent. */
    public synchronized void close() {
        adjust(-bytes);
        closed = true;
    }

    private void adjust(long delta) {
        if (!closed) {
            bytes += delta;
            node.storedBytes.addAndGet(delta);
            account.adjust(delta);
        }
    }
}
