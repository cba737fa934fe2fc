package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Reads the client address from the PROXY protocol header (version 1 or 2) at the start of a
 * connection, then removes itself. Confined to the event loop.
 */
final class ProxyProtocolHandler extends SimpleChannelInboundHandler<HAProxyMessage> {

    private static final AttributeKey<SocketAddress> CLIENT =
            AttributeKey.valueOf(ProxyProtocolHandler.class, "client");

    private final Runnable onInvalidHeader;

    private ProxyProtocolHandler(Runnable onInvalidHeader) {
        this.onInvalidHeader = onInvalidHeader;
    }

    /**
     * Requires a PROXY header on a new channel.
     *
     * @param onInvalidHeader run if the header is missing or invalid; the channel is then closed
     */
    static void install(Channel channel, Runnable onInvalidHeader) {
        channel.pipeline()
                .addLast(new HAProxyMessageDecoder(), new ProxyProtocolHandler(onInvalidHeader));
    }

    /** Returns the address from the PROXY header, or else the channel's remote address. */
    static SocketAddress clientAddress(Channel channel) {
        SocketAddress reported = channel.hasAttr(CLIENT) ? channel.attr(CLIENT).get() : null;
        return reported != null ? reported : channel.remoteAddress();
    }

    /**
     * Stores the source address. A proxy's health check has none, so the proxy counts as the
     * client.
     */
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HAProxyMessage header) {
        String source = header.sourceAddress();
        InetAddress address =
                source == null ? null : NetUtil.createInetAddressFromIpAddressString(source);
        if (address != null) {
            ctx.channel().attr(CLIENT).set(new InetSocketAddress(address, header.sourcePort()));
        }
        ctx.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        NettyChannels.logPeerFailure("PROXY protocol", ctx.channel(), cause);
        if (ctx.channel().isActive()) {
            onInvalidHeader.run();
            ctx.close();
        }
    }
}
