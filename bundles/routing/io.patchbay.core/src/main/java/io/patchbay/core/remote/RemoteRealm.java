package io.patchbay.core.remote;

import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Publish;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** The local view of one realm on one peer node. Compared by identity. Thread-safe. */
public interface RemoteRealm {
    RemoteRealm[] NONE = new RemoteRealm[0];

    /** Returns the name of the peer node. */
    String node();

    String localNodeName();

    boolean isReachable();

    /**
     * Returns whether the peer was lost. A peer that is still connecting is also unreachable, but
     * may already have sent valid routes.
     */
    boolean isDisconnected();

    /** Returns whether the peer is unreachable, but still gets what is sent if it returns soon. */
    boolean isSuspended();

    /** Returns whether the peer is disconnected and will not resume. */
    default boolean isLost() {
        return isDisconnected() && !isSuspended();
    }

    /** Returns the routes received from the peer. The instance changes when they are resynced. */
    PeerRoutes routes();

    /** Stops charging the routes, because the realm is closing. */
    void releaseMemory();

    /**
     * Forwards an event to the peer. Runs on the publisher's event loop.
     *
     * @param message the event, with a detached payload
     * @param ordered whether to use the control channel to preserve order across publishers
     */
    void publish(RouterSession publisher, Publish message, boolean ordered);

    /**
     * Sends a query that the peer router handles itself.
     *
     * @param request the query, with a detached payload
     * @param callback receives the response, or {@code null} if the peer is unreachable or does not
     *     respond in time; may run on any thread
     */
    void query(RouterSession caller, Call request, Consumer<@Nullable Message> callback);

    /** Like {@link #query}, but reaches the peer after the caller's earlier events. */
    void queryAfterEvents(RouterSession caller, Call request, Consumer<@Nullable Message> callback);

    /**
     * Like {@link #query}, for a query of this node that the peer answers only when it has news.
     * That is no sign of a slow peer, so it pauses no session. The sender must charge the query.
     */
    void longPoll(Call request, Consumer<@Nullable Message> callback);
}
