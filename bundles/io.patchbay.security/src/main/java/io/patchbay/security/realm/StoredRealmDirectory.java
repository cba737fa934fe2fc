package io.patchbay.security.realm;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.realm.RealmDirectory;
import io.patchbay.api.realm.RealmSecurity;
import io.patchbay.api.store.Change;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.SecurityRepository;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The active realms and their listeners, kept in sync with the store. A realm with an unreadable
 * record is closed, because the remaining records might allow too much. Users are not cached, as
 * there may be millions. Thread-safe.
 */
public final class StoredRealmDirectory implements RealmDirectory, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredRealmDirectory.class);
    private static final Set<String> CACHED_MAPS =
            Set.of(RecordId.REALMS, RecordId.GROUPS, RecordId.SOURCES, RecordId.GRANTS);

    private final SecurityRepository repository;
    private final LoginAttemptFactory loginFactory;
    private final DynamicAuthorizer authorizer;
    private final ListenerRegistration storeRegistration;
    private final Map<Uri, RealmRecordCache> contents = new HashMap<>();
    private final Map<Uri, RealmSnapshot> states = new HashMap<>();
    private final Map<Uri, StoredRealmSecurity> realms = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final List<UserListener> userListeners = new CopyOnWriteArrayList<>();

    /** A listener for user changes. Called by one thread at a time; must not block. */
    @FunctionalInterface
    public interface UserListener {
        /**
         * Called after a user was changed or deleted.
         *
         * @param realm the realm that stores the user, which may be the SSO realm of the affected
         *     realm
         */
        void onUserChanged(StoredRealmSecurity security, Uri realm, String username);
    }

    /**
     * Loads the realms from the store.
     *
     * @param authorizer calls the realms' dynamic authorizers
     */
    public StoredRealmDirectory(
            SecurityRepository repository,
            LoginAttemptFactory loginFactory,
            DynamicAuthorizer authorizer) {
        this.repository = repository;
        this.loginFactory = loginFactory;
        this.authorizer = authorizer;
        synchronized (this) {
            // Concurrent changes block until loading ends; those already loaded are applied again.
            this.storeRegistration = repository.listen(this::onCommit);
            CACHED_MAPS.forEach(this::load);
            refresh(new LinkedHashSet<>(contents.keySet()));
        }
    }

    private void load(String map) {
        repository.forEach(map, "", (id, value) -> contents(id.realm()).apply(id.put(value)));
        for (RecordId id : repository.corruptIds(map)) {
            LOG.error("Security record {} is corrupt; closing its realm", id);
            contents(id.realm()).markUnreadable(id);
        }
    }

    private RealmRecordCache contents(Uri realm) {
        return contents.computeIfAbsent(realm, key -> new RealmRecordCache());
    }

    @Override
    public synchronized ListenerRegistration watch(Listener listener) {
        listener.onSnapshot(List.<RealmSecurity>copyOf(realms.values()));
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Adds a listener for all subsequent user changes, regardless of their origin. */
    public void addUserListener(UserListener listener) {
        userListeners.add(listener);
    }

    /** Returns the security policy of a realm, or empty if the realm is not active. */
    public Optional<StoredRealmSecurity> find(Uri realm) {
        return Optional.ofNullable(realms.get(realm));
    }

    public Collection<StoredRealmSecurity> realms() {
        return realms.values();
    }

    /**
     * Returns whether sessions may outlive the tickets and tokens of the issuing realm. Expired
     * records must then be kept, because removing one revokes it.
     */
    public boolean keepsExpiredSessions(Uri issuer) {
        return realms().stream()
                .anyMatch(
                        realm ->
                                realm.usesUsersOf(issuer) && !realm.policy().closesOnTokenExpiry());
    }

    private synchronized void onCommit(List<Change> changes) {
        var changedRealms = new LinkedHashSet<Uri>();
        for (Change change : changes) {
            RecordId id = RecordId.of(change);
            if (CACHED_MAPS.contains(change.map())) {
                contents(id.realm()).apply(change);
                changedRealms.add(id.realm());
            }
        }
        refresh(changedRealms);
        for (Change change : changes) {
            if (change.map().equals(RecordId.USERS)) {
                userChanged(RecordId.of(change));
            }
        }
    }

    private void userChanged(RecordId user) {
        for (StoredRealmSecurity security : realms.values()) {
            if (security.usesUsersOf(user.realm())) {
                security.userChanged(user.name());
                listeners.forEach(listener -> listener.userChanged(security, user.name()));
                userListeners.forEach(
                        listener -> listener.onUserChanged(security, user.realm(), user.name()));
            }
        }
    }

    private void refresh(Set<Uri> changedRealms) {
        changedRealms.forEach(this::rebuildState);
        var affectedRealms = new LinkedHashSet<Uri>(changedRealms);
        states.values().stream()
                .filter(state -> changedRealms.contains(state.realm().prototypeUri()))
                .forEach(state -> affectedRealms.add(state.realm().uri()));
        affectedRealms.forEach(this::reconcile);
    }

    private void rebuildState(Uri realm) {
        RealmRecordCache realmContents = contents(realm);
        RealmSnapshot state = realmContents.state();
        if (state == null) {
            states.remove(realm);
        } else {
            states.put(realm, state);
        }
        if (!realmContents.unreadable().isEmpty()) {
            LOG.error("Realm {} is closed because some of its records cannot be read", realm);
        }
        if (realmContents.isEmpty()) {
            contents.remove(realm);
        }
    }

    private void reconcile(Uri realm) {
        RealmSnapshot state = states.get(realm);
        Uri prototypeUri = state == null ? null : state.realm().prototypeUri();
        RealmSnapshot prototype = prototypeUri == null ? null : states.get(prototypeUri);
        if (state == null || (prototypeUri != null && prototype == null)) {
            close(realm);
        } else {
            openOrUpdate(state, prototype);
        }
    }

    private void close(Uri realm) {
        StoredRealmSecurity removed = realms.remove(realm);
        if (removed != null) {
            removed.close();
            listeners.forEach(listener -> listener.removed(removed));
        }
    }

    private void openOrUpdate(RealmSnapshot state, @Nullable RealmSnapshot prototype) {
        StoredRealmSecurity existing = realms.get(state.realm().uri());
        if (existing == null) {
            StoredRealmSecurity created =
                    new StoredRealmSecurity(
                            repository.generation(state.realm().uri()),
                            state,
                            prototype,
                            repository,
                            repository::isRevoked,
                            loginFactory,
                            authorizer,
                            this::find);
            realms.put(created.uri(), created);
            listeners.forEach(listener -> listener.changed(created));
        } else {
            existing.update(state, prototype);
            listeners.forEach(listener -> listener.changed(existing));
        }
    }

    /** Returns the account with the given username or alias if it is enabled. */
    public Optional<Account> enabledAccount(Uri realm, String username) {
        return account(realm, username).filter(Account::isEnabled);
    }

    @Override
    public void close() {
        storeRegistration.close();
    }

    /** Returns the account with exactly this username, ignoring aliases. */
    public Optional<Account> exactAccount(Uri realm, String username) {
        return find(realm).flatMap(security -> security.exactAccount(username));
    }

    /** Returns the account with the given username or alias. */
    public Optional<Account> account(Uri realm, String authid) {
        return find(realm).flatMap(security -> security.account(authid));
    }
}
