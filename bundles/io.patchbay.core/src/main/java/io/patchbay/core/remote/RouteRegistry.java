package io.patchbay.core.remote;

import io.patchbay.core.registry.UriRegistry;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.LongFunction;

/** A registry of subscriptions or registrations that removes entries once they are empty. */
public final class RouteRegistry<E extends RegistryEntry> extends UriRegistry<E> {
    /**
     * The measured size of an entry with one session and its index slots, without the URI's text.
     */
    private static final int ENTRY_BYTES = 360;

    private final MemoryAccount routes;

    public RouteRegistry(Uri realm, MemoryBudget memory) {
        super(realm);
        this.routes = memory.openUnsheddable("the routes of other nodes");
    }

    /** Returns the estimated size in bytes of a subscription or registration. */
    public static long sizeOf(Uri uri) {
        return ENTRY_BYTES + DecodeBudget.sizeOf(uri.toString());
    }

    /** Releases the ID and the memory of an entry that is being removed. Requires its lock. */
    public void release(E entry, IdSource ids) {
        ids.release(entry.id());
        if (entry.isChargedAsRoute) {
            routes.adjust(-sizeOf(entry.uri()));
        }
    }

    /** Releases the memory of all routes, because the realm is closing. */
    public void releaseMemory() {
        routes.close();
    }

    /**
     * Changes an entry under its lock.
     *
     * @param factory creates an absent entry from its ID; if {@code null}, nothing happens to one
     * @return the entry, or {@code null} if it is absent afterwards
     */
    public @Nullable E update(
            MatchPolicy match, Uri uri, @Nullable LongFunction<E> factory, Consumer<E> change) {
        return compute(
                match,
                uri,
                (existing, ids) -> {
                    E entry = existing == null && factory != null ? ids.create(factory) : existing;
                    if (entry != null) {
                        change.accept(entry);
                        if (entry.isEmpty()) {
                            release(entry, ids);
                            return null;
                        }
                    }
                    return entry;
                });
    }

    /** Runs a change under the lock of an entry, unless its URI is no longer registered. */
    public void update(E entry, Runnable change) {
        update(entry.match(), entry.uri(), null, current -> change.run());
    }

    /**
     * Applies a route that another node has advertised or withdrawn.
     *
     * @return {@code false} if the route exceeds the registry's limits
     */
    public boolean update(RouteEntry route, LongFunction<E> factory, Consumer<E> change) {
        boolean isAccepted = accepts(route.match(), route.uri());
        if (isAccepted) {
            update(
                    route.match(),
                    route.uri(),
                    route.count() == 0 ? null : factory,
                    change.andThen(this::chargeRoute));
        }
        return isAccepted;
    }

    /**
     * Routes cannot be refused, but they leave less room for the realm's own sessions. That bounds
     * them, because every node applies the same rule.
     */
    private void chargeRoute(E entry) {
        if (!entry.isChargedAsRoute) {
            entry.isChargedAsRoute = true;
            routes.reserve(sizeOf(entry.uri()));
        }
    }
}
