package io.patchbay.net.outbound;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

import java.util.List;

/**
 * Decodes one response per request, and passes on any other bytes as a {@link ByteBuf}. Netty's
 * client codec would keep them as the start of the next response, which on a pooled connection
 * belongs to another client. Confined to the event loop.
 */
final class ResponseDecoder extends HttpResponseDecoder {
    private static final int MAX_HEAD_BYTES = 64 * 1024;

    private boolean isResponseExpected;
    private boolean isHeadRequest;
    private boolean isInterim;
    private boolean isReusable = true;

    ResponseDecoder() {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_HEAD_BYTES)
                        .setMaxHeaderSize(MAX_HEAD_BYTES));
    }

    /** Must be called before each request is written. */
    void expectResponseTo(HttpMethod method) {
        isResponseExpected = true;
        isHeadRequest = method.equals(HttpMethod.HEAD);
    }

    /** Returns whether every response had an unambiguous end, with no byte after it. */
    boolean isReusable() {
        return isReusable;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        if (!isResponseExpected) {
            isReusable = false;
            out.add(in.readRetainedSlice(in.readableBytes()));
            return;
        }
        int position;
        do {
            position = in.readerIndex();
            super.decode(ctx, in, out);
        } while (in.isReadable()
                && in.readerIndex() > position
                && !out.isEmpty()
                && isChunk(out.getLast()));
        mergeChunks(ctx, out);
        if (!isInterim && !out.isEmpty() && out.getLast() instanceof LastHttpContent) {
            isResponseExpected = false;
            isReusable &= !in.isReadable();
        }
    }

    private static boolean isChunk(Object part) {
        return part instanceof HttpContent && !(part instanceof LastHttpContent);
    }

    /** Joins the chunks of one read, because each would cost its receiver a write to a socket. */
    private static void mergeChunks(ChannelHandlerContext ctx, List<Object> out) {
        int count = 0;
        int bytes = 0;
        while (count < out.size() && isChunk(out.get(count))) {
            bytes += ((HttpContent) out.get(count++)).content().readableBytes();
        }
        if (count < 2) {
            return;
        }
        ByteBuf merged = ctx.alloc().buffer(bytes);
        List<Object> parts = List.copyOf(out);
        for (Object part : parts.subList(0, count)) {
            ByteBuf chunk = ((HttpContent) part).content();
            merged.writeBytes(chunk);
            chunk.release();
        }
        out.clear();
        out.add(new DefaultHttpContent(merged));
        out.addAll(parts.subList(count, parts.size()));
    }

    /** Netty calls this for each head, before it removes headers that contradict each other. */
    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage message) {
        var head = (HttpResponse) message;
        isInterim = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        isReusable &= !hasAmbiguousEnd(head);
        return (isHeadRequest && !isInterim) || super.isContentAlwaysEmpty(message);
    }

    /** Returns whether the server may mean another end than RFC 9112, section 6.3, prescribes. */
    private boolean hasAmbiguousEnd(HttpResponse head) {
        boolean hasCoding = head.headers().contains(HttpHeaderNames.TRANSFER_ENCODING);
        if (isInterim || head.status().equals(HttpResponseStatus.NO_CONTENT)) {
            return hasCoding || HttpUtil.getContentLength(head, 0L) != 0;
        }
        return hasCoding
                && (HttpUtil.isContentLengthSet(head)
                        || !head.protocolVersion().equals(HttpVersion.HTTP_1_1));
    }
}
