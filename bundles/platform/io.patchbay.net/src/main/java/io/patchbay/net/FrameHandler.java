package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.NodeMemory;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Arrays;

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

    private static final Duration RETRY_DELAY = Duration.ofMillis(10);

    /** Limits how long input that makes no progress keeps the session of a closed channel alive. */
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(10);

    final NettyConnection connection;
    private final @Nullable Duration frameTimeout;
    private TrafficCounters.@Nullable PerLoop traffic;
    private int completedFrames;
    private long deliveredMessages;
    private long bytesSinceCheck;
    private @Nullable Timer frameTimer;
    private @Nullable Heartbeat heartbeat;
    private @Nullable MemoryAccount inboundAccount;
    private long chargedBytes;
    private @Nullable LargeMessage waiting;
    private boolean isProcessingLarge;
    private boolean hasStalled;

    protected byte[] buffer = EMPTY;
    protected int bufferedBytes;

    /**
     * Whether the buffer may contain complete frames, so that new input must be queued behind them.
     */
    protected boolean hasBacklog;

    /** Processes a message on the event loop. */
    public interface MessageProcessor {
        /** The array is valid only during the call. */
        void process(byte[] data, int offset, int length);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record LargeMessage(byte[] data, int offset, int length, MessageProcessor processor) {}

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
        boolean hasTurn = connection.beginTurn();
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
            connection.setPartialFrameBytes(hasBacklog ? 0 : bufferedBytes);
        } finally {
            in.release();
            if (hasTurn) {
                connection.loop().incrementalTasks().endTurn();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (frameTimer != null) {
            frameTimer.cancel();
        }
        if (heartbeat != null) {
            heartbeat.stop();
        }
        // The end of the stream can arrive together with input that has to wait.
        if (frameTimeout != null
                && connection.deferDisconnect(hasUndeliveredInput(), this::disconnect)) {
            abortWhenStalled();
        } else {
            disconnect();
        }
    }

    /** Limits how long the remaining input of a closed peer may wait without progress. */
    final void abortWhenStalled() {
        if (frameTimer != null) {
            frameTimer.cancel();
        }
        long deliveredAtStart = deliveredMessages;
        Runnable check =
                () -> {
                    if (deliveredMessages > deliveredAtStart || connection.awaitsOnlyTurn()) {
                        abortWhenStalled();
                    } else {
                        NettyChannels.setCloseCause(
                                connection.channel(),
                                "the peer disconnected while its input was paused, which is discarded");
                        hasStalled = true;
                        connection.abort();
                    }
                };
        frameTimer = connection.loop().schedule(check, DELIVERY_TIMEOUT);
    }

    /** Returns whether the buffers may contain complete messages. */
    protected boolean hasUndeliveredInput() {
        return hasBacklog;
    }

    /**
     * Returns whether the connection may buffer so much input while reading is paused. Epoll reads
     * the whole socket buffer when the peer resets the connection, and that input must not be lost.
     * A session's buffers are therefore limited only by the memory of its realm.
     *
     * @param limit the maximum in bytes for other connections
     */
    protected final boolean mayBuffer(long bytes, long limit) {
        return bytes <= limit || (frameTimeout != null && connection.mayDeliverAfterClose());
    }

    /** Returns the number of complete frames in the {@link #buffer}. */
    protected abstract int countBufferedFrames();

    private void disconnect() {
        int discarded = (hasBacklog ? countBufferedFrames() : 0) + (waiting == null ? 0 : 1);
        if ((discarded > 0 || hasStalled) && connection.handler() != null) {
            connection.handler().onInputDiscarded(Math.max(1, discarded));
        }
        discardBuffer();
        waiting = null;
        closeInboundAccount();
        if (frameTimer != null) {
            frameTimer.cancel();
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
        chargeInput(0);
    }

    private void chargeInput(long additionalBytes) {
        long bytes =
                inputCapacity() + additionalBytes + (waiting == null ? 0 : waiting.data.length);
        if (bytes <= UNCHARGED_BYTES || frameTimeout == null || !retainsInput()) {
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
     * Passes a message to the connection's handler, through {@link #processLarge} if it is large.
     */
    public final void deliverMessage(byte[] data, int offset, int length) {
        if (length > LargeMessageLimiter.SMALL_MESSAGE_BYTES && !isProcessingLarge) {
            processLarge(data, offset, length, length, this::deliverMessage);
        } else if (connection.handler() != null) {
            deliveredMessages++;
            connection.handler().receive(data, offset, length);
            connection.onMessageProcessed();
        }
    }

    /**
     * Processes a message as soon as the {@link LargeMessageLimiter} admits it and the event loops'
     * queues have room. Until then, reading is paused and the message is charged as input.
     *
     * @param data may be reused after this call only if it is small enough for the {@link
     *     FrameBufferPool}
     * @param size the maximum size of the message in bytes, after decompression
     */
    public final void processLarge(
            byte[] data, int offset, int length, int size, MessageProcessor processor) {
        LargeMessageLimiter limiter = connection.loop().largeMessages();
        var message = new LargeMessage(data, offset, length, processor);
        if (!NodeMemory.SHARED.isCongested() && limiter.tryAcquire(size)) {
            try {
                process(message);
            } finally {
                limiter.release(size);
            }
            return;
        }
        waiting =
                data.length > FrameBufferPool.MAX_BYTES
                        ? message
                        : new LargeMessage(
                                Arrays.copyOfRange(data, offset, offset + length),
                                0,
                                length,
                                processor);
        connection.setPausedByCongestion(true);
        chargeInput();
        awaitAdmission(size);
    }

    private void awaitAdmission(int size) {
        NettyLoop loop = connection.loop();
        loop.largeMessages().acquire(size, () -> loop.execute(() -> onAdmitted(size)));
    }

    private void onAdmitted(int size) {
        boolean hasTurn = connection.beginTurn();
        try {
            LargeMessage message = waiting;
            if (message == null || connection.isClosing()) {
                waiting = null;
            } else if (NodeMemory.SHARED.isCongested() || connection.isPausedByOthers()) {
                connection.loop().schedule(() -> awaitAdmission(size), RETRY_DELAY);
            } else {
                waiting = null;
                connection.setPausedByCongestion(false);
                process(message);
                chargeInput();
            }
        } catch (RuntimeException e) {
            connection.onTaskFailure(e);
        } finally {
            if (hasTurn) {
                connection.loop().incrementalTasks().endTurn();
            }
            connection.loop().largeMessages().release(size);
        }
    }

    private void process(LargeMessage message) {
        // Releases the charge for the message, which would take the room that its receivers need.
        chargeInput();
        isProcessingLarge = true;
        try {
            message.processor.process(message.data, message.offset, message.length);
        } finally {
            isProcessingLarge = false;
        }
    }

    /**
     * Charges a large input buffer before it grows, because all event loops may grow one at once.
     *
     * @return false if the connection was aborted instead
     */
    public final boolean admitsGrowth(long bytes) {
        if (bytes <= LargeMessageLimiter.SMALL_MESSAGE_BYTES) {
            return true;
        }
        chargeInput(bytes);
        return inboundAccount == null || !inboundAccount.isShed();
    }

    private boolean retainsInput() {
        return connection.channel().isActive() || connection.mayDeliverAfterClose();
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
        if (!ensureCapacity(bufferedBytes + length, expectedSize)) {
            in.skipBytes(in.readableBytes());
            return;
        }
        in.readBytes(buffer, bufferedBytes, length);
        bufferedBytes += length;
    }

    /** Appends bytes to the buffer; {@code expectedSize} is a hint for its final size. */
    protected final void append(byte[] data, int from, int length, int expectedSize) {
        if (!ensureCapacity(bufferedBytes + length, expectedSize)) {
            return;
        }
        System.arraycopy(data, from, buffer, bufferedBytes, length);
        bufferedBytes += length;
    }

    /**
     * Grows the buffer if necessary.
     *
     * @param expectedSize the estimated final size, to avoid over-allocation
     * @return false if the connection was aborted instead
     */
    private boolean ensureCapacity(int minCapacity, int expectedSize) {
        if (minCapacity > buffer.length) {
            long capacity = Math.max(minCapacity, Math.min(2L * minCapacity, expectedSize));
            if (!admitsGrowth(capacity - buffer.length)) {
                return false;
            }
            buffer = connection.growFrameBuffer(buffer, bufferedBytes, minCapacity, expectedSize);
        }
        return true;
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
