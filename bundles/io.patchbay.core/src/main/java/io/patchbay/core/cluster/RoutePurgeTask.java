package io.patchbay.core.cluster;

import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;

import java.util.Iterator;
import java.util.function.BooleanSupplier;

/** Incrementally removes the routes of a disconnected node from a realm's registries. */
final class RoutePurgeTask implements BooleanSupplier {
    private static final int BATCH_SIZE = 500;

    private final PeerRealm remoteRealm;
    private final Realm realm;
    private final Iterator<Registration> registrations;
    private final Iterator<Subscription> subscriptions;

    RoutePurgeTask(PeerRealm remoteRealm) {
        this.remoteRealm = remoteRealm;
        this.realm = remoteRealm.realm();
        this.registrations = realm.dealer().registry().from(1);
        this.subscriptions = realm.broker().registry().from(1);
    }

    /** Processes one batch and returns whether more remain. */
    @Override
    public boolean getAsBoolean() {
        for (int i = 0; i < BATCH_SIZE; i++) {
            if (registrations.hasNext()) {
                realm.dealer().removeRoute(remoteRealm, registrations.next());
            } else if (subscriptions.hasNext()) {
                realm.broker().removeRoute(remoteRealm, subscriptions.next());
            } else {
                return false;
            }
        }
        return true;
    }
}
