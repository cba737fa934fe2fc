package io.patchbay.transport.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.patchbay.net.FrameHandler;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TrafficCounters;

/** Decodes WebSocket frames and passes them to the {@link MessageAssembler}. */
final class WebSocketFrameReader extends FrameHandler {

    /**
     * The number of bytes that may be buffered beyond the frame limit while reading is paused.
     * Exceeding it closes the connection.
     */
    private static final int MAX_BACKLOG_BYTES = 1 << 20;

    private final WebSocketConnection connection;
    private final WebSocketSettings settings;
    private final MessageAssembler assembler;

    private final FrameHeader header = new FrameHeader();

    WebSocketFrameReader(
            WebSocketConnection connection,
            WebSocketSettings settings,
            MessageAssembler assembler,
            TrafficCounters.PerLoop traffic) {
        super(connection, traffic, settings.frameTimeout());
        this.connection = connection;
        this.settings = settings;
        this.assembler = assembler;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        startHeartbeat(
                settings.pingInterval(),
                settings.pingTimeout(),
                connection::ping,
                connection::onPingTimeout);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        NettyChannels.logFailure("WebSocket", context.channel(), cause);
        if (NettyChannels.isPeerFailure(cause)) {
            context.close();
        } else {

            connection.closeWithInternalError();
        }
    }

    @Override
    protected long inputCapacity() {
        return super.inputCapacity() + assembler.capacity();
    }

    @Override
    protected boolean hasUndeliveredInput() {
        return hasBacklog || assembler.hasBacklog();
    }

    @Override
    protected int countBufferedFrames() {
        int count = 0;
        long end = 0;
        while (end < bufferedBytes && header.read(buffer, (int) end, bufferedBytes - (int) end)) {
            end += (long) header.size() + Math.max(0, header.length());
            count += end <= bufferedBytes ? 1 : 0;
        }
        return count;
    }

    /** Processes buffered input. Returns whether no complete frame remains. */
    boolean drainBacklog() {
        if (!assembler.drainBacklog()) {
            return false;
        }
        if (hasBacklog) {
            int length = bufferedBytes;
            byte[] data = detachBuffer();
            decodeFrames(data, 0, length);
            connection.loop().frameBuffers().release(data);
        }
        afterRead();
        chargeInput();
        return !hasBacklog;
    }

    @Override
    protected void read(ByteBuf in) {
        if (hasBacklog && connection.isClosing()) {
            drainBacklog();
        }
        while (in.isReadable() && !shouldDiscardInput()) {
            if (hasBacklog || !shouldDecode()) {
                addToBacklog(in);
            } else if (bufferedBytes == 0) {
                decodeFrames(in);
            } else if (header.read(buffer, 0, bufferedBytes)) {
                bufferPayload(in);
            } else {
                bufferHeaderByte(in);
            }
        }
        afterRead();
    }

    /** Buffers input while reading is paused or earlier input is still queued. */
    private void addToBacklog(ByteBuf in) {
        hasBacklog = true;
        long limit = (long) settings.messageLimitBytes() + MAX_BACKLOG_BYTES;
        if (!mayBuffer((long) bufferedBytes + in.readableBytes(), limit)) {
            in.skipBytes(in.readableBytes());
            connection.abort();
        } else {
            append(in, in.readableBytes(), 0);
        }
    }

    /** Copies input once into the scratch array, where frames are unmasked and delivered. */
    private void decodeFrames(ByteBuf in) {
        byte[] scratch = connection.loop().scratch();
        int length = Math.min(in.readableBytes(), NettyLoop.SCRATCH_BYTES);
        in.readBytes(scratch, 0, length);
        decodeFrames(scratch, 0, length);
    }

    /** Delivers complete frames while decoding is enabled, and buffers the remainder. */
    private void decodeFrames(byte[] data, int from, int to) {
        int position = from;
        int frames = 0;
        int missing = 0;
        while (shouldDecode()
                && header.read(data, position, to - position)
                && assembler.validate(header)) {
            int end = position + header.size() + header.length();
            missing = Math.max(0, end - to);
            if (missing > 0) {
                break;
            }
            deliverFrame(data, position);
            frames++;
            position = end;
        }
        countDelivered(frames);
        if (position < to && !shouldDiscardInput()) {
            append(data, position, to - position, to - position + missing);
            hasBacklog = !shouldDecode();
        }
    }

    private void bufferHeaderByte(ByteBuf in) {
        append(in, 1, FrameHeader.MAX_BYTES);
        if (header.read(buffer, 0, bufferedBytes) && assembler.validate(header)) {
            deliverIfComplete();
        }
    }

    /** Appends input directly to the buffered partial frame and delivers it if it is complete. */
    private void bufferPayload(ByteBuf in) {
        int frameSize = header.size() + header.length();
        append(in, Math.min(frameSize - bufferedBytes, in.readableBytes()), frameSize);
        deliverIfComplete();
    }

    private void deliverIfComplete() {
        if (bufferedBytes == header.size() + header.length()) {
            byte[] frame = detachBuffer();
            deliverFrame(frame, 0);
            connection.loop().frameBuffers().release(frame);
            countDelivered(1);
        }
    }

    private void deliverFrame(byte[] data, int position) {
        assembler.onFrame(header, data, position + header.size());
        if (!assembler.isFragmented()) {
            onFrameComplete();
        }
    }

    /** Discards the buffer if input is no longer needed; otherwise starts the frame timeout. */
    private void afterRead() {
        if (shouldDiscardInput()) {
            discardBuffer();
        } else {
            scheduleFrameTimeout();
        }
    }

    @Override
    protected void discardBuffer() {
        super.discardBuffer();
        assembler.reset();
    }

    /** Returns whether the router is ready for messages or the peer's close frame is awaited. */
    private boolean shouldDecode() {
        return (connection.isReading() && !assembler.hasBacklog()) || connection.awaitsClose();
    }

    /** Returns whether the connection is closing and expects no further frames. */
    private boolean shouldDiscardInput() {
        return connection.isClosing() && !connection.awaitsClose();
    }

    @Override
    protected boolean hasPartialInput() {
        return super.hasPartialInput() || assembler.isFragmented();
    }

    @Override
    protected void onFrameTimeout() {
        connection.fail(CloseCode.POLICY_VIOLATION, "timed out waiting for the rest of a message");
        discardBuffer();
    }
}
