package io.patchbay.core.remote;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.time.Instant;
import java.util.List;

/**
 * A subscription or registration. Its local state is advertised to the other nodes as a route.
 * Writes require the registry entry lock; reads are thread-safe.
 */
public abstract class RegistryEntry {
    private final long id;
    private final MatchPolicy match;
    private final long createdMillis;

    /** Whether the realm is charged for this entry because another node has advertised it. */
    boolean isChargedAsRoute;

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

    /** Returns whether the entry is unused on all nodes and can be removed. */
    public abstract boolean isEmpty();

    /** Returns the current local state. */
    public abstract RouteEntry localRoute();

    /** Returns whether this node has callees or subscribers. */
    public abstract boolean hasLocalSessions();

    /** Returns whether the given peer has callees or subscribers. */
    public abstract boolean hasRouteTo(RemoteRealm remoteRealm);

    /** Returns the sorted names of the other nodes that have callees or subscribers. */
    public abstract List<String> remoteNodes();
}
