package io.patchbay.core.meta;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.PeerRoutes;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RouteSummary;

/** The two registries of a realm, with their names in the management API. */
enum RegistryKind {
    REGISTRATION("registration", "callees"),
    SUBSCRIPTION("subscription", "subscribers");

    final String entryName;
    final String sessionsName;

    RegistryKind(String entryName, String sessionsName) {
        this.entryName = entryName;
        this.sessionsName = sessionsName;
    }

    UriRegistry<? extends RegistryEntry> registry(Realm realm) {
        return this == REGISTRATION ? realm.dealer().registry() : realm.broker().registry();
    }

    RouteSummary summary(PeerRoutes routes) {
        return this == REGISTRATION ? routes.registrations() : routes.subscriptions();
    }
}
