package io.patchbay.core.remote;

import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Publish;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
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

    /** Returns the digest of the routes received from the peer. */
    RouteDigest digest();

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

    /** Returns an array of only this realm, which all routes share. It must not be modified. */
    RemoteRealm[] asArray();

    /** Returns the union of both arrays. */
    static RemoteRealm[] union(RemoteRealm[] realms, RemoteRealm[] others) {
        RemoteRealm[] all = realms.length == 0 ? others : realms;
        for (RemoteRealm other : others) {
            all = with(all, other);
        }
        return all;
    }

    /** Returns the array with the element added if absent, without modifying the argument. */
    static RemoteRealm[] with(RemoteRealm[] realms, RemoteRealm remoteRealm) {
        if (realms.length == 0) {
            return remoteRealm.asArray();
        }
        boolean isPresent = Arrays.asList(realms).contains(remoteRealm);
        return isPresent ? realms : CopyOnWriteArrays.with(realms, remoteRealm);
    }

    /** Returns the array with the element removed, without modifying the argument. */
    static RemoteRealm[] without(RemoteRealm[] realms, RemoteRealm remoteRealm) {
        RemoteRealm[] remaining = CopyOnWriteArrays.without(realms, remoteRealm);
        return remaining.length == 0
                ? NONE
                : remaining.length == 1 ? remaining[0].asArray() : remaining;
    }
}
