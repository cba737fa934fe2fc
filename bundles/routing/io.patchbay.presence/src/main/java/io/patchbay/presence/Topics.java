package io.patchbay.presence;

import io.patchbay.spi.presence.PresenceContext;
import io.patchbay.spi.presence.RealmPresence;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The topics of a realm that have local members or readers. A node is the only source of its own
 * sessions, so there are no conflicts to resolve, and nothing is sent for a topic without readers.
 */
final class Topics implements RealmPresence {
    private final PresenceContext context;

    // Unlike hash tables, trees do not keep the size that they once had.
    private final Map<Uri, ChangeLog> localSessions = new TreeMap<>();
    private final Map<Uri, ClusterView> views = new TreeMap<>();

    Topics(PresenceContext context) {
        this.context = context;
    }

    @Override
    public void enter(Uri topic, Entry entry) {
        String key = Long.toString(entry.session());
        sessionsOf(topic)
                .put(key, new Session(key, entry.authid(), entry.data(), entry.time()).encode());
    }

    @Override
    public void leave(Uri topic, long session) {
        ChangeLog log = localSessions.get(topic);
        if (log != null) {
            log.remove(Long.toString(session));
        }
    }

    @Override
    public void readLocal(Uri topic, @Nullable String after, CompletableFuture<Dict> page) {
        sessionsOf(topic).read(after, page);
    }

    private ChangeLog sessionsOf(Uri topic) {
        ChangeLog log = localSessions.get(topic);
        if (log == null) {
            log = new ChangeLog(context, unused -> localSessions.remove(topic, unused));
            log.start();
            localSessions.put(topic, log);
        }
        return log;
    }

    @Override
    public void read(Uri topic, @Nullable String after, CompletableFuture<Dict> page) {
        ClusterView view = views.get(topic);
        if (view != null) {
            view.read(after, page);
            return;
        }
        view = new ClusterView(context, this, topic, () -> views.remove(topic));
        views.put(topic, view);
        view.read(after, page);
        view.start();
    }
}
