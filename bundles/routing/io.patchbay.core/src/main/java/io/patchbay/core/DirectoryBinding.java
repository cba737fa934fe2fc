package io.patchbay.core;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/**
 * Feeds the realms from the current {@link RealmDirectory}. Thread-safe.
 *
 * <p>No realm opens before the bridge has attached its taps, so no event can miss them. Without a
 * directory the realms are suspended, and their sessions are closed after the handshake timeout.
 */
final class DirectoryBinding {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryBinding.class);

    private final RealmRegistry realms;
    private final HandshakeService handshakeService;
    private final RouterContext context;
    private final EventLoopExecutor loop;

    private volatile @Nullable RealmDirectory directory;
    private volatile boolean areTapsAttached;
    private volatile Runnable changeListener = () -> {};
    private @Nullable ListenerRegistration registration;
    private EventLoopExecutor.@Nullable Timer suspensionTimer;

    DirectoryBinding(
            RealmRegistry realms,
            HandshakeService handshakeService,
            RouterContext context,
            EventLoopExecutor loop) {
        this.realms = realms;
        this.handshakeService = handshakeService;
        this.context = context;
        this.loop = loop;
        realms.taps().whenAttached().thenRun(this::onTapsAttached);
    }

    /**
     * Sets a task that runs on the loop of the in-process sessions, now and whenever the realms
     * were loaded or suspended. It runs after the requests that those sessions made in response.
     */
    void setChangeListener(Runnable listener) {
        changeListener = listener;
        loop.execute(listener);
    }

    private synchronized void onTapsAttached() {
        areTapsAttached = true;
        watch();
    }

    synchronized void bind(RealmDirectory added) {
        stopWatching();
        directory = added;
        watch();
    }

    private void watch() {
        RealmDirectory current = directory;
        if (current != null && areTapsAttached) {
            cancelTimer();
            handshakeService.setRealmCreator(current::autoCreate);
            registration = current.watch(realms);
            loop.execute(changeListener);
        }
    }

    synchronized void unbind(RealmDirectory removed) {
        if (directory == removed) {
            close();
            realms.suspend();
            suspensionTimer =
                    loop.schedule(this::closeSuspendedSessions, context.limits().helloTimeout());
            loop.execute(changeListener);
        }
    }

    /** Removes all realms, because their records were discarded. */
    synchronized void discard() {
        close();
        Dict details = Dict.of("message", "this node is joining a cluster");
        realms.all()
                .forEach(
                        realm ->
                                realm.killSessions(
                                        session -> true, WampError.UNAVAILABLE, details));
        realms.onSnapshot(List.of());
        realms.suspend();
        loop.execute(changeListener);
    }

    /** Releases the directory without affecting the realms. */
    synchronized void close() {
        directory = null;
        stopWatching();
        cancelTimer();
    }

    private void stopWatching() {
        handshakeService.setRealmCreator(null);
        if (registration != null) {
            registration.close();
            registration = null;
        }
    }

    private void cancelTimer() {
        if (suspensionTimer != null) {
            suspensionTimer.cancel();
            suspensionTimer = null;
        }
    }

    private void closeSuspendedSessions() {
        Dict details = Dict.of("message", "the security service is unavailable");
        int closed = 0;
        for (Realm realm : realms.all()) {
            if (realm.isSuspended()) {
                closed += realm.sessionCount();
                realm.killAllSessions(WampError.UNAVAILABLE, details);
            }
        }
        if (closed > 0) {
            LOG.warn(
                    "The security bundle has been unavailable for {} ms; closing {} sessions",
                    context.limits().helloTimeout().toMillis(),
                    closed);
        }
    }

    /** Returns why the realms are not loaded. */
    String pendingReason() {
        return directory != null && !areTapsAttached
                ? "the realms wait for the bridge to load its mappings"
                : "the realms are not loaded yet";
    }
}
