package io.patchbay.bench;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/** Runs a minimal HTTP/1.1 server as the baseline for gateway benchmarks. */
@Command(
        name = "hello",
        description = "Runs a minimal HTTP server as the baseline for gateway benchmarks.")
public final class HelloCommand implements Callable<Integer> {
    private static final int PORT = 19151;
    private static final byte[] BODY = "\"hello\"".getBytes(StandardCharsets.US_ASCII);

    @Mixin private BaselineServer server = new BaselineServer();

    @Override
    public Integer call() throws InterruptedException {
        return server.run(
                "http",
                PORT,
                pipeline -> pipeline.addLast(new HttpServerCodec(), new HelloHandler()));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // failed connections are closed
    private static final class HelloHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
            if (message instanceof HttpRequest) {
                var response =
                        new DefaultFullHttpResponse(
                                HttpVersion.HTTP_1_1,
                                HttpResponseStatus.OK,
                                Unpooled.wrappedBuffer(BODY));
                response.headers()
                        .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                        .set(HttpHeaderNames.CONTENT_LENGTH, BODY.length);
                context.write(response);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            context.flush();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
