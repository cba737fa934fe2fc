package io.patchbay.spi.cluster;

import io.patchbay.api.transport.ConnectionHandler;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A handler whose {@link ClusterProtocol} channel stays open while the remote node is unreachable.
 * Messages sent during the outage wait in a bounded replay buffer and do not count as pending
 * bytes. The channel closes if the buffer overflows, the resume timeout expires, or the remote node
 * has failed or restarted. All methods are called on the channel's event loop.
 */
@ConsumerType
public interface ResumableChannelHandler extends ConnectionHandler {
    /** The maximum number of bytes of a message that are passed to {@link #discarded}. */
    int DISCARDED_PREFIX_BYTES = 32;

    /** Called when the remote node becomes unreachable. Requests should fail instead of waiting. */
    void suspended();

    /** Called when the remote node is reachable again. No message was lost in either direction. */
    void resumed();

    /**
     * Called before {@link #closed} for each sent message that the remote node has not
     * acknowledged. The remote node may have received it nevertheless.
     *
     * @param prefix the start of the message; valid only during the call
     * @param length the number of valid bytes, at most {@link #DISCARDED_PREFIX_BYTES}
     */
    void discarded(byte[] prefix, int length);
}
