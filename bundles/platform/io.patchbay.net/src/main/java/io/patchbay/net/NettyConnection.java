package io.patchbay.net;

import static io.patchbay.support.concurrent.IncrementalTaskQueue.NO_REALM;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.spi.transport.SharingConnection;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.concurrent.Turn;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * Base class of connections over a Netty channel. It coalesces the messages sent during one event
 * loop iteration into one buffer, and holds no buffer while idle. A transport adds the framing and
 * delivers inbound messages to {@link #handler()}. Confined to the event loop unless noted
 * otherwise.
 *
 * <p>The transport must call {@link #attach} once the router has accepted the connection. Its
 * {@link FrameHandler} calls {@link #onDisconnected} after the channel became inactive. It may
 * deliver messages only while {@link #isReading} is true.
 */
@SuppressWarnings("FutureReturnValueIgnored") // outcomes reach the pipeline's handlers
public abstract class NettyConnection implements SharingConnection {
    /** The time that a peer has to receive the remaining bytes and close its side. */
    public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** Extends the close timeout, repeatedly, for a peer that is still reading its backlog. */
    private static final Duration CLOSE_EXTENSION = Duration.ofSeconds(10);

    /** The maximum number of bytes that {@link #writeHeader} may write. */
    protected static final int MAX_HEADER_BYTES = 16;

    /**
     * Reading pauses if pending output exceeds this size after a pong, until the output has
     * drained.
     */
    private static final int MAX_PENDING_PONGS_BYTES = 64 * 1024;

    /** The header of a pong, and what a channel counts for a queued buffer. */
    private static final int PONG_OVERHEAD_BYTES = 100;

    /** The size of a read that may have to be buffered; see {@link #readLimit}. */
    private static final int SMALL_READ_BYTES = 4 * 1024;

    private static final int MAX_PROBING_READS = 2;
    private static final int PROBING_READ_BYTES = 128;

    private static final int MIN_BATCH_BYTES = 512;

    /** The pongs and unused buffer capacity that a stalled connection holds without a charge. */
    private static final int UNCHARGED_OUTPUT_BYTES = 1024;

    /**
     * The size at which a batch is written and a new one started. Growing a buffer would copy it,
     * and larger buffers are ten times as expensive to allocate.
     */
    private static final int MAX_BATCH_BYTES = 16 * 1024;

    /** The chunks of the backlog that are written before other connections get their turn. */
    private static final int MAX_CHUNKS_PER_TURN = 16;

    private static final Duration MEMORY_RETRY_DELAY = Duration.ofMillis(100);

    private static final AttributeKey<NettyConnection> KEY =
            AttributeKey.valueOf(NettyConnection.class, "connection");

    private final Channel channel;
    private final CompletableFuture<Boolean> disconnected = new CompletableFuture<>();
    private final NettyLoop loop;
    private final ConnectionInfo info;
    private final int maxMessageBytes;
    private final WriteProgressCounter progress = new WriteProgressCounter();
    private @Nullable ConnectionHandler handler;
    private @Nullable ByteBuf batch;
    private @Nullable OutputBacklog backlog;
    private @Nullable Timer closeTimer;
    private @Nullable MemoryAccount stalledAccount;

    /** Set while input is still being delivered after the channel has closed. */
    private @Nullable Runnable deferredDisconnect;

    /** The average length of recent batches. */
    private int batchBytes;

    // Both count since the output last drained.
    private int spareBytes;
    private long pongBytes;
    private boolean flushScheduled;
    private boolean awaitingDrain;
    private boolean handlerReading = true;
    private boolean pausedByTransport;
    private boolean pausedByCongestion;
    private boolean pausedForTurn;
    private int partialFrameBytes;

    /** Is set if the peer has closed its side while reading was paused. */
    private @Nullable RemainingInput remainingInput;

    private int probingReads;

    private boolean reading = true;
    private int readStateChanges;
    private boolean resumeScheduled;
    private boolean closing;
    private boolean authenticated;
    private Uri realm = NO_REALM;
    private long session;

    /** Stays set after GOODBYE, so that a slow reader still receives its backlog. */
    private boolean hasAuthenticated;

    /**
     * Creates a connection.
     *
     * @param maxMessageBytes the maximum message size that the peer accepts
     */
    protected NettyConnection(
            Channel channel, NettyLoop loop, ConnectionInfo info, int maxMessageBytes) {
        this.channel = channel;
        this.loop = loop;
        this.info = info;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Writes the frame header for a message of the given length in bytes. */
    protected abstract void writeHeader(ByteBuf out, int messageLength);

    /** Called once when closing starts. May write a final frame to {@link #outputBuffer}. */
    protected void writeCloseFrame(CloseReason reason) {}

    /**
     * Shuts down the output once all data has been written after {@link #close}. The peer is left
     * to close the socket, because closing it with unread input could discard data still in flight.
     */
    protected void closeOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            shutDownOutput();
        } else {
            tls.closeOutbound().addListener(future -> shutDownOutput());
        }
    }

    /**
     * Delivers buffered input when reading resumes, before the channel is read again.
     *
     * @return whether all buffered messages have been delivered
     */
    protected boolean drainBacklog() {
        return true;
    }

    /** Called when {@link #pendingBytes} reaches zero. */
    protected void onDrained() {
        setPausedByTransport(false);
        if (handler != null) {
            handler.drained();
        }
    }

    /**
     * Returns the handler of inbound messages, or null before {@link #attach} and after a
     * disconnect.
     */
    public final @Nullable ConnectionHandler handler() {
        return handler;
    }

    public final Channel channel() {
        return channel;
    }

    @Override
    public final NettyLoop loop() {
        return loop;
    }

    @Override
    public final ConnectionInfo info() {
        return info;
    }

    @Override
    public final int maxMessageBytes() {
        return maxMessageBytes;
    }

    @Override
    public final void markAuthenticated() {
        authenticated = true;
        hasAuthenticated = true;
        ChannelMemoryAccount memory = ChannelMemoryAccount.of(channel);
        memory.markAuthenticated();
        if (!realm.equals(NO_REALM)) {
            memory.tls().ifPresent(tls -> tls.chargeSession(NodeMemory.SHARED.realm(realm)));
        }
    }

    @Override
    public final void chargeTo(Uri newRealm, long newSession) {
        realm = newRealm;
        session = newSession;
    }

    @Override
    public long overheadBytes() {
        return ChannelMemoryAccount.of(channel).tls().map(TlsMemoryHandler::heapBytes).orElse(0L);
    }

    /** See {@link ChannelMemoryAccount#openInputAccount}. */
    final @Nullable MemoryAccount openInputAccount() {
        return ChannelMemoryAccount.of(channel)
                .openInputAccount(
                        NodeMemory.SHARED.realm(realm).input(),
                        "session " + session,
                        () -> loop.execute(this::abort));
    }

    @Override
    public final void markUnauthenticated() {
        authenticated = false;
        ChannelMemoryAccount.of(channel).markUnauthenticated();
        if (deferredDisconnect != null) {
            abort(); // a closed channel cannot be charged for another handshake
        }
    }

    @Override
    public final boolean reserveMemory(long bytes) {
        return authenticated || ChannelMemoryAccount.of(channel).addInput(bytes);
    }

    @Override
    public final Runnable retainMemory() {
        return ChannelMemoryAccount.of(channel).retain();
    }

    /**
     * Grows the array of a partial frame like {@link FrameBufferPool#grow}. An unauthenticated peer
     * gets no pooled array, which could be much larger than the input it is charged for.
     */
    public final byte[] growFrameBuffer(byte[] array, int used, int minCapacity, int expectedSize) {
        return authenticated
                ? loop.frameBuffers().grow(array, used, minCapacity, expectedSize)
                : Arrays.copyOf(
                        array, Math.max(minCapacity, Math.min(2 * minCapacity, expectedSize)));
    }

    /**
     * Returns the current maximum inbound message size in bytes, which is capped before
     * authentication.
     *
     * @param limit the configured maximum
     */
    public final int inboundLimit(int limit) {
        return authenticated ? limit : Math.min(limit, MAX_PRE_AUTH_MESSAGE_BYTES);
    }

    /** Sets the handler once the router has accepted the connection. */
    public final void attach(ConnectionHandler newHandler) {
        handler = newHandler;
        channel.attr(KEY).set(this);
        ReadLimiter.attach(channel, this::readLimit);
    }

    /** Returns the channel's connection, or null before {@link #attach}. */
    static @Nullable NettyConnection of(Channel channel) {
        return channel.hasAttr(KEY) ? channel.attr(KEY).get() : null;
    }

    /** Runs the task once {@link #onDisconnected} has been called. */
    final void whenDisconnected(Runnable task) {
        disconnected.thenRun(task);
    }

    /** Returns whether buffered input may outlive the channel. */
    final boolean mayDeliverAfterClose() {
        return authenticated && !closing;
    }

    /**
     * Keeps the connection of a closed channel alive if the transport has held back input. Output
     * is discarded from now on.
     *
     * @param hasBacklog whether the transport has buffered frames that it has not delivered
     * @param disconnect runs when the input has been delivered, or the connection is closed or
     *     aborted
     * @return false if the caller must disconnect now
     */
    final boolean deferDisconnect(boolean hasBacklog, Runnable disconnect) {
        boolean isHeldBack =
                hasBacklog
                        || pausedByCongestion
                        || resumeScheduled
                        || ((pausedByTransport || pausedForTurn) && handlerReading);
        if (!isHeldBack || !mayDeliverAfterClose()) {
            return false;
        }
        deferredDisconnect = disconnect;
        flushLater(); // lifts the pauses that wait for the output to drain
        return true;
    }

    private void completeDisconnect() {
        Runnable disconnect = deferredDisconnect;
        deferredDisconnect = null;
        if (disconnect != null) {
            disconnect.run();
        }
    }

    /** Handles an unexpected error in a task of this connection. */
    final void onTaskFailure(RuntimeException cause) {
        if (channel.isActive()) {
            channel.pipeline().fireExceptionCaught(cause);
        } else {
            // The pipeline of a closed channel has no handlers.
            NettyChannels.logFailure("WAMP", channel, cause);
            abort();
        }
    }

    /** Returns whether messages may be delivered now. If not, the transport must buffer them. */
    public final boolean isReading() {
        return reading && !closing;
    }

    /**
     * Returns how often reading was paused or resumed. Compare two values to detect a change in
     * between.
     */
    public final int readStateChanges() {
        return readStateChanges;
    }

    /**
     * Returns whether the connection is closing or closed, so that inbound messages must be
     * discarded.
     */
    public final boolean isClosing() {
        return closing;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (closing) {
            return;
        }
        int length = headLength + tailLength;
        ByteBuf out = outputBuffer(MAX_HEADER_BYTES + length);
        writeHeader(out, length);
        out.writeBytes(head, 0, headLength);
        out.writeBytes(tail, tailOffset, tailLength);
    }

    @Override
    public void send(SharedMessage message) {
        ByteBuf header = Unpooled.buffer(MAX_HEADER_BYTES);
        writeHeader(header, message.bytes().length);
        send(header, message.bytes(), message);
    }

    /**
     * Sends a frame without copying its payload.
     *
     * @param header the frame header, which this method releases
     * @param payload the bytes of the message, or a variant of them
     */
    protected final void send(ByteBuf header, byte[] payload, SharedMessage message) {
        if (closing) {
            header.release();
            message.release();
            return;
        }
        if (batch != null) {
            writeBatch(batch);
        }
        if (backlog == null) {
            backlog = new OutputBacklog(message.budget());
        }
        backlog.add(header);
        backlog.add(payload, message);
        flushLater();
    }

    /**
     * Returns the buffer for the next frame of about the given size. It is flushed at the end of
     * this event loop iteration.
     */
    protected final ByteBuf outputBuffer(int bytes) {
        ByteBuf out = batch;
        if (out != null && out.readableBytes() + bytes > MAX_BATCH_BYTES) {
            writeBatch(out);
            out = null;
        }
        if (out == null) {
            // Spare capacity adds up if buffers stay queued, and is not part of the pending bytes.
            int expected = awaitingDrain ? batchBytes : Math.max(batchBytes, MIN_BATCH_BYTES);
            int capacity = loop.hasManyUnflushed() ? bytes : Math.max(expected, bytes);
            out = channel.alloc().directBuffer(capacity);
            batch = out;
        }
        flushLater();
        return out;
    }

    @Override
    public final long pendingBytes() {
        ByteBuf unflushed = batch; // read once, because other threads sample the queue
        return channelBytes()
                + backlogBytes()
                + (unflushed == null ? 0 : unflushed.readableBytes());
    }

    @Override
    public final long pendingSharedBytes() {
        return backlog == null ? 0 : backlog.sharedBytes();
    }

    private long channelBytes() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        return outbound == null ? 0 : outbound.totalPendingWriteBytes();
    }

    private long backlogBytes() {
        OutputBacklog queued = backlog;
        return queued == null ? 0 : queued.pendingBytes();
    }

    @Override
    public final String closeCause() {
        return NettyChannels.closeCause(channel);
    }

    @Override
    public final long writtenBytes() {

        return progress.sample(channel);
    }

    /** Returns the value of {@link #writtenBytes} at which all flushed data has been written. */
    final long flushedBytes() {
        return progress.sample(channel) + progress.unwritten() + backlogBytes();
    }

    /** Returns whether progress extends this peer's timeouts, which requires authentication. */
    final boolean mayExtendTimeouts() {
        return hasAuthenticated;
    }

    @Override
    public final void setReading(boolean enabled) {
        handlerReading = enabled;
        updateReading();
    }

    /**
     * Pauses reading on behalf of the transport, or lifts that pause, independently of {@link
     * #setReading}.
     */
    protected final void setPausedByTransport(boolean paused) {
        pausedByTransport = paused;
        updateReading();
    }

    /** Called after a pong was written. Pauses reading if the peer does not read the pongs. */
    protected final void onPongWritten(int payloadLength) {
        long pending = pendingBytes();
        pongBytes = Math.min(pongBytes + PONG_OVERHEAD_BYTES + payloadLength, pending);
        if (pending > MAX_PENDING_PONGS_BYTES) {
            setPausedByTransport(true);
        }
    }

    /** Returns whether reading is paused for another reason than a large message that waits. */
    final boolean isPausedByOthers() {
        return !handlerReading || pausedByTransport;
    }

    /** Pauses reading while a large message waits, or lifts that pause. */
    final void setPausedByCongestion(boolean paused) {
        pausedByCongestion = paused;
        updateReading();
    }

    /**
     * Returns whether the input takes turns with that of other realms. A connection that carries
     * the messages of many realms must not, because one of them could then pause all.
     */
    protected boolean takesTurns() {
        return true;
    }

    /**
     * Begins a turn for processing input, or pauses reading if the realm has to wait for one.
     *
     * @return whether the caller must call {@link IncrementalTaskQueue#endTurn}
     */
    final boolean beginTurn() {
        if (!takesTurns()) {
            return false;
        }
        IncrementalTaskQueue tasks = loop.incrementalTasks();
        if (isReading() && !tasks.mayTakeTurn(realm)) {
            awaitTurn();
        }
        return tasks.beginTurn(realm);
    }

    /**
     * Pauses reading if the turn is over. One read can hold thousands of messages, and a tenant
     * controls what each of them costs.
     */
    final void onMessageProcessed() {
        IncrementalTaskQueue tasks = loop.incrementalTasks();
        // After a login, the messages behind it must not use the time of other logins.
        if (tasks.mustYield(realm) && !pausedForTurn && takesTurns()) {
            awaitTurn();
        }
    }

    /**
     * Returns the maximum size of the next read. What a short turn leaves of a read is buffered,
     * which with many busy connections would exhaust the realm's memory for input. In the socket,
     * it causes back-pressure instead.
     */
    private int readLimit() {
        if (!channel.config().isAutoRead()) {
            // Epoll reads a closed socket to its end even now.
            if (remainingInput == null && mayDeliverAfterClose()) {
                loop.remainingInput(channel).ifPresent(this::onPeerClosed);
            }
            if (remainingInput == null) {
                return Integer.MAX_VALUE;
            }
            // A client that has sent little more than a closing frame need not wait for its end.
            return probingReads++ < MAX_PROBING_READS ? PROBING_READ_BYTES : 0;
        }
        return turnReadLimit();
    }

    private int turnReadLimit() {
        if (closing || !loop.incrementalTasks().isNextTurnShort(realm)) {
            return Integer.MAX_VALUE;
        }
        // TLS holds a record until it is complete, so reading a part of the next gains nothing.
        int missing =
                ChannelMemoryAccount.of(channel)
                        .tls()
                        .map(TlsMemoryHandler::missingBytes)
                        .orElse(0);
        return missing > 0 ? missing : Math.max(SMALL_READ_BYTES, partialFrameBytes);
    }

    /** Stops the output, because the peer would answer it with a reset. */
    private void onPeerClosed(RemainingInput input) {
        remainingInput = input;
        RemainingInput.stopPolling(channel);
        flushLater(); // lifts the pauses that wait for the output to drain
        FrameHandler frames = channel.pipeline().get(FrameHandler.class);
        if (frames != null) {
            frames.abortWhenStalled();
        }
    }

    /** Reads until the connection is paused again, or closes it at the end of the input. */
    private void readRemaining(RemainingInput input) {
        while (reading && channel.isActive()) {
            if (!input.read(channel, Math.min(turnReadLimit(), SharedReadBufferAllocator.BYTES))) {
                return;
            }
        }
    }

    private boolean discardsOutput() {
        return remainingInput != null || deferredDisconnect != null;
    }

    /** Returns whether the input waits for nothing but the realm's turn. */
    final boolean awaitsOnlyTurn() {
        return pausedForTurn && !isPausedByOthers();
    }

    /** Reports how much of an incomplete frame is buffered, which a read may double. */
    final void setPartialFrameBytes(int bytes) {
        partialFrameBytes = bytes;
    }

    private void awaitTurn() {
        pausedForTurn = true;
        updateReading();
        Turn.resumeInput(loop.incrementalTasks(), realm, this::takeTurn);
    }

    /** Delivers the buffered input within the task, so that its time counts for the realm. */
    private void takeTurn() {
        pausedForTurn = false;
        if (!closing) {
            resumeScheduled = true;
            updateReading();
            resume();
        }
    }

    @Override
    public final void close(CloseReason reason) {
        if (closing) {
            return;
        }
        writeCloseFrame(reason);
        closing = true;
        updateReading();
        boolean isOrderly =
                reason == CloseReason.NORMAL
                        || reason == CloseReason.GOING_AWAY
                        || reason == CloseReason.RESTARTING;
        if (hasAuthenticated && isOrderly) {
            abortWhenStalled(CLOSE_TIMEOUT);
        } else {
            closeTimer = loop.schedule(this::abort, CLOSE_TIMEOUT);
        }
        flushLater();
    }

    private void flushLater() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.flushLater(this);
        }
    }

    private void abortWhenStalled(Duration timeout) {
        long before = progress.sample(channel);
        closeTimer =
                loop.schedule(
                        () -> {
                            if (writtenBytes() > before && pendingBytes() > 0) {
                                abortWhenStalled(CLOSE_EXTENSION);
                            } else {
                                abort();
                            }
                        },
                        timeout);
    }

    /** Closes immediately, discarding pending output. No further messages are delivered. */
    @Override
    public final void abort() {
        closing = true;
        if (deferredDisconnect == null) {
            NettyChannels.closeNow(channel);
        } else {
            loop.execute(this::completeDisconnect);
        }
    }

    /**
     * Releases resources and notifies the handler. Must be called after the channel became
     * inactive.
     */
    public void onDisconnected() {
        closing = true;
        discardOutput();
        if (closeTimer != null) {
            closeTimer.cancel();
        }
        try {
            if (handler != null) {
                handler.closed();
                handler = null;
            }
        } finally {
            disconnected.complete(true);
        }
    }

    private void discardOutput() {
        releaseStalledOutput();
        if (batch != null) {
            batch.release();
            batch = null;
        }
        if (backlog != null) {
            backlog.clear();
            backlog = null;
        }
    }

    /** Flushes the messages sent during this iteration. Called by {@link NettyLoop}. */
    final void flush() {
        flushScheduled = false;
        if (discardsOutput()) {
            discardOutput();
            onAllWritten();
        }
        if (!channel.isActive()) {
            return;
        }
        if (batch != null) {
            writeBatch(batch);
        }
        channel.flush();
        progress.sample(channel);
        writeBacklog();
        checkDrained();
    }

    /** Writes chunks for as long as the socket takes each of them entirely. */
    private void writeBacklog() {
        OutputBacklog queued = backlog;
        if (queued == null) {
            return;
        }
        for (int i = 0; i < MAX_CHUNKS_PER_TURN && isWritable() && queued.hasChunk(); i++) {
            write(queued.nextChunk(channel.alloc()));
            channel.flush();
            progress.sample(channel);
        }
        if (queued.isEmpty()) {
            backlog = null;
        }
        if (pendingBytes() > 0) {
            queued.budget().onWriteDeferred();
        }
    }

    private boolean isWritable() {
        return channel.isActive() && channelBytes() == 0;
    }

    private void writeBatch(ByteBuf out) {
        int bytes = out.readableBytes();
        batchBytes = Math.min((batchBytes + bytes) / 2, MAX_BATCH_BYTES);
        spareBytes = Math.min(spareBytes + out.writableBytes(), MAX_BATCH_BYTES);
        batch = null;
        if (backlog == null) {
            write(out);
        } else {
            backlog.add(out);
        }
    }

    private void write(ByteBuf out) {
        if (discardsOutput()) {
            out.release();
            return;
        }
        progress.sample(channel);
        channel.write(out, channel.voidPromise());
        progress.sample(channel);
    }

    private void checkDrained() {
        if (pendingBytes() == 0) {
            releaseStalledOutput();
            onAllWritten();
            return;
        }
        chargeStalledOutput();
        if (!awaitingDrain) {
            awaitingDrain = true;
            awaitDrain();
        }
    }

    /** Charges the part of a session's unwritten output that the core does not know of. */
    private void chargeStalledOutput() {
        long bytes = spareBytes + pongBytes;
        boolean isCharged = bytes > UNCHARGED_OUTPUT_BYTES && !realm.equals(NO_REALM);
        if (stalledAccount == null && isCharged && channel.isActive()) {
            stalledAccount = openInputAccount();
        }
        if (stalledAccount != null && bytes != stalledAccount.bytes()) {
            stalledAccount.adjust(bytes - stalledAccount.bytes());
        }
    }

    private void releaseStalledOutput() {
        spareBytes = 0;
        pongBytes = 0;
        if (stalledAccount != null) {
            stalledAccount.close();
            stalledAccount = null;
        }
    }

    private void awaitDrain() {
        if (backlog != null && isWritable()) {
            // Unlike a queued task, a timer runs only after the loop has polled for I/O.
            Duration delay = backlog.hasChunk() ? Duration.ZERO : MEMORY_RETRY_DELAY;
            loop.schedule(this::continueDraining, delay);
        } else {
            // The empty write completes after all earlier ones. The channel still counts it as
            // pending in the listener, so check in a later task.
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(future -> loop.execute(this::continueDraining));
        }
    }

    private void continueDraining() {
        awaitingDrain = false;
        if (channel.isActive()) {
            writeBacklog();
            checkDrained();
        }
    }

    private void onAllWritten() {
        try {
            if (!closing) {
                onDrained();
            } else if (deferredDisconnect == null) {
                closeOutput();
            } else {
                completeDisconnect();
            }
        } catch (RuntimeException e) {
            onTaskFailure(e);
        }
    }

    private void shutDownOutput() {
        if (channel instanceof DuplexChannel duplex && duplex.isActive()) {
            duplex.shutdownOutput();
        } else {
            channel.close();
        }
    }

    private void updateReading() {
        boolean enabled =
                closing
                        || (handlerReading
                                && !pausedByTransport
                                && !pausedByCongestion
                                && !pausedForTurn);
        if (enabled == reading) {
            return;
        }
        reading = enabled;
        readStateChanges++;
        if (!enabled) {
            channel.config().setAutoRead(false);
        } else if (!resumeScheduled) {
            resumeScheduled = true;
            loop.execute(this::resume);
        }
    }

    private void resume() {
        resumeScheduled = false;
        boolean hasTurn = beginTurn();
        try {
            if (reading && (closing || drainBacklog()) && reading) {
                if (deferredDisconnect != null) {
                    completeDisconnect();
                } else if (remainingInput != null) {
                    readRemaining(remainingInput);
                } else {
                    channel.config().setAutoRead(true);
                }
            }
        } catch (RuntimeException e) {
            onTaskFailure(e);
        } finally {
            if (hasTurn) {
                loop.incrementalTasks().endTurn();
            }
        }
    }
}
