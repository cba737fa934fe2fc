package io.patchbay.core.remote;

import io.patchbay.core.registry.UriPattern;
import io.patchbay.support.memory.MemoryBudget;

/**
 * The routes that one peer has advertised in one realm. Reads are thread-safe; writes are confined
 * to the event loop of the peer's control channel.
 */
public final class PeerRoutes {
    /** The size of a registration, which is larger than that of a subscription. */
    private static final int ROUTE_BYTES = 28;

    private final MemoryBudget budget;
    private final RouteSummary subscriptions;
    private final RouteSummary registrations;
    private final RouteDigest digest = new RouteDigest();

    public PeerRoutes(MemoryBudget budget, String node) {
        this.budget = budget;
        this.subscriptions = new RouteSummary(false, budget, "the subscriptions of node " + node);
        this.registrations = new RouteSummary(true, budget, "the registrations of node " + node);
    }

    public RouteSummary subscriptions() {
        return subscriptions;
    }

    public RouteSummary registrations() {
        return registrations;
    }

    /** Returns the digest of the routes that are recorded. */
    public RouteDigest digest() {
        return digest;
    }

    public long size() {
        return (long) subscriptions.size() + registrations.size();
    }

    public boolean isComplete() {
        return subscriptions.isComplete() && registrations.isComplete();
    }

    /**
     * Adds, changes or withdraws a route.
     *
     * @return {@code false} if there is no memory for it
     */
    public boolean apply(RouteEntry route) {
        RouteSummary summary = route.isRegistration() ? registrations : subscriptions;
        var pattern = UriPattern.of(route.match(), route.uri());
        int previousCount = summary.count(pattern);
        boolean isRecorded = summary.apply(pattern, route);
        if (isRecorded) {
            digest.add(route, route.count() - previousCount);
        }
        return isRecorded;
    }

    /** Returns whether a copy with that many more routes is likely to fit beside this one. */
    public boolean hasRoomForCopy(long moreRoutes) {
        long bytes = subscriptions.bytes() + registrations.bytes() + moreRoutes * ROUTE_BYTES;
        return bytes <= RouteSummary.roomForSubscriptions(budget);
    }

    /** Stops charging the routes. Idempotent. */
    public void releaseMemory() {
        subscriptions.releaseMemory();
        registrations.releaseMemory();
    }
}
