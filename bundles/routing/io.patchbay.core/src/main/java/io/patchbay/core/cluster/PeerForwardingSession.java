package io.patchbay.core.cluster;

import static io.patchbay.core.meta.SurrogateSession.NODE_IDENTITY;

import io.patchbay.core.dealer.DealerSession;
import io.patchbay.core.dealer.RemoteDealer;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.session.ClientFeatures;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.OutboundQueue.Kind;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Cancel;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Message.ToClient;

/**
 * A proxy session that forwards a realm's calls and events to a peer node over one channel.
 * Confined to the channel's event loop unless noted otherwise.
 */
final class PeerForwardingSession extends ChannelSession implements RemoteDealer.Proxy {

    /** The features assumed for remote callees. The peer checks those of the actual callee. */
    private static final ClientFeatures FEATURES =
            ClientFeatures.NONE
                    .with(Feature.PAYLOAD_PASSTHRU_MODE)
                    .with(
                            ClientRole.CALLEE,
                            Feature.CALL_CANCELING,
                            Feature.CALL_TIMEOUT,
                            Feature.PROGRESSIVE_CALL_RESULTS,
                            Feature.PROGRESSIVE_CALL_INVOCATIONS);

    PeerForwardingSession(PeerChannel channel, Realm realm) {
        super(channel, realm, ClientInfo.of(NODE_IDENTITY, channel.connection.info(), FEATURES));
    }

    @Override
    public DealerSession dealerSession() {
        return dealerSession;
    }

    @Override
    public boolean forward(RouterSession caller, Call call) {
        channel.announceCaller(realm, caller);
        boolean sent = channel.writer.send(realm.clusterName(), caller.id(), call);
        if (sent) {
            channel.onCallForwarded(caller);
        }
        session.queue().onQueued(call.payload());
        if (channel.isSuspended()) {
            channel.loop().execute(this::abortInvocations); // was routed just before the outage
        }
        return sent;
    }

    /** Fails the forwarded calls, and cancels them in case the channel resumes. */
    void abortInvocations() {
        realm.dealer().abortInvocations(dealerSession);
    }

    @Override
    public void cancel(RouterSession caller, long request, Dict options) {
        // Calls are aborted in batches, so their caller may have been withdrawn meanwhile.
        if (channel.isAnnounced(caller)) {
            channel.writer.send(realm.clusterName(), caller.id(), new Cancel(request, options));
        }
    }

    /**
     * Passes an event to the channel's event loop. Runs on the publisher's.
     *
     * @param isOrdered whether to queue the event behind those of all publishers
     */
    void handOff(RouterSession publisher, Publish event, boolean isOrdered) {
        Runnable task = () -> publish(publisher, event);
        boolean isAccepted =
                isOrdered
                        ? session.loopState().tryEnqueue(publisher, event, 1, task)
                        : session.tryHandOff(publisher, event, task);
        if (!isAccepted) {
            drop(event);
        }
    }

    /**
     * Forwards an event, or drops it if the channel is closed or overloaded, or the event is too
     * large.
     */
    private void publish(RouterSession publisher, Publish event) {

        if (channel.peerNode.isClosed()
                || session.queue().offer(Kind.FORWARDED_EVENT, event, publisher).isRefused()
                || !channel.writer.send(
                        FrameType.EVENT, realm.clusterName(), publisher.id(), event)) {
            drop(event);
        } else {
            session.queue().onQueued(event.payload());
        }
    }

    /** Counts a lost event. Thread-safe. */
    private void drop(Publish event) {
        channel.peerNode.onEventDropped(channel.counters(), realm);
        realm.policy().monitor().onDropped(1);
        RequestTrace.ofForwarded(realm.policy(), event)
                .nodeStep(
                        TraceStep.Kind.DROPPED,
                        peerNode(),
                        "the channel is closed or overloaded, or the event is too large");
    }

    /**
     * Ignores the message. The proxy never subscribes, registers or calls, so it expects no
     * responses.
     */
    @Override
    public boolean send(ToClient message) {
        return true;
    }

    /** Stops reading from the peer while this node cannot keep up. */
    @Override
    public void pause() {
        channel.flow.setReading(false);
    }

    @Override
    public void resume() {
        channel.flow.setReading(true);
    }

    @Override
    public FlowControlled resultFlowControl(long caller) {
        return new RemoteFlowControl(channel, realm, caller);
    }
}
