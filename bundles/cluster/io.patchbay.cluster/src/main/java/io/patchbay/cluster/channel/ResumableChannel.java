package io.patchbay.cluster.channel;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.net.NettyLoop;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ResumableChannelHandler;
import io.patchbay.spi.cluster.UnknownData;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;

/**
 * One channel of a {@link ClusterProtocol}. It sends its messages as an acknowledged byte stream
 * and retransmits what a {@link NetworkPath} loses, so that the protocol sees each message once and
 * in order while paths change.
 *
 * <p>The methods of {@code Connection} are confined to the event loop as specified there. The other
 * public methods are thread-safe.
 */
public final class ResumableChannel implements ClusterChannel {
    /** The link that owns a channel. Called on the channel's event loop. */
    public interface Owner {
        /** Called periodically while the channel has enough traffic for its own connection. */
        void onBusy(ResumableChannel channel);

        void onClosed(ResumableChannel channel);
    }

    /**
     * The constant properties of a channel.
     *
     * @param id a random number that the opening node has chosen
     * @param version the negotiated protocol version
     */
    public record Descriptor(
            long id,
            ChannelKey key,
            ClusterProtocol protocol,
            Node node,
            int version,
            ConnectionInfo info) {}

    private static final Logger LOG = LoggerFactory.getLogger(ResumableChannel.class);

    /** Small, because membership messages wait behind the segments on a shared connection. */
    private static final int SHARED_WINDOW_BYTES = 256 << 10;

    private static final int DEDICATED_WINDOW_BYTES = 4 << 20;
    private static final int ACK_THRESHOLD_BYTES = SHARED_WINDOW_BYTES / 2;

    /** Memory is charged in these units, so that most messages do not take the budget's lock. */
    private static final int CHARGE_UNIT_BYTES = 64 << 10;

    /** The period of the timer, which runs only while the channel is in use. */
    private static final Duration TICK = Duration.ofMillis(200);

    private static final int POLL_TICKS = 5;
    private static final int DRAIN_TIMEOUT_TICKS = 10;
    private static final int DEDICATED_IDLE_TICKS = 25;
    private static final int BUSY_SEGMENTS_PER_TICK = 20;

    private final Descriptor descriptor;
    private final NettyLoop loop;
    private final ChannelResources resources;
    private final Owner owner;
    private final InboundStream inbound;
    private final OutboundStream outbound = new OutboundStream();
    private final byte[] header = new byte[Segment.HEADER_BYTES];
    private final Runnable flushTask = () -> runGuarded(this::flush);
    private final OutboundStream.Transmitter transmitter = this::sendData;
    private final List<CompletableFuture<?>> drainFutures = new ArrayList<>();
    private volatile @Nullable ConnectionHandler handler;
    private @Nullable NetworkPath sharedPath;
    private volatile @Nullable NetworkPath dedicatedPath;
    private @Nullable Timer timer;
    private long lastAckSent;
    private long lastNackSent = -1;
    private long chargedBytes;
    private long queuedBytes;
    private int segmentsInTick;
    private int stalledTicks;
    private int idleTicks;
    private boolean isFlushScheduled;
    private boolean isDrainedCallDue;
    private boolean isSuspended;
    private boolean isClosing;
    private boolean isClosed;

    /** Creates a channel that is passed to its protocol once both nodes know it. */
    public ResumableChannel(
            Descriptor descriptor,
            NettyLoop loop,
            NetworkPath path,
            ChannelResources resources,
            Owner owner) {
        this.descriptor = descriptor;
        this.loop = loop;
        this.sharedPath = path;
        this.resources = resources;
        this.owner = owner;
        this.inbound = new InboundStream(loop.frameBuffers(), maxMessageBytes());
    }

    public Descriptor descriptor() {
        return descriptor;
    }

    @Override
    public int version() {
        return descriptor.version();
    }

    @Override
    public void onSkipped(UnknownData data) {
        resources.skipped.increment(descriptor.key().protocol(), data);
    }

    /** Returns whether the channel has been passed to its protocol. */
    public boolean isOpen() {
        return handler != null;
    }

    public boolean hasDedicatedConnection() {
        return dedicatedPath != null;
    }

    /** Runs a task on the event loop unless the channel is closed by then. */
    public void execute(Runnable task) {
        loop.execute(() -> runGuarded(task));
    }

    private void runGuarded(Runnable task) {
        try {
            if (!isClosed) {
                task.run();
            }
        } catch (RuntimeException | LinkageError e) {
            onError(e);
        }
    }

