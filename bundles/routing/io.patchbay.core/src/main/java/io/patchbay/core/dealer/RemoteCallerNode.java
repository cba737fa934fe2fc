package io.patchbay.core.dealer;

import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

/**
 * The node of a remote caller, implemented by the output of its proxy session. Confined to the
 * event loop of the caller's proxy session.
 */
public interface RemoteCallerNode {
    /**
     * Returns an undeliverable call so that the node can reroute it.
     *
     * @param error the error to report if rerouting fails
     * @return {@code false} if the call is too large to return
     */
    boolean returnCall(long request, Payload payload, Uri error, String text);
}
