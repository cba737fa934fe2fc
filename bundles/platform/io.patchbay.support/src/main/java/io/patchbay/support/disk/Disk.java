package io.patchbay.support.disk;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * A handle on the file system of a directory. All handles on a file system share one budget, which
 * keeps a reserve for the store and gives each realm a share of the rest. They also share the
 * detection of slow operations: the disk is <em>stalled</em> while one has been running for ten
 * seconds. Both raise their own problems.
 *
 * <p>Thread-safe. Methods do not block unless they say so.
 */
public final class Disk implements AutoCloseable {
    private final Path directory;
    private final DiskMonitor monitor;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Why records are written, which decides how much of the disk they may use. */
    public enum Purpose {
        /** New records must fit into the share of their realm. */
        ADD,

        /**
         * Records that the cluster has already accepted may exceed the share, but leave some room
         * for the other realms.
         */
        MOVE,

        /** A small write that is needed to drain stored records may use all but the reserve. */
        DRAIN
    }

    /** Reserved space or a running operation. It must be closed exactly once. */
    public interface Lease extends AutoCloseable {
        @Override
        void close();
    }

    private Disk(Path directory) {
        this.directory = directory;
        this.monitor = DiskMonitor.acquire(directory);
    }

    /** Opens a handle for a directory, which need not exist yet. Blocks. */
    public static Disk open(Path directory) {
        return new Disk(directory.toAbsolutePath().normalize());
    }

    /** Returns a snapshot of each file system that has an open handle. */
    public static List<DiskUsage> usage() {
        return DiskMonitor.usage();
    }

    /**
     * Checks the space for a file that belongs to no realm, such as a backup. Blocks.
     *
     * @throws IOException if the file would use the reserve
     */
    public static void requireRoom(Path file, long bytes) throws IOException {
        File existing = DiskMonitor.nearestExisting(file.toAbsolutePath()).toFile();
        long reserve = DiskBudget.reserveOf(existing.getTotalSpace());
        long free = existing.getUsableSpace();
        try (Disk disk = open(existing.toPath())) {
            free = Math.max(0, free - disk.budget().reservedBytes());
        }
        if (reserve > 0 && bytes > free - reserve) {
            throw new IOException(
                    "no space for %d bytes in %s: %d bytes are free, and %d are reserved for the store"
                            .formatted(bytes, existing, free, reserve));
        }
    }

    /**
     * Reserves space for records until they are committed to a journal.
     *
     * @return {@code null} if there is no room or the disk is stalled
     */
    public @Nullable Lease tryReserve(DataOwner owner, long bytes, Purpose purpose) {
        return !isStalled() && budget().tryReserve(owner, bytes, purpose)
                ? () -> budget().release(owner, bytes)
                : null;
    }

    /**
     * Counts records for which {@link #tryReserve} has failed, and returns the reason for clients.
     */
    public String refuse(DataOwner owner, long records) {
        budget().countRefusals(owner, records);
        return isStalled()
                ? StallDetector.MESSAGE
                : "disk limit reached: the realm's share of this node's disk space is full";
    }

    /**
     * Watches a blocking operation that normally takes milliseconds, until the result is closed.
     */
    public Lease beginOperation() {
        return monitor.stalls.begin();
    }

    public boolean isStalled() {
        return monitor.stalls.isStalled();
    }

    /**
     * Fails a future if the disk is stalled now, or stalls before it completes. The work behind it
     * is not canceled and may still take effect. Its dependent actions must not block.
     *
     * @param error creates the failure from a reason that clients may see
     */
    public void failOnStall(
            CompletableFuture<?> result, Function<String, ? extends Exception> error) {
        monitor.stalls.failOnStall(result, error);
    }

    /** Returns the budget of the file system, to which a journal charges its files. */
    public DiskBudget budget() {
        return monitor.budget;
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            monitor.release(directory);
        }
    }
}
