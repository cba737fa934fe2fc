package io.patchbay.core.remote;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.registry.FingerprintIndex;
import io.patchbay.core.registry.MatchCandidates;
import io.patchbay.core.registry.UriPattern;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Either the subscriptions or the registrations of one peer in one realm, with fingerprints in
 * place of their URIs. A route for which there is no memory makes the summary <em>incomplete</em>:
 * the peer may then have routes that are not known. Thread-safe; reads are lock-free.
 */
public final class RouteSummary {
    private static final InvocationPolicy[] POLICIES = InvocationPolicy.values();
    private static final int SHARDED_ROUTE_BYTES = 96;

    /** The size of a registration, which is larger than that of a subscription. */
    private static final int ROUTE_BYTES = 28;

    /** A summary may use the reserve while it is smaller than this fraction of what is left. */
    private static final int RESERVE_DIVISOR = 8;

    // The positions of a registration's values. A subscription has none.
    private static final int REGISTERED_MICROS = 0;
    private static final int COUNT_AND_POLICY = 1;

    private final boolean holdsRegistrations;
    private final FingerprintIndex index;
    private final Map<Long, List<String>> shardKeys;
    private final MemoryBudget budget;
    private final MemoryBudget reserve;
    private final String owner;
    private final MemoryAccount memory;
    private final MemoryAccount reserveMemory;
    private long bytes;
    private volatile boolean lacksExact;
    private volatile boolean lacksPatterns;

    // The routes that were rejected since the last refill began.
    private long rejectedExact;
    private long rejectedPatterns;

    /** How often the estimate of the missing routes has been halved since then. */
    private int halvings;

    RouteSummary(boolean holdsRegistrations, RealmMemory realm, String owner) {
        this.holdsRegistrations = holdsRegistrations;
        this.index = new FingerprintIndex(holdsRegistrations ? 2 : 0);
        this.shardKeys = new ConcurrentHashMap<>();
        this.budget = realm.remoteRoutes();
        this.reserve = realm.routeReserve();
        this.owner = owner;
        this.memory = budget.openUnsheddable(owner);
        this.reserveMemory = reserve.openUnsheddable(owner);
    }

    /** Shares the routes of a complete summary and takes over its charge. */
    RouteSummary(RouteSummary previous) {
        this.holdsRegistrations = previous.holdsRegistrations;
        this.index = previous.index;
        this.shardKeys = previous.shardKeys;
        this.budget = previous.budget;
        this.reserve = previous.reserve;
        this.owner = previous.owner;
        this.memory = budget.openUnsheddable(owner);
        this.reserveMemory = reserve.openUnsheddable(owner);
        this.bytes = previous.bytes();
        previous.releaseMemory();
        memory.adjust(bytes);
    }

    public int size() {
        return index.size();
    }

    public boolean isComplete() {
        return !lacksExact && !lacksPatterns;
    }

    /** Returns whether a prefix or wildcard route did not fit. */
    public boolean lacksPatterns() {
        return lacksPatterns;
    }

    /** Returns whether the peer may have the route, although it is not known. */
    public boolean mayLack(UriPattern pattern) {
        boolean hasRejected = pattern.match() == MatchPolicy.EXACT ? lacksExact : lacksPatterns;
        return hasRejected && !contains(pattern);
    }

    public boolean contains(UriPattern pattern) {
        return index.contains(pattern);
    }

    /** Returns whether the peer may have a route that matches. */
    public boolean mayMatch(MatchCandidates candidates) {
        return !isComplete() || bestMatch(candidates) != null;
    }

    /** Returns the known route that matches best, or {@code null}. */
    public @Nullable UriPattern bestMatch(MatchCandidates candidates) {
        return index.findMatch(candidates, pattern -> true);
    }

    /** Visits the known routes that match. */
    public void forEachMatch(MatchCandidates candidates, Consumer<UriPattern> consumer) {
        index.findMatch(
                candidates,
                pattern -> {
                    consumer.accept(pattern);
                    return false;
                });
    }

    /** Returns the shard keys of a subscription. */
    public List<String> shardKeys(UriPattern pattern) {
        return shardKeys.getOrDefault(pattern.fingerprint(), List.of());
    }

    /** Returns the route of a registration, or {@code null} if it is unknown. */
    public @Nullable RouteEntry registration(UriPattern pattern) {
        long[] values = index.get(pattern);
        if (values == null) {
            return null;
        }
        return new RouteEntry(
                true,
                pattern.match(),
                pattern.uri(),
                POLICIES[(byte) values[COUNT_AND_POLICY]],
                count(values),
                values[REGISTERED_MICROS],
                List.of());
    }

    /** Returns the {@link RouteEntry#count} of a route, or 0 if it is unknown. */
    int count(UriPattern pattern) {
        long[] values = index.get(pattern);
        return values == null ? 0 : count(values);
    }

    private int count(long[] values) {
        return holdsRegistrations ? (int) (values[COUNT_AND_POLICY] >>> Byte.SIZE) : 1;
    }

