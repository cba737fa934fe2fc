package io.patchbay.http.server;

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
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.net.http.HttpSizes;

import java.util.List;

/** A request decoder that rejects ambiguous syntax, to prevent request smuggling. */
final class StrictRequestDecoder extends HttpRequestDecoder {
    private static final int DELETE = 0x7f;
    private static final ByteProcessor NO_CONTROL =
            value -> value < 0 || (value >= ' ' && value != DELETE);

    private final Runnable onBytesRead;
    private final int headersMax;

    /** The header or trailer fields decoded since the last complete part of a message. */
    private int pendingFields;

    private long pendingBytes;

    /** An upper bound for the line buffer of the superclass, which never shrinks. */
    private long lineBufferBytes;

    /** Whether the next bytes belong to a request line or headers. */
    private boolean isInHead = true;

    private boolean hasRequestLine;

    StrictRequestDecoder(HttpLimits limits, Runnable onBytesRead) {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(limits.urlBytes())
                        .setMaxHeaderSize(limits.headerBytes())
                        .setAllowDuplicateContentLengths(false)
                        .setStrictLineParsing(true)
                        .setUseRfc9112TransferEncoding(true)
                        .setValidateHeaders(true)
                        .setInitialBufferSize(256));
        this.onBytesRead = onBytesRead;
        this.headersMax = limits.headersMax();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) throws Exception {
        onBytesRead.run();
        super.channelRead(ctx, msg);
        if (!ctx.isRemoved()) {
            long buffers = internalBuffer().capacity() + lineBufferBytes;
            long fields = pendingBytes + (long) pendingFields * HttpSizes.OBJECT_BYTES;
            ChannelMemoryAccount.of(ctx.channel()).setInput(buffers + fields);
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
        if (isInHead && (hasFoldedHeader(in) || hasControlInRequestLine(in))) {
            in.skipBytes(in.readableBytes());
            var rejected = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
            String reason = "Folded header or control character in the request line";
            rejected.setDecoderResult(DecoderResult.failure(new IllegalArgumentException(reason)));
            out.add(rejected);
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
            hasRequestLine = false;
        }
    }

    @Override
    protected HttpMessage createMessage(String[] requestLine) throws Exception {
        hasRequestLine = true;
        return super.createMessage(requestLine);
    }

    /**
     * Detects obsolete line folding, which other parsers may read as a separate header (RFC 9112
     * section 5.2).
     */
    private boolean hasFoldedHeader(ByteBuf in) {
        int position = in.readerIndex();
        boolean isHeader = hasRequestLine;
        while (position < in.writerIndex()) {
            byte first = in.getByte(position);
            if (isHeader && (first == ' ' || first == '\t')) {
                return true;
            }
            if (isHeader && (first == '\r' || first == '\n')) {
                return false;
            }
            int end = in.indexOf(position, in.writerIndex(), (byte) '\n');
            if (end < 0) {
                return false;
            }
            position = end + 1;
            isHeader = true;
        }
        return false;
    }

    /** Detects control characters, which some parsers treat as separators (RFC 9112 section 3). */
    private boolean hasControlInRequestLine(ByteBuf in) {
        int begin = hasRequestLine ? -1 : in.forEachByte(ByteProcessor.FIND_NON_CRLF);
        int control = begin < 0 ? -1 : in.forEachByte(begin, in.writerIndex() - begin, NO_CONTROL);
        if (control < 0 || in.getByte(control) == '\n') {
            return false;
        }
        int next = control + 1;
        return in.getByte(control) != '\r' || (next < in.writerIndex() && in.getByte(next) != '\n');
    }

    /** Rejects the message as a possible request smuggling attempt (RFC 9112 section 6.3). */
    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
        throw new IllegalArgumentException("Request has both Content-Length and Transfer-Encoding");
    }
}
