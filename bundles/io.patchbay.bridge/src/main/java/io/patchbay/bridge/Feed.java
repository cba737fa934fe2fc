package io.patchbay.bridge;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/** A session in a realm, whenever there is that realm. Any thread. */
final class Feed implements LocalSessions.RealmListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
    static final Identity BRIDGE =
            new Identity("bridge", Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);

    private final LocalSessions sessions;
    private final Uri realm;
    private final LocalSessions.Watch watch;
    private @Nullable LocalSession session;
    private boolean isClosed;

    Feed(LocalSessions sessions, String realm) {
        this.sessions = sessions;
        this.realm = Uri.of(realm);
        this.watch = sessions.watch(this);
    }

    @Override
    public synchronized void opened(Uri which) {
        if (which.equals(realm) && !isClosed) {
            session = sessions.open(realm, BRIDGE).orElse(null);
            if (session != null) {
                LOG.debug("joined {}", realm);
            }
        }
    }

    @Override
    public synchronized void closed(Uri which) {
        if (which.equals(realm)) {
            session = null;
        }
    }

    /** The session, if there is the realm. */
    synchronized Optional<LocalSession> session() {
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
        watch.close();
        if (last != null) {
            last.close();
        }
    }
}