    private void onError(Throwable cause) {
        LOG.error("Cluster: {} failed; closing it", this, cause);
        finish("of an error");
    }

    /** Confirms a channel that the remote node has opened. Idempotent. */
    public void accept() {
        execute(
                () -> {
                    sendHeader(FrameType.ACK, 0);
                    open();
                });
    }

    private ConnectionHandler open() {
        ConnectionHandler current = handler;
        if (current == null) {
            current = descriptor.protocol().open(this, descriptor.node(), descriptor.key().index());
            handler = current;
        }
        return current;
    }

    /** Checks whether the remote node still knows the channel, and closes it otherwise. */
    public void poll() {
        execute(() -> sendHeader(FrameType.POLL, outbound.next()));
    }

    /** Continues on another path to the remote node, or waits for one if it is {@code null}. */
    public void setPath(@Nullable NetworkPath path) {
        execute(
                () -> {
                    sharedPath = path;
                    if (path != null && isOpen()) {
                        resources.resumes.increment();
                    }
                    switchPath(null);
                });
    }

    /** Moves the traffic to a connection of its own. Must be called on the event loop. */
    public void attach(LinkConnection connection) {
        if (isClosed || sharedPath == null) {
            connection.abort();
        } else {
            switchPath(NetworkPath.direct(connection));
        }
    }

    /** Moves the traffic back to the shared path if it used this connection. */
    public void detach(LinkConnection connection) {
        execute(
                () -> {
                    NetworkPath current = dedicatedPath;
                    if (current != null && current.connection() == connection) {
                        switchPath(null);
                    }
                });
    }

    private void switchPath(@Nullable NetworkPath dedicated) {
        closeDedicatedConnection();
        dedicatedPath = dedicated;
        idleTicks = 0;
        outbound.rewind(0);
        if (isOpen()) {
            sendHeader(FrameType.POLL, outbound.next());
            scheduleFlush();
        }
    }

    private void closeDedicatedConnection() {
        NetworkPath previous = dedicatedPath;
        dedicatedPath = null;
        if (previous != null) {
            previous.connection().close(CloseReason.NORMAL);
        }
    }

    /** Reports that the remote node is unreachable, which closes a channel that cannot resume. */
    public void suspend() {
        execute(
                () -> {
                    if (!(handler instanceof ResumableChannelHandler resumable)) {
                        finish("the node is unreachable");
                    } else if (!isSuspended) {
                        isSuspended = true;
                        resumable.suspended();
                        scheduleFlush();
                    }
                });
    }

    /**
     * Closes the channel and discards its unacknowledged messages.
     *
     * @param reason completes "because" in the log
     */
    public void terminate(String reason) {
        loop.execute(() -> finish(reason));
    }

    /** Returns a future that completes when all messages are acknowledged or progress stops. */
    public CompletableFuture<?> drain() {
        var drained = new CompletableFuture<>();
        loop.execute(
                () -> {
                    if (isClosed || path() == null || outbound.isFullyAcknowledged()) {
                        drained.complete(null);
                    } else {
                        drainFutures.add(drained);
                        scheduleFlush();
                    }
                });
        return drained;
    }

    private void completeDrainFutures() {
        List<CompletableFuture<?>> due = List.copyOf(drainFutures);
        drainFutures.clear();
        due.forEach(future -> future.complete(null));
    }

    /** Handles a frame with a complete {@link Segment} header. The array is only borrowed. */
    public void receive(byte[] frame, int start, int length) {
        if (!loop.inLoop()) {
            byte[] copy = Arrays.copyOfRange(frame, start, start + length);
            loop.execute(() -> receive(copy, 0, length));
        } else if (!isClosed) {
            try {
                onSegment(frame, start, length);
            } catch (RuntimeException | LinkageError e) {
                onError(e);
            }
        }
    }

    private void onSegment(byte[] frame, int start, int length) {
        byte type = frame[start];
        long offset = Segment.offset(frame, start);
        onAcknowledged(Segment.acknowledged(frame, start));
        if (type == FrameType.RESET) {
            sharedPath = null;
            finish("the node has closed the channel");
            return;
        }
        ConnectionHandler current = open();
        if (isSuspended && sharedPath != null) {
            outbound.clearPending();
            isSuspended = false;
            ((ResumableChannelHandler) current).resumed();
        }
        if (type == FrameType.NACK) {
            outbound.rewind(offset);
            scheduleFlush();
        } else if (offset > inbound.received()) {
            requestRetransmission(type == FrameType.POLL);
        } else if (type == FrameType.POLL) {
            sendHeader(FrameType.ACK, 0);
        } else if (type == FrameType.DATA && !isClosing) {
            onData(offset, frame, start + Segment.HEADER_BYTES, start + length, current);
        }
    }

