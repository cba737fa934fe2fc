package io.patchbay.bridge.support;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;

import java.util.concurrent.Semaphore;

/**
 * The limits that apply to the sum of all mappings of the node. Sizes are in bytes. Thread-safe.
 */
public final class BridgeMemory {
    /** The charge for an idle outbound mapping, or for one shard of an inbound one. */
    private static final long SHARD_BYTES = 32 << 10;

    private static final long MAX_GUARANTEED_BYTES = 256 << 10;
    static final int RESERVE_BYTES = MemoryPolicy.BRIDGE_RESERVE.intBytes();

    private static final MemoryAccount IDLE_MAPPINGS =
            NodeMemory.SHARED.bridges().openUnsheddable("the running mappings");
    private static final Semaphore DISK_BUFFERS = new Semaphore(RESERVE_BYTES, true);

    /** Memory that is held until it is closed. */
    public interface Lease extends AutoCloseable {
        @Override
        void close();
    }

    private BridgeMemory() {}

    /** Returns how many mappings the heap can hold. Each shard counts as a mapping. */
    public static long maxShards() {
        return MemoryPolicy.BRIDGE_MAPPINGS.bytes() / SHARD_BYTES;
    }

    /** Charges the shards of a running mapping, or releases them if the number is negative. */
    public static void addShards(int shards) {
        IDLE_MAPPINGS.adjust(shards * SHARD_BYTES);
    }

    /**
     * Returns the size that a buffer may reach whatever the others hold: an equal part of a
     * reserve.
     */
    public static long guaranteedBytes() {
        return Math.min(MAX_GUARANTEED_BYTES, RESERVE_BYTES / shards());
    }

    /** Returns the size up to which a mapping remembers the keys that have failed. */
    public static long keyBytes() {
        return RESERVE_BYTES / 4 / shards();
    }

    private static long shards() {
        return Math.max(1, IDLE_MAPPINGS.bytes() / SHARD_BYTES);
    }

    /** Waits for the memory to write events of that size, which takes two more copies. */
    public static Lease awaitWriteBuffers(long bytes) {
        return 2 * bytes <= guaranteedBytes() ? () -> {} : awaitDiskBuffers(2 * bytes);
    }

    /** Waits for the memory to scan a queue, whose largest record is unknown. */
    public static Lease awaitScanBuffers() {
        return awaitDiskBuffers(RESERVE_BYTES / 3);
    }

    private static Lease awaitDiskBuffers(long bytes) {
        int permits = (int) Math.min(bytes, RESERVE_BYTES);
        DISK_BUFFERS.acquireUninterruptibly(permits);
        return () -> DISK_BUFFERS.release(permits);
    }
}
