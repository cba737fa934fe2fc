package io.patchbay.core.dealer;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.registry.MatchCandidates;
import io.patchbay.core.registry.UriPattern;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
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
     * Returns a registration for one call that tries each peer with an incomplete summary, or
     * {@code null} if there is no such peer.
     */
    @Nullable Registration speculate(Uri procedure) {
        List<RemoteDealer> incomplete =
                Arrays.stream(peers.get())
                        .filter(peer -> !peer.routes().registrations().isComplete())
                        .filter(RemoteDealer::isReachable)
                        .toList();
        return incomplete.isEmpty() ? null : Registration.speculative(procedure, incomplete);
    }
}