    /**
     * Adds, changes or withdraws a route.
     *
     * @param isRequired whether to record the route even if the budget is full
     * @return {@code false} if there is no memory for it
     */
    synchronized boolean apply(UriPattern pattern, RouteEntry route, boolean isRequired) {
        if (route.count() == 0) {
            remove(pattern);
            return true;
        }
        long growth =
                (contains(pattern) ? 0 : index.bytesToAdd(pattern))
                        + sizeOf(route.shardKeys())
                        - sizeOf(shardKeys(pattern));
        if (growth <= 0 || isRequired) {
            adjust(growth);
        } else if (tryReserve(pattern, growth)) {
            bytes += growth;
        } else {
            onRejected(pattern);
            // Events for a stale key would reach nobody, whereas a missing one causes duplicates.
            adjust(-sizeOf(shardKeys(pattern)));
            shardKeys.remove(pattern.fingerprint());
            return false;
        }
        if (route.shardKeys().isEmpty()) {
            shardKeys.remove(pattern.fingerprint());
        } else {
            shardKeys.put(pattern.fingerprint(), route.shardKeys());
        }
        index.put(pattern, values(route));
        return true;
    }

    private void adjust(long delta) {
        bytes += delta;
        long returned = Math.clamp(-delta, 0, reserveMemory.bytes());
        if (returned > 0) {
            reserveMemory.adjust(-returned);
        }
        memory.adjust(delta + returned);
    }

    private void onRejected(UriPattern pattern) {
        if (pattern.match() == MatchPolicy.EXACT) {
            rejectedExact++;
            lacksExact = true;
        } else {
            rejectedPatterns++;
            lacksPatterns = true;
        }
    }

    /**
     * Returns whether there is likely to be room for the routes that did not fit. Each call halves
     * the estimate of missing registrations, because they may all have been withdrawn, and requests
     * are refused until a refill.
     *
     * @param limit an upper bound of their number, because some may have been withdrawn
     */
    synchronized boolean canRefill(long limit) {
        long room = holdsRegistrations ? Math.max(ownRoom(), reserveRoom()) : spareRoom(budget);
        long missing = Math.min(limit, rejectedExact + rejectedPatterns) >> halvings;
        if (holdsRegistrations && !isComplete() && missing > 1) {
            halvings++;
        }
        return !isComplete() && Math.max(1, missing) * ROUTE_BYTES <= room;
    }

    synchronized void startRefill() {
        rejectedExact = 0;
        rejectedPatterns = 0;
        halvings = 0;
    }

    synchronized void endRefill() {
        lacksExact = rejectedExact > 0;
        lacksPatterns = rejectedPatterns > 0;
    }

    private long ownRoom() {
        return memory.threshold(Use.STATE) - memory.bytes();
    }

    /** Incomplete registrations make a realm refuse requests, which no other realm may cause. */
    private long reserveRoom() {
        return (reserve.available(Use.STATE) + reserveMemory.bytes()) / RESERVE_DIVISOR - bytes;
    }

    private boolean tryReserve(UriPattern pattern, long growth) {
        if (holdsRegistrations && growth > ownRoom() && growth <= reserveRoom()) {
            return reserveMemory.reserve(growth);
        }
        // An unknown pattern affects the most calls, so it may take what the threshold leaves.
        boolean hasPriority = holdsRegistrations && pattern.match() != MatchPolicy.EXACT;
        if (hasPriority && growth <= budget.available(Use.STATE)) {
            return memory.reserve(growth);
        }
        if (holdsRegistrations || growth <= spareRoom(budget)) {
            return memory.tryReserve(growth, Use.STATE);
        }
        memory.report(PressureAction.REFUSE);
        return false;
    }

    /**
     * Returns the room for subscriptions and for other state whose lack only costs traffic. The
     * last quarter of the budget is for registrations.
     */
    public static long spareRoom(MemoryBudget budget) {
        return budget.available(Use.STATE) - budget.limit() / 4;
    }

    @SuppressWarnings("EnumOrdinal") // an index into an array of this process
    private long[] values(RouteEntry route) {
        long countAndPolicy = ((long) route.count() << Byte.SIZE) | route.policy().ordinal();
        return holdsRegistrations
                ? new long[] {route.registeredMicros(), countAndPolicy}
                : new long[0];
    }

    private void remove(UriPattern pattern) {
        if (index.remove(pattern)) {
            adjust(-index.bytesToAdd(pattern) - sizeOf(shardKeys(pattern)));
            shardKeys.remove(pattern.fingerprint());
        }
    }

    private static long sizeOf(List<String> keys) {
        return keys.isEmpty() ? 0 : SHARDED_ROUTE_BYTES + DecodeBudget.sizeOf(keys);
    }

    /** Returns the size in bytes, also after {@link #releaseMemory}. */
    public synchronized long bytes() {
        return bytes;
    }

    /** Stops charging the summary. Idempotent. */
    public void releaseMemory() {
        memory.close();
        reserveMemory.close();
    }
}
