package io.patchbay.core.dealer;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.registry.MatchCandidates;
import io.patchbay.core.registry.UriPattern;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Supplier;

/**
 * Finds registrations in the route summaries of the peers. One that is called is cached in the
 * registry, where it keeps the state of its load balancer and follows route updates. The cache
 * evicts in FIFO order. Thread-safe.
 */
final class RemoteRegistrations {
    static final String INCOMPLETE =
            "this node has no memory for all registrations of the other nodes";

    private static final int MIN_CACHED = 16;

    private final RouteRegistry<Registration> registry;
    private final Supplier<RemoteDealer[]> peers;
    private final MemoryAccount cacheMemory;
    private final SequencedSet<UriPattern> cache = new LinkedHashSet<>();
    private volatile boolean hasEvicted;

    RemoteRegistrations(
            RouteRegistry<Registration> registry,
            Supplier<RemoteDealer[]> peers,
            MemoryBudget memory) {
        this.registry = registry;
        this.peers = peers;
        this.cacheMemory = memory.openUnsheddable("the called registrations of other nodes");
    }

    void releaseMemory() {
        cacheMemory.close();
    }

    /**
     * Returns the best match of a procedure on any connected node, or {@code null}.
     *
     * @param known the best match in the registry, or {@code null}
     */
    @Nullable Registration bestMatch(Uri procedure, @Nullable Registration known) {
        UriPattern best = peers.get().length == 0 ? null : bestRemoteMatch(procedure);
        if (best == null || (known != null && !best.precedes(known.pattern()))) {
            return known;
        }
        Registration loaded = cache(best);
        return loaded == null ? known : loaded;
    }

    private @Nullable UriPattern bestRemoteMatch(Uri procedure) {
        var candidates = new MatchCandidates(procedure);
        UriPattern best = null;
        for (RemoteDealer peer : peers.get()) {
            UriPattern match =
                    peer.isDisconnected()
                            ? null
                            : peer.routes().registrations().bestMatch(candidates);
            if (match != null && (best == null || match.precedes(best))) {
                best = match;
            }
        }
        return best;
    }

    /** Returns the entry, or {@code null} if its routes have just been withdrawn. */
    private @Nullable Registration cache(UriPattern pattern) {
        Uri uri = pattern.uri();
        Registration entry =
                registry.update(
                        pattern.match(),
                        uri,
                        id -> new Registration(id, uri, pattern.match(), InvocationPolicy.SINGLE),
                        registration -> {
                            load(registration);
                            registration.isCached = true;
                            if (!registration.isEmpty()) {
                                add(pattern);
                            }
                        });
        if (entry != null && hasEvicted) {
            entry.randomizeRotation();
        }
        // Evicting two lets the cache shrink, and keeps the cost of a call constant.
        evictIfFull();
        evictIfFull();
        return entry;
    }

    private void add(UriPattern pattern) {
        synchronized (cache) {
            if (cache.add(pattern)) {
                cacheMemory.adjust(RouteRegistry.sizeOf(pattern.uri()));
            }
        }
    }

    private void remove(UriPattern pattern) {
        synchronized (cache) {
            if (cache.remove(pattern)) {
                cacheMemory.adjust(-RouteRegistry.sizeOf(pattern.uri()));
            }
        }
    }

    private void evictIfFull() {
        UriPattern oldest;
        synchronized (cache) {
            if (cache.size() <= MIN_CACHED
                    || cacheMemory.bytes() <= cacheMemory.threshold(Use.STATE)) {
                return;
            }
            oldest = cache.getFirst();
            remove(oldest);
        }
        hasEvicted = true;
        registry.update(
                oldest.match(), oldest.uri(), null, registration -> registration.isCached = false);
    }

    /** Stops caching an entry without remote callees. Requires the registry entry lock. */
    void evictIfUnused(Registration registration) {
        if (registration.isCached
                && registration.calleeCount() == registration.localCalleeCount()) {
            registration.isCached = false;
            remove(registration.pattern());
        }
    }

    /**
     * Adds the callees of all connected peers to an entry that has just been created. Requires the
     * registry entry lock. The entry must have its ID already, so that the scan after the loss of a
     * peer cannot miss it.
     */
    void load(Registration registration) {
        RemoteDealer[] all = peers.get();
        if (all.length == 0 || registration.calleeCount() > 0) {
            return;
        }
        UriPattern pattern = registration.pattern();
        for (RemoteDealer peer : all) {
            RouteEntry route = peer.routes().registrations().registration(pattern);
            if (route != null && !peer.isDisconnected()) {
                registration.applyRouteUpdate(peer, route);
            }
        }
    }

    /**
     * Returns whether a peer may have callees that the entry does not list. The routes of an entry
     * with local callees are always recorded. A suspended peer counts, because it will not send its
     * routes again.
     */
    boolean mayLackCallees(Registration entry) {
        if (entry.hasLocalSessions() || !hasIncompletePeer() || entry.uri().isReserved()) {
            return false;
        }
        UriPattern pattern = entry.pattern();
        return Arrays.stream(peers.get())
                .anyMatch(peer -> !peer.isLost() && peer.routes().registrations().mayLack(pattern));
    }

    boolean hasIncompletePeer() {
        for (RemoteDealer peer : peers.get()) {
            if (!peer.routes().registrations().isComplete()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the registration to call while summaries are incomplete. Unless the known match is
     * exact, the call is first offered to each peer that may have a better one.
     *
     * @param known the best known match, or {@code null}
     * @throws UnknownRoutesException if the right callee cannot be determined
     */
    @Nullable Registration speculate(
            Uri procedure, @Nullable Registration known, CallOptions options)
            throws UnknownRoutesException {
        if (known != null && known.dependsOnAllCallees(options) && mayLackCallees(known)) {
            throw new UnknownRoutesException();
        }
        if (known != null && known.match() == MatchPolicy.EXACT) {
            return known;
        }
        List<RemoteDealer> incomplete =
                Arrays.stream(peers.get())
                        .filter(peer -> !peer.routes().registrations().isComplete())
                        .filter(RemoteDealer::isReachable)
                        .toList();
        Registration first = known;
        for (RemoteDealer peer : incomplete) {
            if (peer.routes().registrations().lacksPatterns()) {
                // A peer can rank its own patterns, but not against those of another node.
                if (first != null) {
                    throw new UnknownRoutesException();
                }
                first = Registration.speculative(procedure, peer, Speculation.BEST_MATCH);
            }
        }
        for (RemoteDealer peer : incomplete) {
            if (!peer.routes().registrations().lacksPatterns()) {
                first = Registration.speculative(procedure, peer, new Speculation(true, first));
            }
        }
        return first;
    }

    /** Reports that a route for which there is no memory could change the choice of a callee. */
    static final class UnknownRoutesException extends Exception {
        private static final long serialVersionUID = 1;

        UnknownRoutesException() {
            super(INCOMPLETE, null, false, false);
        }
    }
}