    private void onAcknowledged(long offset) {
        if (outbound.acknowledge(offset)) {
            stalledTicks = 0;
            if (outbound.next() < outbound.buffer.end()) {
                scheduleFlush();
            } else if (!drainFutures.isEmpty() && outbound.isFullyAcknowledged()) {
                completeDrainFutures();
            }
        }
    }

    /** Requests the missing bytes once per gap, and again whenever the sender polls. */
    private void requestRetransmission(boolean isPolled) {
        if (isPolled || lastNackSent != inbound.received()) {
            lastNackSent = inbound.received();
            sendHeader(FrameType.NACK, lastNackSent);
        }
    }

    private void onData(long offset, byte[] frame, int from, int to, ConnectionHandler current) {
        long duplicateBytes = inbound.received() - offset;
        if (offset < 0 || offset + to - from - inbound.consumed() > DEDICATED_WINDOW_BYTES) {
            throw new IllegalArgumentException("received a segment outside the window");
        }
        if (duplicateBytes < to - from) {
            segmentsInTick++;
            inbound.append(frame, from + (int) duplicateBytes, to, current);
            onConsumed();
        }
    }

    private void onConsumed() {
        if (inbound.consumed() - lastAckSent >= ACK_THRESHOLD_BYTES) {
            sendHeader(FrameType.ACK, 0);
        }
        updateCharge();
        startTimer();
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (isClosing) {
            return;
        }
        outbound.buffer.append(head, headLength, tail, tailOffset, tailLength);
        isDrainedCallDue = true;
        scheduleFlush();
    }

