package io.patchbay.core.cluster;

import io.patchbay.api.realm.Feature;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.core.broker.Outgoing;
import io.patchbay.core.meta.SessionDetails;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.Features;
import io.patchbay.core.session.Outlet;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Message.Yield;
import io.patchbay.wamp.Uri;

import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Stands in this node for a session of another one that calls procedures here. What it is answered
 * goes to the envoy of its realm there. On the channel's loop.
 */
final class Guest implements Outlet {
    /** The detail by which nodes tell each other that a caller knows payload passthru mode. */
    private static final String PASSTHRU = "payload_passthru_mode";

    private static final Features FEATURES =
            Features.NONE.with(
                    ClientRole.CALLER,
                    Feature.PROGRESSIVE_CALL_RESULTS,
                    Feature.PROGRESSIVE_CALL_INVOCATIONS);

    private final Channel channel;
    private final Realm realm;
    private final long id;
    private final RouterSession session;
    private int holds;

    /**
     * @param details its {@link #introduction}
     */
    Guest(Channel channel, Realm realm, long id, Dict details) {
        this.channel = channel;
        this.realm = realm;
        this.id = id;
        var attributes = new LinkedHashMap<>(details.asMap());
        attributes.keySet().removeAll(SessionDetails.OWN);
        attributes.remove(PASSTHRU);
        this.session =
                new RouterSession(
                        id,
                        realm,
                        identity(details),
                        connection(details.dict("transport")),
                        features(details),
                        Dict.of(attributes),
                        channel.context(),
                        channel.state(),
                        this);
    }

    /** What the other node must know of a caller. */
    static Dict introduction(RouterSession caller) {
        return Dict.of(SessionDetails.of(caller))
                .with(PASSTHRU, caller.can(ClientRole.CALLER, Feature.PAYLOAD_PASSTHRU_MODE));
    }

    /** What a caller can do; its own node has seen to most of what it cannot. */
    private static Features features(Dict details) {
        return details.bool(PASSTHRU, false)
                ? FEATURES.with(ClientRole.CALLER, Feature.PAYLOAD_PASSTHRU_MODE)
                : FEATURES;
    }

    private static Identity identity(Dict details) {
        return new Identity(
                details.string("authid", ""),
                details.string("authrole", ""),
                details.string("authmethod", ""),
                details.string("authprovider", ""),
                Dict.EMPTY);
    }

    RouterSession session() {
        return session;
    }

    private static ConnectionInfo connection(Dict transport) {
        return new ConnectionInfo(
                transport.string("type", ""),
                transport.string("listener", ""),
                new Elsewhere(transport.string("peername", "")),
                transport.bool("secure", false),
                List.of());
    }

    /** The address of a client of another node, as that node tells it. */
    private static final class Elsewhere extends SocketAddress {
        private static final long serialVersionUID = 1;

        private final String name;

        Elsewhere(String name) {
            this.name = name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Override
    public boolean isElsewhere() {
        return true;
    }

    @Override
    public boolean send(ToClient message) {
        return switch (message) {
            case Message.Result m -> answer(new Yield(m.request(), m.details(), m.payload()));
            case Message.Error m ->
                    answer(
                            new Message.Error(
                                    Message.INVOCATION,
                                    m.request(),
                                    m.details(),
                                    m.error(),
                                    m.payload()));
            case Message.Invocation m -> answer(m); // a call that nobody here could take
            default -> true;
        };
    }

    private boolean answer(Message answer) {
        return channel.writer().send(realm.uri(), id, answer);
    }

    @Override
    public boolean send(Outgoing event) {
        return true;
    }

    /** Its client does not keep up with what it is sent, or does so again. */
    void holdBack(boolean on) {
        holds += on ? 1 : -1;
        if (holds == 0) {
            session.drained();
        }
    }

    @Override
    public long pendingBytes() {
        long pending = channel.flow().pendingBytes(session);
        return holds > 0 ? Math.max(pending, session.limits().throttleBytes() + 1) : pending;
    }

    @Override
    public long writtenBytes() {
        return channel.flow().writtenBytes();
    }

    @Override
    public boolean isThrottledRemotely() {
        return holds > 0;
    }

    @Override
    public void pause() {
        channel.writer().signal(Word.PAUSE, realm, id);
    }

    @Override
    public void resume() {
        channel.writer().signal(Word.RESUME, realm, id);
    }

    @Override
    public void shutDown(Uri reason, Dict details) {}

    @Override
    public void failed(RuntimeException e) {
        channel.failed(e);
    }

    @Override
    public void tooSlow() {
        channel.tooSlow();
    }
}
