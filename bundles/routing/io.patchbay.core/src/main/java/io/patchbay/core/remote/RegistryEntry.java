package io.patchbay.core.remote;

import io.patchbay.core.registry.UriPattern;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.time.Instant;

/**
 * A subscription or registration. Its local state is advertised to the other nodes as a route.
 * Writes require the registry entry lock; reads are thread-safe.
 */
public abstract class RegistryEntry {
    private final long id;
    private final MatchPolicy match;
    private final long createdMillis;

    protected RegistryEntry(long id, MatchPolicy match, long createdMillis) {
        this.id = id;
        this.match = match;
        this.createdMillis = createdMillis;
    }

    public final long id() {
        return id;
    }

    public final MatchPolicy match() {
        return match;
    }

    public final Instant created() {
        return Instant.ofEpochMilli(createdMillis);
    }

    /** Returns the topic, procedure or pattern. */
    public abstract Uri uri();

    public final UriPattern pattern() {
        return UriPattern.of(match, uri());
    }

    /** Returns whether the entry is unused and can be removed. */
    public abstract boolean isEmpty();

    /** Returns whether the entry only caches the routes of other nodes. */
    public boolean isRemoteOnly() {
        return false;
    }

    /** Returns the current local state. */
    public abstract RouteEntry localRoute();

    /** Returns whether this node has callees or subscribers. */
    public abstract boolean hasLocalSessions();
}
