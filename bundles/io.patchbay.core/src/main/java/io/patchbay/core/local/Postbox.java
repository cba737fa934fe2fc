package io.patchbay.core.local;

import io.patchbay.api.realm.Rights;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.MessageClient;
import io.patchbay.api.session.MessageSession;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.Loop;
import io.patchbay.core.broker.Outgoing;
import io.patchbay.core.cluster.Routes;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.Features;
import io.patchbay.core.session.Outlet;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands messages to a client inside the router, and takes its own. On the session's loop. */
final class Postbox implements MessageSession, Outlet {
    private static final Logger LOG = LoggerFactory.getLogger(Postbox.class);

    private final Routes.Host host;
    private final MessageClient client;
    private final RouterSession session;
    private int pauses;
    private boolean isOver;

    private Postbox(
            Routes.Host host,
            Realm realm,
            Identity identity,
            ConnectionInfo connection,
            Dict roles,
            Loop loop,
            MessageClient client) {
        this.host = host;
        this.client = client;
        this.session =
                new RouterSession(
                        Ids.random(),
                        realm,
                        identity,
                        connection,
                        Features.of(roles),
                        Dict.EMPTY,
                        host,
                        host.enter(loop),
                        this);
    }

    static MessageSession open(
            Routes.Host host,
            Realm realm,
            Identity identity,
            ConnectionInfo connection,
            Dict roles,
            Loop loop,
            MessageClient client) {
        var box = new Postbox(host, realm, identity, connection, roles, loop, client);
        box.session.join();
        return box;
    }

    @Override
    public void send(Message.ToRouter message) {
        if (!isOver) {
            session.handle(message);
            session.checkOwnReading();
        }
    }

    /** Whoever has sent the message is not to suffer from a client that fails. */
    @Override
    public boolean send(ToClient message) {
        try {
            client.receive(message);
        } catch (RuntimeException e) {
            session.state().loop().execute(() -> failed(e));
        }
        return true;
    }

    @Override
    public boolean send(Outgoing event) {
        return send(event.event());
    }

    @Override
    public void drained() {
        session.drained();
    }

    @Override
    public long pendingBytes() {
        return client.pendingBytes();
    }

    @Override
    public long writtenBytes() {
        return client.writtenBytes();
    }

    @Override
    public void pause() {
        if (pauses++ == 0) {
            client.setReading(false);
        }
    }

    @Override
    public void resume() {
        if (--pauses == 0) {
            client.setReading(true);
        }
    }

    @Override
    public void shutDown(Uri reason, Dict details) {
        end(reason.toString());
    }

    @Override
    public void failed(RuntimeException e) {
        LOG.error("Session {} inside the router ended by a fault", id(), e);
        end("the router failed");
    }

    @Override
    public void tooSlow() {
        end("it does not keep up with what it asked for");
    }

    private void end(String why) {
        if (!isOver) {
            close();
            client.ended(why);
        }
    }

    @Override
    public void close() {
        if (!isOver) {
            isOver = true;
            session.end();
            host.leave(session.state().loop());
        }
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
    public Rights rights() {
        return session.rights();
    }
}
