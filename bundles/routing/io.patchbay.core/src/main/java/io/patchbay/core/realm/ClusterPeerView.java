package io.patchbay.core.realm;

import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.spi.cluster.Node;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/** The other nodes, as seen by the realms. Thread-safe. */
public interface ClusterPeerView {
    String localNodeName();

    /** Returns the connected node with the given name, or {@code null}. */
    @Nullable Node node(String name);

    /** Returns the views of the realm on all connected peers. */
    RemoteRealm[] remoteRealms(Realm realm);

    /**
     * Updates the realm's digest and advertises a changed route. Requires the registry entry lock.
     *
     * @param delta the change in the route's local count
     */
    void onRouteChanged(Realm realm, RegistryEntry entry, int delta);

    /**
     * Returns a future that completes when each peer has applied the route changes so far, or has
     * turned out to be unreachable or too slow.
     */
    CompletableFuture<Void> whenRoutesApplied();

    /** Requests the routes of a newly opened realm from all peers. */
    void onRealmOpened(Realm realm);

    /** Discards the remote views of a closed realm. */
    void onRealmClosed(Realm realm);
}
