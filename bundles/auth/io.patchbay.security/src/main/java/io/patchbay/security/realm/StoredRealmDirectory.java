package io.patchbay.security.realm;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.store.Change;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * The active realms and their listeners, kept in sync with the store. A realm is closed while the
 * remaining records might allow too much without an unreadable one, or while its records do not fit
 * into the heap. The master realm is locked instead, so that the records can be deleted. Users are
 * not cached, as there may be millions. Thread-safe.
 */
public final class StoredRealmDirectory implements RealmDirectory, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredRealmDirectory.class);

    /** More than the quota admits, so only records that bypassed it cause an eviction. */
    private static final long MAX_CACHED_BYTES = MemoryPolicy.STORED_RECORDS_CEILING.bytes();

    private final Quarantine quarantine = new Quarantine("security record");
    private final Set<Uri> evictedRealms = new LinkedHashSet<>();
    private final Set<Uri> changedRealms = new LinkedHashSet<>();
    private final long maxCachedBytes;
    private long cachedBytes;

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
        this(repository, loginFactory, authorizer, MAX_CACHED_BYTES);
    }

    StoredRealmDirectory(
            SecurityRepository repository,
            LoginAttemptFactory loginFactory,
            DynamicAuthorizer authorizer,
            long maxCachedBytes) {
        this.maxCachedBytes = maxCachedBytes;
        this.repository = repository;
        this.loginFactory = loginFactory;
        this.authorizer = authorizer;
        synchronized (this) {
            // Concurrent changes block until loading ends; those already loaded are applied again.
            this.storeRegistration = repository.listen(this::onCommit);
            load(null);
            Stream.concat(
                            repository.oversizedIds(RecordId.USERS).stream(),
                            repository.corruptIds(RecordId.USERS).stream())
                    .forEach(this::checkUser);
            refresh();
        }
    }

    /** Loads the records of a realm, or of all realms for {@code null}. */
    private void load(@Nullable Uri realm) {
        for (String map : RecordId.CACHED_MAPS) {

            repository.forEach(
                    map,
                    realm == null ? "" : realm.toString(),
                    (id, value) -> {
                        if (realm == null || id.realm().equals(realm)) {
                            apply(id.put(value));
                        }
                    });
            for (RecordId id : repository.corruptIds(map)) {
                changedRealms.add(id.realm());
                contents(id.realm()).markUnreadable(id, "it is corrupt");
            }
        }
    }

    /** Updates the cache of a realm, and evicts the largest cache if they no longer fit. */
    private void apply(Change change) {
        Uri realm = RecordId.of(change).realm();
        RealmRecordCache cache = contents(realm);
        cachedBytes -= cache.cachedBytes();
        cache.apply(change);
        cachedBytes += cache.cachedBytes();
        changedRealms.add(realm);
        while (cachedBytes > maxCachedBytes) {
            evict(
                    Collections.max(
                            contents.keySet(),
                            Comparator.comparingLong(uri -> contents(uri).cachedBytes())));
        }
    }

    private void evict(Uri realm) {
        cachedBytes -= contents(realm).cachedBytes();
        contents(realm).evict();
        evictedRealms.add(realm);
        changedRealms.add(realm);
        quarantine.add("realm " + realm, "its records do not fit into the heap of this node");
    }

    private void reloadEvictedRealms() {
        for (Uri realm : List.copyOf(evictedRealms)) {
            if (cachedBytes + contents(realm).bytes() <= maxCachedBytes) {
                evictedRealms.remove(realm);
                contents.remove(realm);
                quarantine.remove("realm " + realm);
                changedRealms.add(realm);
                load(realm);
            }
        }
    }

    private void checkUser(RecordId user) {
        if (repository.isUnreadableUser(user.realm(), user.name())) {
            quarantine.add(user.toString(), "it is corrupt, too large or invalid");
        } else {
            quarantine.remove(user.toString());
        }
    }

    private RealmRecordCache contents(Uri realm) {
        return contents.computeIfAbsent(realm, key -> new RealmRecordCache(quarantine, repository));
    }

    @Override
    public Optional<Boolean> isDeleted(Uri realm, long generation) {
        return repository.isDeleted(realm, generation);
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

    private synchronized void onCommit(List<Change> changes) {
        for (Change change : changes) {
            if (RecordId.CACHED_MAPS.contains(change.map())) {
                apply(change);
            }
        }
        reloadEvictedRealms();
        refresh();
        for (Change change : changes) {
            if (change.map().equals(RecordId.USERS)) {
                byte[] value = change.value();
                if (value != null && RecordLimits.isOversized(value)) {
                    checkUser(RecordId.of(change));
                } else {
                    quarantine.remove(RecordId.of(change).toString());
                }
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

    private void refresh() {
        changedRealms.forEach(this::rebuildState);
        var affectedRealms = new LinkedHashSet<Uri>(changedRealms);
        states.values().stream()
                .filter(state -> changedRealms.contains(state.realm().prototypeUri()))
                .forEach(state -> affectedRealms.add(state.realm().uri()));
        changedRealms.clear();
        affectedRealms.forEach(this::reconcile);
    }

    private void rebuildState(Uri realm) {
        RealmRecordCache realmContents = contents(realm);
        RealmSnapshot state = realmContents.state();
        if (realm.equals(MASTER) && realmContents.isIncomplete()) {
            state = RealmSnapshot.of(RealmRecord.lockedMaster(), List.of(), List.of(), List.of());
        }
        if (state == null) {
            states.remove(realm);
        } else {
            states.put(realm, state);
        }
        if (realmContents.isIncomplete()) {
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

    @Override
    public void close() {
        storeRegistration.close();
        quarantine.close();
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
