package io.patchbay.core.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.core.dealer.BuiltInProcedures;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.presence.RealmPresence;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.Iterator;
import java.util.function.BiConsumer;

/** The meta API of a realm, as seen by the dealer and by other nodes. Thread-safe. */
public interface RealmMetaApi extends BuiltInProcedures {
    /**
     * Handles another node's query using only local state. Runs on the surrogate session's event
     * loop.
     *
     * @return {@code false} if the procedure is unknown, in which case the reply is an error
     */
    boolean handleNodeQuery(RouterSession surrogate, Message.Call message);

    /** Called on the event loop of a session that has joined, before its first message. */
    void onJoined(RouterSession session);

    /** Stops charging the state held for other nodes, because the realm is closing. */
    void releaseMemory();

    /** Called after the presence service has been bound or unbound. */
    void onPresenceServiceChanged();

    /** Returns the action to authorize for presence in a topic. Publishing includes presence. */
    static Action actionToEnter(SessionPermissions permissions, Uri topic) {
        return !permissions.isGranted(Action.PRESENCE, topic, MatchPolicy.EXACT)
                        && permissions.isGranted(Action.PUBLISH, topic, MatchPolicy.EXACT)
                ? Action.PUBLISH
                : Action.PRESENCE;
    }

    /** Returns a weakly consistent iterator over the topics in which a session is present. */
    Iterator<Uri> enteredTopics(RouterSession session);

    /** Visits the topics and entries of all local sessions. Must not run on an event loop. */
    void forEachPresenceEntry(BiConsumer<Uri, RealmPresence.Entry> action);

    /** Ends the presence of a session in a topic. Runs on the session's event loop. */
    void leaveTopic(RouterSession session, Uri topic);

    /** Called when all channels to a node are ready. */
    void onNodeReachable(Node node);

    /**
     * Called when the channels to a node are lost.
     *
     * @param unreachableFor for how long the channels had been suspended
     */
    void onNodeLost(Node node, Duration unreachableFor);
}