    private void scheduleFlush() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            loop.execute(flushTask);
        }
    }

    private void flush() {
        isFlushScheduled = false;
        if (isSuspended) {
            outbound.clearPending();
        }
        if (path() != null) {
            int window = dedicatedPath == null ? SHARED_WINDOW_BYTES : DEDICATED_WINDOW_BYTES;
            outbound.transmit(window, transmitter);
        }
        if (!drainFutures.isEmpty()) {
            sendHeader(FrameType.POLL, outbound.next());
        }
        if (outbound.buffer.size()
                > resources.settings.queueLimitBytes() + DEDICATED_WINDOW_BYTES) {
            finish("its queue exceeds queue.limit");
        } else if (!updateQueued() && queuedBytes > DEDICATED_WINDOW_BYTES) {
            finish("the queues of all channels exceed the memory budget");
        } else if (!updateCharge()) {
            finish("the replay buffers exceed resume.buffer.limit or their memory budget");
        } else {
            startTimer();
            ConnectionHandler current = handler;
            if (isDrainedCallDue && pendingBytes() == 0 && !isClosing && current != null) {
                isDrainedCallDue = false;
                current.drained();
            }
        }
    }

    private @Nullable NetworkPath path() {
        NetworkPath dedicated = dedicatedPath;
        return dedicated == null ? sharedPath : dedicated;
    }

    private void sendData(long offset, byte[] chunk, int index, int length) {
        segmentsInTick++;
        sendSegment(FrameType.DATA, offset, chunk, index, length);
    }

    private void sendHeader(byte type, long offset) {
        sendSegment(type, offset, header, 0, 0);
    }

    private void sendSegment(byte type, long offset, byte[] body, int index, int length) {
        NetworkPath path = path();
        if (path != null) {
            lastAckSent = inbound.consumed();
            Segment.writeHeader(header, type, descriptor.id(), offset, lastAckSent);
            path.send(header, body, index, length);
        }
    }

    /** Returns whether the queues of all channels fit into the memory budget together. */
    private boolean updateQueued() {
        long previous = queuedBytes;
        queuedBytes = isClosed ? 0 : outbound.pendingBytes();
        return queuedBytes == previous || resources.addQueued(queuedBytes - previous);
    }

    /**
     * Charges the buffers. The routing protocol, which alone is resumable, charges its pending
     * bytes itself, because it refuses messages that do not fit.
     *
     * @return false if the channel is suspended and its replay buffer may not grow
     */
    private boolean updateCharge() {
        long chargedElsewhere =
                handler instanceof ResumableChannelHandler ? outbound.pendingBytes() : 0;
        long bytes = outbound.buffer.size() - chargedElsewhere + inbound.bufferedBytes();
        if (bytes > chargedBytes) {
            long growth = Math.ceilDiv(bytes - chargedBytes, CHARGE_UNIT_BYTES) * CHARGE_UNIT_BYTES;
            if (!isSuspended) {
                resources.adjust(growth);
            } else if (!resources.tryCharge(growth)) {
                return false;
            }
            chargedBytes += growth;
        }
        return true;
    }

    private void releaseCharge() {
        long bytes = isClosed ? 0 : outbound.buffer.size() + inbound.bufferedBytes();
        if (bytes == 0 ? chargedBytes > 0 : chargedBytes - bytes > CHARGE_UNIT_BYTES) {
            resources.adjust(bytes - chargedBytes);
            chargedBytes = bytes;
        }
    }

    private void startTimer() {
        if (timer == null && !isClosed) {
            timer = loop.schedule(() -> runGuarded(this::onTick), TICK);
        }
    }

    private void onTick() {
        timer = null;
        boolean isAwaitingAck = isSuspended || !outbound.isFullyAcknowledged();
        stalledTicks = isAwaitingAck ? stalledTicks + 1 : 0;
        if (isAwaitingAck && stalledTicks % POLL_TICKS == 0) {
            sendHeader(FrameType.POLL, outbound.next());
        } else if (inbound.consumed() > lastAckSent) {
            sendHeader(FrameType.ACK, 0);
        }
        if (stalledTicks >= DRAIN_TIMEOUT_TICKS) {
            completeDrainFutures();
        }
        idleTicks = segmentsInTick > 0 || isAwaitingAck ? 0 : idleTicks + 1;
        if (dedicatedPath == null && segmentsInTick >= BUSY_SEGMENTS_PER_TICK) {
            owner.onBusy(this);
        } else if (idleTicks >= DEDICATED_IDLE_TICKS && dedicatedPath != null) {
            switchPath(null);
        }
        segmentsInTick = 0;
        releaseCharge();
        if (idleTicks > 0) {
            outbound.buffer.trim();
        }
        if (idleTicks == 0 || dedicatedPath != null) {
            startTimer();
        }
    }

    @Override
    public NettyLoop loop() {
        return loop;
    }

    /** Returns the metadata of the connection on which the channel was opened. */
    @Override
    public ConnectionInfo info() {
        return descriptor.info();
    }

    @Override
    public int maxMessageBytes() {
        return resources.settings.messageLimitBytes();
    }

    @Override
    public long pendingBytes() {
        return isSuspended || isClosed ? 0 : outbound.pendingBytes();
    }

    @Override
    public long writtenBytes() {
        return outbound.acknowledged();
    }

    @Override
    public void setReading(boolean enabled) {
        inbound.setReading(enabled && !isClosing);
        if (enabled) {
            execute(
                    () -> {
                        inbound.drainBacklog(open());
                        onConsumed();
                    });
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // a drain never fails
    public void close(CloseReason reason) {
        if (!isClosing) {
            isClosing = true;
            inbound.setReading(false);
            boolean isGraceful = reason != CloseReason.TOO_SLOW;
            CompletableFuture<?> ready =
                    isGraceful ? drain() : CompletableFuture.completedFuture(null);
            ready.thenRun(() -> terminate("its protocol has closed it (" + reason + ")"));
        }
    }

    private void finish(String reason) {
        if (isClosed) {
            return;
        }
        isClosing = true;
        isClosed = true;
        closeDedicatedConnection();
        sendHeader(FrameType.RESET, 0);
        if (timer != null) {
            timer.cancel();
        }
        inbound.clear();
        releaseCharge();
        updateQueued();
        try {
            notifyClosed(reason);
        } finally {
            completeDrainFutures();
            owner.onClosed(this);
        }
    }

    private void notifyClosed(String reason) {
        ConnectionHandler current = handler;
        boolean isResumable = current instanceof ResumableChannelHandler;
        ObjIntConsumer<byte[]> onDiscarded = (prefix, length) -> {};
        if (current instanceof ResumableChannelHandler resumable) {
            onDiscarded = resumable::discarded;
        }
        int count = outbound.buffer.discardAll(onDiscarded);
        resources.discardedMessages.add(count);
        LOG.atLevel(count > 0 && isResumable ? Level.WARN : Level.DEBUG)
                .log(
                        "Cluster: closed {} because {}; discarded {} unacknowledged messages",
                        this,
                        reason,
                        count);
        if (current != null) {
            current.closed();
        }
    }

    @Override
    public String toString() {
        return "channel " + descriptor.key() + " to node " + descriptor.node();
    }
}
