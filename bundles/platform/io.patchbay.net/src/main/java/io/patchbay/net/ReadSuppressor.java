package io.patchbay.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;

/**
 * Ignores the requests for more input that decoders make after a partial message. Netty would fail
 * the channel, because it no longer polls a socket that has {@link RemainingInput}.
 */
final class ReadSuppressor extends ChannelOutboundHandlerAdapter {
    @Override
    public void read(ChannelHandlerContext ctx) {}
}
