package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.wamp.Uri;

/**
 * A back-pressure handle for a sender on another node: either a remote publisher, or the remote
 * callees responding to a local caller.
 *
 * @param session the session ID of the remote publisher or the local caller
 */
record RemoteFlowControl(PeerChannel channel, Realm localRealm, long session)
        implements FlowControlled {
    RemoteFlowControl withSession(long id) {
        return new RemoteFlowControl(channel, localRealm, id);
    }

    @Override
    public LoopState loopState() {
        return channel.loopState;
    }

    @Override
    public Uri realm() {
        return localRealm.uri();
    }

    @Override
    public HandOffMemory handOffMemory() {
        return localRealm.policy().handOffMemory();
    }

    /** A PAUSE does not stop what the peer has already queued, but the proxy stops the channel. */
    @Override
    public FlowControlled input() {
        PeerForwardingSession proxy =
                channel.peerNode.remoteRealm(localRealm).proxyAt(channel.index);
        return proxy == null ? this : proxy.session;
    }

    @Override
    public void pause() {
        if (channel.loop().inLoop()) {
            channel.remoteSenders.pause(this);
        } else {
            channel.loop().execute(this::pause);
        }
    }

    @Override
    public void resume() {
        channel.remoteSenders.resume(this);
    }
}
