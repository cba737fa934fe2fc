package io.patchbay.bridge.mapping;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Maintains a local session in a realm, reopening it whenever the realm is created. Thread-safe.
 */
public final class RealmSessionTracker implements LocalSessions.RealmListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RealmSessionTracker.class);
    public static final Identity BRIDGE_IDENTITY =
            new Identity("bridge", Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);

    private final LocalSessions sessions;
    private final Uri realm;
    private final Identity identity;
    private final LongAdder lostEvents;
    private final ListenerRegistration registration;
    private @Nullable LocalSession session;
    private boolean isClosed;

    /** Opens sessions that use the given counter for {@link LocalSession#countLostEvents}. */
    public RealmSessionTracker(
            LocalSessions sessions, String realm, Identity identity, LongAdder lostEvents) {
        this.lostEvents = lostEvents;
        this.identity = identity;
        this.sessions = sessions;
        this.realm = Uri.of(realm);
        this.registration = sessions.watch(this);
    }

    @Override
    public synchronized void opened(Uri realmUri) {
        if (realmUri.equals(realm) && !isClosed) {
            session = sessions.open(realm, identity).orElse(null);
            if (session != null) {
                session.countLostEvents(lostEvents);
                LOG.debug("Bridge session joined realm {}", realm);
            }
        }
    }

    @Override
    public synchronized void closed(Uri realmUri) {
        if (realmUri.equals(realm)) {
            session = null;
        }
    }

    /**
     * Replaces the session if the router has ended it, for example because an operator killed it.
     */
    public synchronized void reopenIfEnded() {
        if (session != null && !session.isOpen()) {
            opened(realm);
        }
    }

    /** Returns the session, or empty if the realm does not exist. */
    public synchronized Optional<LocalSession> session() {
        return Optional.ofNullable(session);
    }

    @Override
    public void close() {
        LocalSession last;
        synchronized (this) {
            isClosed = true;
            last = session;
            session = null;
        }
        registration.close();
        if (last != null) {
            last.close();
        }
    }
}
