package io.patchbay.core.dealer;

import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;

/** A remote realm to which calls can be forwarded. Thread-safe. */
public interface RemoteDealer extends RemoteRealm {
    /**
     * Returns the proxy that forwards the caller's calls, or {@code null} if the peer is
     * unreachable.
     */
    @Nullable Proxy proxyFor(RouterSession caller);

    /**
     * Forwards calls over one channel. Confined to the channel's event loop unless noted otherwise.
     */
    interface Proxy {
        /** Returns the session that acts as the callee of forwarded calls. Thread-safe. */
        DealerSession dealerSession();

        /**
         * Forwards a call, or a further chunk of a progressive call.
         *
         * @return {@code false} if the message exceeds the channel's size limit
         */
        boolean forward(RouterSession caller, Message.Call call);

        /** Forwards the cancellation of a call. */
        void cancel(RouterSession caller, long request, Dict options);

        /** Returns the back-pressure handle for results sent to a local caller. Thread-safe. */
        FlowControlled resultFlowControl(long caller);
    }
}
