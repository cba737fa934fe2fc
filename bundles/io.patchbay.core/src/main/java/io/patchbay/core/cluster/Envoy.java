package io.patchbay.core.cluster;

import io.patchbay.api.realm.Feature;
import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.Outgoing;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.Features;
import io.patchbay.core.session.Outlet;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.Sender;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Cancel;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Uri;

/**
 * Stands in this node for a realm of another one: a session that takes calls and events, and whose
 * client is that node, at the end of one channel. Unless said otherwise on the channel's loop.
 */
public final class Envoy implements Outlet {
    private static final Identity IDENTITY =
            new Identity("node", Identity.TRUSTED, "cluster", "cluster", Dict.EMPTY);

    /** What a callee can do who is not known here; the other node knows better. */
    private static final Features FEATURES =
            Features.NONE
                    .with(Feature.PAYLOAD_PASSTHRU_MODE)
                    .with(
                            ClientRole.CALLEE,
                            Feature.CALL_CANCELING,
                            Feature.CALL_TIMEOUT,
                            Feature.PROGRESSIVE_CALL_RESULTS,
                            Feature.PROGRESSIVE_CALL_INVOCATIONS);

    private final Channel channel;
    private final Realm realm;
    private final RouterSession session;

    Envoy(Channel channel, Realm realm) {
        this.channel = channel;
        this.realm = realm;
        this.session =
                new RouterSession(
                        Ids.random(),
                        realm,
                        IDENTITY,
                        channel.info(),
                        FEATURES,
                        Dict.EMPTY,
                        channel.context(),
                        channel.state(),
                        this);
    }

    /** Any thread. */
    public RouterSession session() {
        return session;
    }

    /**
     * Brings a call there, or more of one.
     *
     * @return whether the channel takes messages of that size
     */
    public boolean send(RouterSession caller, Call call) {
        channel.introduce(realm, caller);
        boolean sent = channel.writer().send(realm.uri(), caller.id(), call);
        session.queued(call.payload());
        return sent;
    }

    /** The answer to a call is not wanted. */
    public void cancel(RouterSession caller, long request, Dict options) {
        channel.writer().send(realm.uri(), caller.id(), new Cancel(request, options));
    }

    /** Brings an event there, unless more waits for the channel than should. */
    void publish(RouterSession publisher, Publish event) {
        if (session.isOverloaded(publisher, event.payload())
                || !channel.writer().send(realm.uri(), publisher.id(), event)) {
            channel.counters().nodeEventsDropped.increment();
        } else {
            session.queued(event.payload());
        }
    }

    /** Nobody subscribes, registers or calls by it: nothing else comes to it. */
    @Override
    public boolean send(ToClient message) {
        return true;
    }

    @Override
    public boolean send(Outgoing event) {
        return true;
    }

    @Override
    public long pendingBytes() {
        return channel.flow().pendingBytes(session);
    }

    @Override
    public long writtenBytes() {
        return channel.flow().writtenBytes();
    }

    /** This node does not keep up with all that comes from there. */
    @Override
    public void pause() {
        channel.flow().setReading(false);
    }

    @Override
    public void resume() {
        channel.flow().setReading(true);
    }

    /** Whoever sends parts of results to a session of this node. Any thread. */
    public Sender answering(RouterSession caller) {
        return new Correspondent(channel, realm, caller.id());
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
