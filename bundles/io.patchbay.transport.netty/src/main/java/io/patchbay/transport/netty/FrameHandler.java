package io.patchbay.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.patchbay.api.transport.Loop.Timer;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * Takes what is read from a channel, for a transport that cuts it into frames. Bytes that cannot be
 * taken yet, of a frame that is not whole or while reading is off, are kept in an array that grows
 * with what has arrived, not with what a header claims. On the loop.
 */
public abstract class FrameHandler extends ChannelInboundHandlerAdapter {
    private static final byte[] NOTHING = {};

    /** An authenticated peer that sends this much per frame timeout may continue its message. */
    private static final int PROGRESS_BYTES_MIN = 16 * 1024;

    private final NettyConnection connection;
    private final Traffic.OfLoop traffic;
    private final Duration frameTimeout;
    private int finished;
    private long bytesSinceCheck;
    private @Nullable Timer frameTimer;
    private @Nullable Heartbeat heartbeat;

    protected byte[] kept = NOTHING;
    protected int keptLength;

    /** Whether what is kept may hold whole frames, so that what is read must queue behind it. */
    protected boolean backlog;

    /**
     * @param frameTimeout how long a frame may take to be whole
     */
    protected FrameHandler(
            NettyConnection connection, Traffic.OfLoop traffic, Duration frameTimeout) {
        this.connection = connection;
        this.traffic = traffic;
        this.frameTimeout = frameTimeout;
    }

    /** Takes or keeps all that was read in one go. */
    protected abstract void read(ByteBuf in);

    /** The peer has not finished in time what it had begun. */
    protected abstract void late();

    /** What is kept is of no use any more. */
    protected void forget() {
        connection.loop().frameBuffers().giveBack(takeKept());
    }

    /** Whether something has begun that is not whole. */
    protected boolean isUnfinished() {
        return keptLength > 0;
    }

    /**
     * Has a silent peer asked for a sign of life, unless the interval is zero.
     *
     * @see Heartbeat
     */
    protected final void beat(Duration interval, Duration timeout, Runnable ping, Runnable giveUp) {
        if (interval.isPositive()) {
            heartbeat = new Heartbeat(connection, interval, timeout, ping, giveUp);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var in = (ByteBuf) message;
        try {
            traffic.received(in.readableBytes());
            bytesSinceCheck += in.readableBytes();
            if (heartbeat != null) {
                heartbeat.heard();
            }
            read(in);
        } finally {
            in.release();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        forget();
        if (frameTimer != null) {
            frameTimer.cancel();
        }
        if (heartbeat != null) {
            heartbeat.stop();
        }
    }

    /** Keeps more. */
    protected final void keep(ByteBuf in, int length, int enough) {
        reserve(keptLength + length, enough);
        in.readBytes(kept, keptLength, length);
        keptLength += length;
    }

    /** Keeps more. */
    protected final void keep(byte[] data, int from, int length, int enough) {
        reserve(keptLength + length, enough);
        System.arraycopy(data, from, kept, keptLength, length);
        keptLength += length;
    }

    /**
     * @param enough what will be needed at most: a guess to not reserve more
     */
    private void reserve(int needed, int enough) {
        if (needed > kept.length) {
            kept = connection.growFrameBuffer(kept, keptLength, needed, enough);
        }
    }

    /** Takes the array that holds what is kept; it is to be given back. */
    protected final byte[] takeKept() {
        byte[] taken = kept;
        kept = NOTHING;
        keptLength = 0;
        backlog = false;
        return taken;
    }

    /** Something that had begun is whole. */
    protected final void finished() {
        finished++;
    }

    /**
     * Sees to it that what has begun is finished in time. One timer per time-out, not per frame: it
     * is given up after one to two of them in which all was read, unless the peer makes progress.
     */
    protected final void watch() {
        if (frameTimer == null && isUnfinished()) {
            bytesSinceCheck = 0;
            int begun = finished;
            int turns = connection.readingTurns();
            frameTimer = connection.loop().schedule(() -> check(begun, turns), frameTimeout);
        }
    }

    private void check(int begun, int turns) {
        frameTimer = null;
        if (!isUnfinished() || connection.isClosing()) {
            return;
        }
        boolean progressing =
                connection.mayExtendTimeouts() && bytesSinceCheck >= PROGRESS_BYTES_MIN;
        if (!progressing
                && finished == begun
                && turns == connection.readingTurns()
                && connection.isReading()) {
            late();
        } else {
            watch();
        }
    }
}
