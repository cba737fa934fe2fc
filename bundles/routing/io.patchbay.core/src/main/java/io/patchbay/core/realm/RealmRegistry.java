package io.patchbay.core.realm;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.LocalSessions.RealmListener;
import io.patchbay.api.session.Session;
import io.patchbay.core.broker.EventLogBinding;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.session.SessionTerminator;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The realms of this router. Applies the changes of a directory immediately, including to existing
 * sessions. Thread-safe.
 */
public final class RealmRegistry implements RealmDirectory.Listener, SessionTerminator {
    private final Map<Uri, Realm> realms = new ConcurrentHashMap<>();
    private final Map<Uri, Realm> byClusterName = new ConcurrentHashMap<>();
    private final ClusterPeerView peers;
    private final EventLogBinding eventLogs;
    private final Set<Runnable> loadCallbacks = ConcurrentHashMap.newKeySet();
    private final List<RealmListener> listeners = new CopyOnWriteArrayList<>();
    private final EventTapBinder taps = new EventTapBinder();
    private final Function<RealmSecurity, Realm> realmFactory;
    private volatile boolean loaded;

    /**
     * @param eventLogs the storage of the event history
     * @param listenerFactory creates a realm's listener, before its broker and dealer exist
     * @param metaFactory creates a realm's meta API, after its broker and dealer exist
     */
    public RealmRegistry(
            NodeMemory memory,
            EventLogBinding eventLogs,
            ClusterPeerView peers,
            Function<Realm, RealmEventListener> listenerFactory,
            Function<Realm, RealmMetaApi> metaFactory) {
        this.peers = peers;
        this.eventLogs = eventLogs;
        this.realmFactory =
                security ->
                        new Realm(
                                security,
                                memory.realm(security.uri()),
                                peers,
                                eventLogs,
                                listenerFactory,
                                metaFactory);
    }

    /** Finds a realm by URI, ignoring case. */
    public Optional<Realm> find(Uri uri) {
        Realm found = realms.get(uri);
        return Optional.ofNullable(found == null ? realms.get(lowerCase(uri)) : found);
    }

    /** Returns the realm with the given {@link Realm#clusterName}, or {@code null}. */
    public @Nullable Realm findByClusterName(Uri name) {
        return byClusterName.get(name);
    }

    private static Uri lowerCase(Uri uri) {
        return Uri.of(LetterCase.lower(uri.toString()));
    }

    /** Adds to the time that a realm has used on the event loops, unless it has been deleted. */
    public void countTaskTime(Uri uri, long nanos) {
        Realm realm = realms.get(uri);
        if (realm != null) {
            realm.policy().counters().taskNanos.add(nanos);
        }
    }

    public EventTapBinder taps() {
        return taps;
    }

    public Collection<Realm> all() {
        return realms.values();
    }

    /** Ends all sessions of all realms. */
    public void close() {
        realms.values().forEach(Realm::close);
    }

    /**
     * Adds a listener. It is notified immediately of all existing realms, and later of each realm
     * that opens or closes.
     */
    public synchronized ListenerRegistration watch(RealmListener listener) {
        realms.keySet().forEach(listener::opened);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public synchronized void changed(RealmSecurity security) {
        Realm existing = realms.get(security.uri());
        if (existing != null && existing.generation() != security.generation()) {
            removed(security); // the realm was replaced while no directory was available
            existing = null;
        }
        if (existing == null) {
            Realm realm = realmFactory.apply(security);
            taps.addRealm(realm);
            realms.put(security.uri(), realm);
            byClusterName.put(realm.clusterName(), realm);
            peers.onRealmOpened(realm);
            listeners.forEach(listener -> listener.opened(security.uri()));
        } else {
            existing.update(security);
        }
    }

    @Override
    public synchronized void removed(RealmSecurity security) {
        Realm removed = realms.remove(security.uri());
        if (removed != null) {
            byClusterName.remove(removed.clusterName());
            removed.close();
            taps.removeRealm(removed);
            peers.onRealmClosed(removed);
            removed.broker().setHistoryRules(List.of());
            listeners.forEach(listener -> listener.closed(security.uri()));
        }
    }

    @Override
    public void onSnapshot(Collection<RealmSecurity> snapshot) {
        snapshot.forEach(this::changed);
        Set<Uri> uris = snapshot.stream().map(RealmSecurity::uri).collect(Collectors.toSet());
        realms.values().stream()
                .filter(realm -> !uris.contains(realm.uri()))
                .forEach(realm -> removed(realm.security()));
        eventLogs.onRealmsLoaded();
        loaded = true;
        runLoadCallbacks();
    }

    @Override
    public void userChanged(RealmSecurity security, String username) {
        find(security.uri()).ifPresent(realm -> realm.userChanged(username));
    }

    /** Makes handshakes and the requests of untrusted sessions wait for the next snapshot. */
    public synchronized void suspend() {
        loaded = false;
        realms.values().forEach(Realm::suspend);
    }

    /** Returns whether the current directory has delivered its snapshot. */
    public boolean areLoaded() {
        return loaded;
    }

    /** Runs a task once the realms are loaded, either immediately or later on another thread. */
    public void whenLoaded(Runnable task) {
        loadCallbacks.add(task);
        if (loaded) {
            runLoadCallbacks();
        }
    }

    /** Removes a callback that has not run yet. */
    public void removeLoadCallback(Runnable task) {
        loadCallbacks.remove(task);
    }

    private void runLoadCallbacks() {
        for (Runnable task : loadCallbacks) {
            if (loadCallbacks.remove(task)) {
                task.run();
            }
        }
    }

    @Override
    public int terminate(Uri realm, Predicate<Session> filter, Uri reason, String message) {
        return find(realm)
                .map(found -> found.killSessions(filter, reason, Dict.of("message", message)))
                .orElse(0);
    }
}
