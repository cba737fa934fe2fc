package io.patchbay.core.remote;

/**
 * A count and order-independent hash of one node's routes in a realm. Each callee and each
 * subscribed topic or pattern adds a hash of its URI. Thread-safe.
 */
public final class RouteDigest {
    private static final long FACTOR = 0xd6e8feb86659fd93L;

    private long count;
    private long digest;

    /** An immutable digest value. */
    public record Snapshot(long count, long digest) {
        public Snapshot minus(Snapshot other) {
            return new Snapshot(count - other.count, digest - other.digest);
        }

        public boolean isZero() {
            return count == 0 && digest == 0;
        }
    }

    /** Adjusts the digest for a route. Reserved procedures exist on every node and are excluded. */
    public synchronized void add(RouteEntry entry, int delta) {
        if (delta != 0 && !(entry.isRegistration() && entry.uri().isReserved())) {
            count += delta;
            digest += delta * digest(entry);
        }
    }

    /** Computes a hash that, unlike {@code Uri.hashCode()}, is identical on all nodes. */
    private static long digest(RouteEntry entry) {
        long kind = entry.match().ordinal() * 2L + (entry.isRegistration() ? 1 : 0);
        long mixed = (entry.uri().toString().hashCode() * 8L + kind + 1) * FACTOR;
        return (mixed ^ mixed >>> 32) * FACTOR;
    }

    public synchronized Snapshot snapshot() {
        return new Snapshot(count, digest);
    }
}
