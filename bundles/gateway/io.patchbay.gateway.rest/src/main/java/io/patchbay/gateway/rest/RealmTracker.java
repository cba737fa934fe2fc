package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.LocalSessions.RealmListener;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Uri;

import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks which realms exist. Thread-safe. */
final class RealmTracker implements RealmListener, AutoCloseable {
    private final Collection<Uri> openRealms = ConcurrentHashMap.newKeySet();
    private final ListenerRegistration registration;

    RealmTracker(LocalSessions sessions) {
        registration = sessions.watch(this);
    }

    @Override
    public void opened(Uri realm) {
        openRealms.add(realm);
    }

    @Override
    public void closed(Uri realm) {
        openRealms.remove(realm);
    }

    /** Returns whether a realm is known not to exist, as opposed to not being loaded yet. */
    boolean isMissing(Uri realm) {
        return openRealms.contains(RealmDirectory.MASTER) && !openRealms.contains(realm);
    }

    /** Verifies that the realm of an API exists. */
    void requireRealm(CompiledApi api) {
        if (!openRealms.contains(api.realm())) {
            throw ConfigReader.at("", "/realm_uri", api.realm().toString())
                    .invalid("an existing realm");
        }
    }

    @Override
    public void close() {
        registration.close();
    }
}
