package io.patchbay.net;

import io.netty.channel.Channel;

/** Initializes the channels that a transport's {@link SocketListener} accepts. */
@FunctionalInterface
public interface TransportInitializer {
    /**
     * Adds the transport's handlers. The TLS handler, if any, is already in the pipeline. Called on
     * the channel's event loop.
     *
     * @param listener the listener that accepted the channel
     * @param overLimit whether the connection limit is exceeded; if so, the transport must reject
     *     the connection as its protocol specifies and close it
     */
    void initChannel(SocketListener listener, Channel channel, boolean overLimit);
}
