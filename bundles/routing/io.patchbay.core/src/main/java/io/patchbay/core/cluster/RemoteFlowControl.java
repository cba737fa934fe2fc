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
        loop().execute(
                        () -> {
                            if (channel.flow.addRemotePause(this)) {
                                channel.writer.sendControl(FrameType.PAUSE, localRealm, session);
                            }
                        });
    }

    /**
     * Restores the pause after a suspension, in which the peer may have lifted it. If it has not,
     * the RESUME keeps it from counting two.
     */
    void repeatPause() {
        channel.writer.sendControl(FrameType.RESUME, localRealm, session);
        channel.writer.sendControl(FrameType.PAUSE, localRealm, session);
    }

    @Override
    public void resume() {
        if (channel.flow.removeRemotePause(this)) {
            channel.writer.sendControl(FrameType.RESUME, localRealm, session);
        }
    }
}
