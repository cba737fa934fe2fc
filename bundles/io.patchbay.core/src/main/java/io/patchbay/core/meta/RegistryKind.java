package io.patchbay.core.meta;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.PeerRoutes;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.wamp.Uri;

/** The two registries of a realm, with their names in the management API and their node queries. */
@SuppressWarnings("ImmutableEnumChecker") // a Uri only caches its hash code
enum RegistryKind {
    REGISTRATION("registration", "callees"),
    SUBSCRIPTION("subscription", "subscribers");

    final String entryName;
    final String sessionsName;
    final Uri listQuery;
    final Uri getQuery;
    final Uri summaryQuery;

    RegistryKind(String entryName, String sessionsName) {
        this.entryName = entryName;
        this.sessionsName = sessionsName;
        this.listQuery = Uri.of("bondy." + entryName + ".list");
        this.getQuery = Uri.of("bondy." + entryName + ".get");
        this.summaryQuery = Uri.of("bondy." + entryName + ".summary");
    }

    UriRegistry<? extends RegistryEntry> registry(Realm realm) {
        return this == REGISTRATION ? realm.dealer().registry() : realm.broker().registry();
    }

    RouteSummary summary(PeerRoutes routes) {
        return this == REGISTRATION ? routes.registrations() : routes.subscriptions();
    }
}
