package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.patchbay.http.stream.ReadBufferCopyHandler;

/** Installs and removes the HTTP/1.1 handlers of a channel. Must be called on the event loop. */
final class Http1Pipeline {
    private Http1Pipeline() {}

    /** Installs the handlers on a new channel. */
    static void install(Channel channel, ListenerContext listenerContext) {
        var connection = new HttpServerConnection(channel, listenerContext);
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(SslHandler.class) == null) {
            pipeline.addLast(new ReadBufferCopyHandler());
        }
        pipeline.addLast(
                new StrictRequestDecoder(listenerContext.limits(), connection::onBytesRead));
        pipeline.addLast(new HttpResponseEncoder());
        pipeline.addLast(connection);
    }

    /** Sends a 101 response and hands the channel and all further input to the new protocol. */
    static void switchProtocols(
            HttpServerConnection connection,
            Channel channel,
            HttpHeaders headers,
            ChannelHandler handler) {
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
        response.headers().set(headers);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE);
        channel.writeAndFlush(response);
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addLast(handler);
        pipeline.remove(connection);
        pipeline.remove(HttpResponseEncoder.class);
        // Removing the decoder forwards any bytes that it read beyond the request.
        pipeline.remove(StrictRequestDecoder.class);
        if (pipeline.get(ReadBufferCopyHandler.class) != null) {
            pipeline.remove(ReadBufferCopyHandler.class);
        }
    }
}
