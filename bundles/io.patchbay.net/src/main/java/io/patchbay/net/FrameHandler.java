package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.support.memory.MemoryAccount;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * Base class of the transports' frame decoders. It buffers partial frames and input that arrives
 * while reading is paused. The buffer grows with the bytes received, not with the length that a
 * header declares. Confined to the event loop.
 */
public abstract class FrameHandler extends ChannelInboundHandlerAdapter {
    private static final byte[] EMPTY = {};

    /** An authenticated peer that sends this much per frame timeout may continue its message. */
    private static final int MIN_PROGRESS_BYTES = 16 * 1024;

    /** Input buffers up to this size are not worth an account. */
    private static final int UNCHARGED_BYTES = 256;

    final NettyConnection connection;
    private final @Nullable Duration frameTimeout;
    private TrafficCounters.@Nullable PerLoop traffic;
    private int completedFrames;
    private long bytesSinceCheck;
    private @Nullable Timer frameTimer;
    private @Nullable Heartbeat heartbeat;
    private @Nullable MemoryAccount inboundAccount;
    private long chargedBytes;

    protected byte[] buffer = EMPTY;
    protected int bufferedBytes;

    /**
     * Whether the buffer may contain complete frames, so that new input must be queued behind them.
     */
    protected boolean hasBacklog;

    /**
     * Creates the handler.
     *
     * @param frameTimeout the time allowed for receiving a complete frame
     */
    protected FrameHandler(
            NettyConnection connection, TrafficCounters.PerLoop traffic, Duration frameTimeout) {
        this.connection = connection;
        this.traffic = traffic;
        this.frameTimeout = frameTimeout;
    }

    FrameHandler(NettyConnection connection) {
        this.connection = connection;
        this.frameTimeout = null;
    }

    /** Counts all further input in the given counters. */
    public final void countTrafficIn(TrafficCounters.PerLoop counters) {
        traffic = counters;
    }

    /** Counts frames that were passed to the connection's handler. */
    protected final void countDelivered(int frames) {
        if (traffic != null) {
            traffic.delivered(frames);
        }
    }

    /** Decodes or buffers all bytes of one read. The caller releases {@code in}. */
    protected abstract void read(ByteBuf in);

    /** Called when the peer does not complete a frame or message in time. */
    protected void onFrameTimeout() {
        connection.abort();
    }

    /** Discards the buffered input and returns the buffer to the pool. */
    protected void discardBuffer() {
        connection.loop().frameBuffers().release(detachBuffer());
    }

    /** Returns whether a frame or message has been partially received. */
    protected boolean hasPartialInput() {
        return bufferedBytes > 0;
    }

    /**
     * Starts pinging the peer when it is idle, unless the interval is zero.
     *
     * @see Heartbeat
     */
    public final void startHeartbeat(
            Duration interval, Duration timeout, Runnable ping, Runnable onTimeout) {
        if (interval.isPositive()) {
            heartbeat = new Heartbeat(connection, interval, timeout, ping, onTimeout);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var in = (ByteBuf) message;
        try {
            if (traffic != null) {
                traffic.received(in.readableBytes());
            }
            bytesSinceCheck += in.readableBytes();
            if (heartbeat != null) {
                heartbeat.onDataReceived();
            }
            read(in);
            chargeInput();
        } finally {
            in.release();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        discardBuffer();
        closeInboundAccount();
        if (frameTimer != null) {
            frameTimer.cancel();
        }
        if (heartbeat != null) {
            heartbeat.stop();
        }
        connection.onDisconnected();
    }

    @Override
    public final void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ShutdownEvent shutDown) {
            if (connection.handler() != null) {
                connection.handler().shutDown(shutDown.reason());
            } else {
                connection.close(CloseReason.GOING_AWAY);
            }
        }
    }

    /** Returns the capacity in bytes of the buffers that hold undelivered input. */
    protected long inputCapacity() {
        return buffer.length;
    }

