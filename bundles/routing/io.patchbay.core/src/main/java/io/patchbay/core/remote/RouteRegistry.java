package io.patchbay.core.remote;

import io.patchbay.core.registry.UriRegistry;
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

    public RouteRegistry(Uri realm) {
        super(realm);
    }

    /** Returns the estimated size in bytes of a subscription or registration. */
    public static long sizeOf(Uri uri) {
        return ENTRY_BYTES + DecodeBudget.sizeOf(uri.toString());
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
                            ids.release(entry.id());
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
}
