package io.patchbay.spi.realm;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The directory of all realms. This singleton OSGi service is registered once all realms are
 * loaded. Thread-safe.
 *
 * <p>If the service is unregistered, the core authorizes nothing until it has another directory.
 */
@ProviderType
public interface RealmDirectory {
    /** The master realm, from which the other realms are managed. */
    Uri MASTER = Uri.of(MasterRealm.URI);

    /** The identity with which the router calls dynamic authenticators and authorizers. */
    Identity AUTH_CALLER =
            new Identity("patchbay", Identity.TRUSTED, "local", "static", Dict.EMPTY);

    /**
     * Adds a listener, which immediately receives a snapshot of all realms and then every change.
     */
    ListenerRegistration watch(Listener listener);

    /**
     * Creates a missing realm for a joining client, if automatic creation is allowed. Listeners are
     * notified before the stage completes. The stage never fails.
     *
     * @param client the connection against which the attempt is counted
     * @return whether the realm now exists
     */
    default CompletionStage<Boolean> autoCreate(Uri realm, ConnectionInfo client) {
        return CompletableFuture.completedStage(false);
    }

    /**
     * Returns whether the store records the deletion of a realm. Does not block.
     *
     * @param generation see {@link RealmSecurity#generation}
     * @return empty if the store has neither that generation nor its deletion marker, for example
     *     after a restore or after the URI was used again
     */
    default Optional<Boolean> isDeleted(Uri realm, long generation) {
        return Optional.empty();
    }

    /** A listener for realm changes. Called by one thread at a time; must not block. */
    @ConsumerType
    interface Listener {
        /** Receives the complete set of realms. Any realm that is not in it has been removed. */
        void onSnapshot(Collection<RealmSecurity> realms);

        /** Called when a realm is created or its rules change. */
        void changed(RealmSecurity realm);

        /** Called when a realm is removed. */
        void removed(RealmSecurity realm);

        /** Called when a user of the realm changes, for example in group membership. */
        default void userChanged(RealmSecurity realm, String username) {}
    }
}
