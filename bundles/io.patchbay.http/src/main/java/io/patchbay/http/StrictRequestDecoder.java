package io.patchbay.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import io.netty.util.ByteProcessor;
import io.patchbay.transport.netty.ChannelMemory;

import java.util.List;

/** Netty's decoder where whatever two parties could read in two ways is an error. */
final class StrictRequestDecoder extends HttpRequestDecoder {
    private static final int DELETE = 0x7f;
    private static final ByteProcessor NO_CONTROL =
            value -> value < 0 || (value >= ' ' && value != DELETE);

    private final Runnable bytesArrived;
    private final int headersMax;

    /** The header or trailer fields decoded since the last complete part of a message. */
    private int pendingFields;

    private long pendingBytes;

    /** An upper bound for the line buffer of the superclass, which never shrinks. */
    private long lineBufferBytes;

    /** Whether what comes next is a part of a head, and whether its first line is read. */
    private boolean isInHead = true;

    private boolean hasFirstLine;

    StrictRequestDecoder(HttpLimits limits, Runnable bytesArrived) {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(limits.urlBytes())
                        .setMaxHeaderSize(limits.headerBytes())
                        .setAllowDuplicateContentLengths(false)
                        .setStrictLineParsing(true)
                        .setUseRfc9112TransferEncoding(true)
                        .setValidateHeaders(true)
                        .setInitialBufferSize(256));
        this.bytesArrived = bytesArrived;
        this.headersMax = limits.headersMax();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) throws Exception {
        bytesArrived.run();
        super.channelRead(ctx, msg);
        if (!ctx.isRemoved()) {
            ChannelMemory.of(ctx.channel())
                    .setInput(
                            internalBuffer().capacity()
                                    + lineBufferBytes
                                    + pendingBytes
                                    + (long) pendingFields * RequestMemory.OBJECT_BYTES);
        }
    }

    /** Enforces the number of fields while decoding, before the head is complete. */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (++pendingFields > headersMax) {
            throw new TooLongHttpHeaderException("more than " + headersMax + " header fields");
        }
        return super.splitHeaderName(line, start, length);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        if (isInHead && (isFolded(in) || hasControlInFirstLine(in))) {
            in.skipBytes(in.readableBytes());
            var refused = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
            refused.setDecoderResult(
                    DecoderResult.failure(
                            new IllegalArgumentException(
                                    "a folded header or a control character")));
            out.add(refused);
            return;
        }
        int before = out.size();
        int start = in.readerIndex();
        super.decode(ctx, in, out);
        pendingBytes += in.readerIndex() - start;
        if (out.size() > before && out.getLast() instanceof HttpContent content) {
            pendingBytes -= content.content().readableBytes();
        }
        lineBufferBytes = Math.max(lineBufferBytes, pendingBytes);
        if (out.size() > before) {
            pendingFields = 0;
            pendingBytes = 0;
            isInHead = out.get(out.size() - 1) instanceof LastHttpContent;
            hasFirstLine = false;
        }
    }

    @Override
    protected HttpMessage createMessage(String[] firstLine) throws Exception {
        hasFirstLine = true;
        return super.createMessage(firstLine);
    }

    /** RFC 9112 section 5.2: others take such a line for a header of its own. */
    private boolean isFolded(ByteBuf in) {
        int at = in.readerIndex();
        boolean isHeader = hasFirstLine;
        while (at < in.writerIndex()) {
            byte first = in.getByte(at);
            if (isHeader && (first == ' ' || first == '\t')) {
                return true;
            }
            if (isHeader && (first == '\r' || first == '\n')) {
                return false;
            }
            int end = in.indexOf(at, in.writerIndex(), (byte) '\n');
            if (end < 0) {
                return false;
            }
            at = end + 1;
            isHeader = true;
        }
        return false;
    }

    /** RFC 9112 section 3: only some take them for the spaces between the parts of the line. */
    private boolean hasControlInFirstLine(ByteBuf in) {
        int begin = hasFirstLine ? -1 : in.forEachByte(ByteProcessor.FIND_NON_CRLF);
        int control = begin < 0 ? -1 : in.forEachByte(begin, in.writerIndex() - begin, NO_CONTROL);
        if (control < 0 || in.getByte(control) == '\n') {
            return false;
        }
        int next = control + 1;
        return in.getByte(control) != '\r' || (next < in.writerIndex() && in.getByte(next) != '\n');
    }

    /** RFC 9112 section 6.3: may be an attempt at request smuggling, ought to be an error. */
    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
        throw new IllegalArgumentException("both content-length and transfer-encoding");
    }
}
