package io.patchbay.core.remote;

import io.patchbay.core.registry.UriPattern;
import io.patchbay.support.memory.RealmMemory;

/**
 * The routes that one peer has advertised in one realm. Reads are thread-safe; writes are confined
 * to the event loop of the peer's control channel.
 */
public final class PeerRoutes {
    private final RouteSummary subscriptions;
    private final RouteSummary registrations;
    private final RouteDigest digest;

    public PeerRoutes(RealmMemory memory, String node) {
        this.subscriptions = new RouteSummary(false, memory, "the subscriptions of node " + node);
        this.registrations = new RouteSummary(true, memory, "the registrations of node " + node);
        this.digest = new RouteDigest();
    }

    private PeerRoutes(PeerRoutes previous) {
        this.subscriptions = new RouteSummary(previous.subscriptions);
        this.registrations = new RouteSummary(previous.registrations);
        this.digest = previous.digest;
    }

    /**
     * Returns the same complete routes for a new owner. They are charged anew, and {@link
     * #releaseMemory} of this instance no longer affects them.
     */
    public PeerRoutes transfer() {
        return new PeerRoutes(this);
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
     * @param isRequired whether to record the route even if the budget is full
     * @return {@code false} if there is no memory for it
     */
    public boolean apply(RouteEntry route, boolean isRequired) {
        RouteSummary summary = route.isRegistration() ? registrations : subscriptions;
        var pattern = UriPattern.of(route.match(), route.uri());
        int previousCount = summary.count(pattern);
        boolean isRecorded = summary.apply(pattern, route, isRequired);
        if (isRecorded) {
            digest.add(route, route.count() - previousCount);
        }
        return isRecorded;
    }

    /**
     * Returns whether a snapshot is likely to complete the subscriptions or the registrations.
     *
     * @param missing the number of routes that the peer has more
     */
    public boolean canRefill(long missing) {
        return subscriptions.canRefill(missing) || registrations.canRefill(missing);
    }

    /** Prepares for a snapshot that adds the routes that did not fit. */
    public void startRefill() {
        subscriptions.startRefill();
        registrations.startRefill();
    }

    /** Marks the routes as complete if the whole snapshot has fitted. */
    public void endRefill() {
        subscriptions.endRefill();
        registrations.endRefill();
    }

    /** Stops charging the routes. Idempotent. */
    public void releaseMemory() {
        subscriptions.releaseMemory();
        registrations.releaseMemory();
    }
}
