package io.patchbay.core.remote;

/** The other nodes, as seen by the broker and dealer of one realm. Thread-safe. */
public interface RealmPeers {
    /** Returns the views of the realm on all connected peers. */
    RemoteRealm[] remoteRealms();

    /**
     * Returns the views on the peers that have advertised routes, including suspended ones. Does
     * not block. The array must not be modified.
     */
    RemoteRealm[] advertisingRealms();

    /**
     * Advertises a changed local route. Requires the registry entry lock.
     *
     * @param delta the change in the route's local count
     */
    void onRouteChanged(RegistryEntry entry, int delta);
}