    /**
     * Updates the charge for the input buffers, and aborts the connection if the budget sheds it.
     * Cluster links, which have no frame timeout, are exempt.
     */
    protected final void chargeInput() {
        long bytes = inputCapacity();
        if (bytes <= UNCHARGED_BYTES || frameTimeout == null || !connection.channel().isActive()) {
            closeInboundAccount();
            return;
        }
        if (inboundAccount == null) {
            inboundAccount = connection.openInputAccount();
        }
        if (inboundAccount == null) {
            return;
        }
        long growth = bytes - chargedBytes;
        chargedBytes = bytes;
        if (growth < 0) {
            inboundAccount.shrinkTo(bytes);
        } else if (growth > 0 && !inboundAccount.reserve(growth)) {
            NettyChannels.setCloseCause(
                    connection.channel(), "the memory budget for input is exhausted");
            connection.abort();
        }
    }

    /**
     * Releases the charge for a large message that has been taken out of the buffers to be
     * delivered. It would otherwise take the room that its receivers need.
     */
    public final void onDelivering(int messageLength) {
        if (messageLength > NettyLoop.SCRATCH_BYTES) {
            chargeInput();
        }
    }

    private void closeInboundAccount() {
        if (inboundAccount != null) {
            inboundAccount.close();
            inboundAccount = null;
            chargedBytes = 0;
        }
    }

    /** Appends bytes to the buffer; {@code expectedSize} is a hint for its final size. */
    protected final void append(ByteBuf in, int length, int expectedSize) {
        ensureCapacity(bufferedBytes + length, expectedSize);
        in.readBytes(buffer, bufferedBytes, length);
        bufferedBytes += length;
    }

    /** Appends bytes to the buffer; {@code expectedSize} is a hint for its final size. */
    protected final void append(byte[] data, int from, int length, int expectedSize) {
        ensureCapacity(bufferedBytes + length, expectedSize);
        System.arraycopy(data, from, buffer, bufferedBytes, length);
        bufferedBytes += length;
    }

    /**
     * Grows the buffer if necessary.
     *
     * @param expectedSize the estimated final size, to avoid over-allocation
     */
    private void ensureCapacity(int minCapacity, int expectedSize) {
        if (minCapacity > buffer.length) {
            buffer = connection.growFrameBuffer(buffer, bufferedBytes, minCapacity, expectedSize);
        }
    }

    /**
     * Removes and returns the buffer. The caller must release it to the loop's {@link
     * FrameBufferPool}.
     */
    protected final byte[] detachBuffer() {
        byte[] detached = buffer;
        buffer = EMPTY;
        bufferedBytes = 0;
        hasBacklog = false;
        return detached;
    }

    /** Records a completed frame or message as progress for the frame timeout. */
    protected final void onFrameComplete() {
        completedFrames++;
    }

    /**
     * Starts the frame timer if input is incomplete. One timer covers many frames, so a stalled
     * peer is detected after one to two timeouts of uninterrupted reading.
     */
    protected final void scheduleFrameTimeout() {
        if (frameTimer == null && frameTimeout != null && hasPartialInput()) {
            bytesSinceCheck = 0;
            int completedAtStart = completedFrames;
            int changesAtStart = connection.readStateChanges();
            Runnable check = () -> checkFrameTimeout(completedAtStart, changesAtStart);
            frameTimer = connection.loop().schedule(check, frameTimeout);
        }
    }

    private void checkFrameTimeout(int completedAtStart, int changesAtStart) {
        frameTimer = null;
        if (!hasPartialInput() || connection.isClosing()) {
            return;
        }
        boolean progressing =
                connection.mayExtendTimeouts() && bytesSinceCheck >= MIN_PROGRESS_BYTES;
        if (!progressing
                && completedFrames == completedAtStart
                && changesAtStart == connection.readStateChanges()
                && connection.isReading()) {
            onFrameTimeout();
        } else {
            scheduleFrameTimeout();
        }
    }
}
