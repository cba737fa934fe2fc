package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.PeerRoutes;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;

import java.util.Map;

/**
 * What a node keeps of a peer after their channels have closed, so that they need to exchange only
 * changes if the same process returns.
 *
 * @param log the local changes that the peer lacks
 * @param routes the peer's routes, which are not used meanwhile
 * @param memory the charge for the registrations; {@code MissedEvents} holds that for the
 *     subscriptions
 */
record SavedRoutes(
        Node node, RouteChangeLog log, Map<Realm, PeerRoutes> routes, MemoryAccount memory) {

    static SavedRoutes of(
            Node node, RouteChangeLog log, Map<Realm, PeerRoutes> routes, MemoryBudget budget) {
        MemoryAccount memory = budget.openUnsheddable("the saved routes of node " + node.name());
        for (PeerRoutes ofRealm : routes.values()) {
            RouteSummary registrations = ofRealm.registrations();
            registrations.releaseMemory();
            memory.adjust(registrations.bytes());
        }
        return new SavedRoutes(node, log, routes, memory);
    }
}
