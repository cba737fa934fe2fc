package io.patchbay.core.local;

import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RouterHost;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionOutput;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.DecodeBudget;

/** The base of the sessions whose client is a bundle in this process. */
abstract class InProcessSession implements Session, SessionOutput {
    final RouterSession session;
    final RealmSession member;
    private final RouterHost host;

    /** Creates the session without joining the realm. Thread-safe. */
    InProcessSession(RouterHost host, EventLoopExecutor loop, Realm realm, ClientInfo client) {
        this.host = host;
        this.session =
                new RouterSession(client, realm.policy(), host, host.acquireLoop(loop), this);
        this.member = new RealmSession(realm, session);
    }

    /**
     * Releases the event loop's shared state. Called once, on that loop, after the session has
     * ended.
     */
    void releaseLoop() {
        host.releaseLoop(session.loopState());
    }

    /** Passes a message to the router, within the limit that the codec applies to other clients. */
    void route(Message.ToRouter message) {
        session.traffic().received(countedBytes(message));
        if (message.attributes().heapSize() > MessageCodec.MAX_DECODED_DICT_BYTES) {
            member.refuseOversized(message);
        } else {
            member.handle(message);
        }
    }

    /**
     * Returns the size that counts for a message, which is not encoded: that of an encoded payload.
     */
    static int countedBytes(Message message) {
        return message instanceof Message.WithPayload m ? m.payload().length() : 0;
    }

    @Override
    public long id() {
        return session.id();
    }

    @Override
    public Uri realm() {
        return session.realm();
    }

    @Override
    public Identity identity() {
        return session.identity();
    }

    @Override
    public ConnectionInfo connection() {
        return session.connection();
    }

    @Override
    public DecodeBudget openDecodeBudget(long limit) {
        return session.openDecodeBudget(limit);
    }

    @Override
    public SessionPermissions permissions() {
        return session.permissions();
    }
}
