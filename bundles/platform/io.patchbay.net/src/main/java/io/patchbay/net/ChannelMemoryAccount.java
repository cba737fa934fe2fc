package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.AttributeKey;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.RealmMemory;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;

/**
 * Charges an accepted channel to a memory budget, and closes the channel when the budget sheds it.
 * The budget is that for unauthenticated peers, or that of the realm in which an HTTP client has
 * authenticated. The core takes over once a WAMP session is established. Must be used on the
 * channel's event loop.
 *
 * <p>The estimate covers a fixed overhead, unsent output and all input. Input counts as retained
 * unless the protocol reports otherwise, so a handler that does no accounting is still bounded.
 * Protocols report only what can be larger in memory than on the wire. All sizes are in bytes.
 */
public final class ChannelMemoryAccount {
    private static final AttributeKey<ChannelMemoryAccount> KEY =
            AttributeKey.valueOf(ChannelMemoryAccount.class, "memory");
    private static final int CHANNEL_BYTES = 5 * 1024;

    /** Estimates are rounded up to this, so that most reads do not take the budget's lock. */
    private static final int STEP_BYTES = 4096;

    private final Channel channel;
    private final @Nullable EventLoops loops;
    private @Nullable Meter meter;
    private long overhead;
    private int tlsBytes;

    private ChannelMemoryAccount(Channel channel, @Nullable EventLoops loops) {
        this.channel = channel;
        this.loops = loops;
    }

    static void install(Channel channel, EventLoops loops, boolean tls) {
        var memory = new ChannelMemoryAccount(channel, loops);
        memory.overhead = CHANNEL_BYTES;
        memory.tlsBytes = tls ? TlsMemoryHandler.HANDSHAKE_BYTES : 0;
        channel.attr(KEY).set(memory);
        memory.markUnauthenticated();
    }

    /**
     * Returns the accounting of a channel, or of its parent for a multiplexed stream. It charges
     * nothing if the channel was not accepted by a {@link SocketListener}.
     */
    public static ChannelMemoryAccount of(Channel channel) {
        if (channel.hasAttr(KEY)) {
            return channel.attr(KEY).get();
        }
        return channel.parent() == null
                ? new ChannelMemoryAccount(channel, null)
                : of(channel.parent());
    }

    /** Stops charging the channel, because a session or a cluster link now accounts for it. */
    public void markAuthenticated() {
        if (meter != null) {
            channel.pipeline().remove(meter);
        }
    }

    /** Charges the channel to the budget for unauthenticated peers. */
    public void markUnauthenticated() {
        if (loops != null) {
            tls().ifPresent(TlsMemoryHandler::release);
            tlsBytes = tlsBytes == 0 ? 0 : TlsMemoryHandler.HANDSHAKE_BYTES;
            moveTo(loops.unauthenticatedBudget());
        }
    }

    /** Charges the channel to a realm instead of the current budget, if any. */
    public void chargeTo(RealmMemory realm) {
        if (canMoveTo(realm)) {
            tls().ifPresent(
                            tls -> {
                                tls.chargeHttp(realm);
                                tlsBytes = (int) tls.heapBytes();
                            });
            moveTo(realm);
        }
    }

    /** Returns the accounting of TLS; empty for cleartext. */
    Optional<TlsMemoryHandler> tls() {
        return Optional.ofNullable(channel.pipeline().get(TlsMemoryHandler.class));
    }

    private boolean canMoveTo(MemoryBudget budget) {
        return channel.isOpen() && !isShed() && (meter == null || meter.budget != budget);
    }

    private void moveTo(MemoryBudget budget) {
        if (loops == null || !canMoveTo(budget)) {
            return;
        }
        MemoryAccount account = budget.open(new Peer(channel), closeLater(loops));
        Meter current = meter;
        if (current == null) {
            current = new Meter(budget, account);
            meter = current;
            channel.pipeline().addFirst(current);
        } else {
            current.moveTo(budget, account);
        }
        current.update();
    }

    /** Names a channel in the log. */
    private record Peer(Channel channel) {
        @Override
        public String toString() {
            return "the connection from " + channel.remoteAddress();
        }
    }

    /**
     * Opens an account for partially received messages. Returns null if the whole channel is
     * charged already, or was not accepted by a {@link SocketListener}.
     */
    @Nullable MemoryAccount openInputAccount(MemoryBudget budget, Object owner, Runnable onShed) {
        return loops == null || meter != null ? null : budget.open(owner, onShed);
    }

    private Runnable closeLater(EventLoops eventLoops) {
        NettyLoop loop = eventLoops.loop(channel.eventLoop());
        return () -> loop.execute(() -> channel.unsafe().close(channel.unsafe().voidPromise()));
    }

    /** Returns whether the channel was shed and is about to close; input must then be dropped. */
    public boolean isShed() {
        return meter != null && meter.account.isShed();
    }

    /** Returns the part of the charge that is neither input nor output. */
    public long overheadBytes() {
        return overhead + tlsBytes;
    }

    /** Adds memory that a handler holds, or subtracts it again if the amount is negative. */
    public void adjust(long bytes) {
        overhead += bytes;
        if (meter != null) {
            meter.update();
        }
    }

    /**
     * Makes room for output that is about to be written. Returns false if the channel is shed
     * instead; the output must then be dropped, because the close may be queued behind many tasks.
     */
    public boolean admitsOutput(long bytes) {
        overhead += bytes;
        boolean admitted = addInput(0);
        overhead -= bytes; // from the next update on, the bytes count as pending output
        return admitted;
    }

    /** Reports the input that the protocol still holds, apart from the most recent read. */
    public void setInput(long bytes) {
        if (meter != null) {
            meter.input = bytes + meter.lastRead;
            meter.update();
        }
    }

    /** Reports an upper bound for the input still held, apart from the most recent read. */
    public void limitInput(long bytes) {
        if (meter != null && meter.input > bytes + meter.lastRead) {
            setInput(bytes);
        }
    }

    /** Adds data derived from the input; returns false if the channel is shed. */
    boolean addInput(long bytes) {
        if (meter != null) {
            meter.input += bytes;
            meter.update();
        }
        return !isShed();
    }

    /** See {@link MemoryAccount#retain}. */
    public Runnable retain() {
        return meter == null ? () -> {} : meter.account.retain();
    }

    /** The first handler of the pipeline while the channel is charged. */
    private final class Meter extends ChannelDuplexHandler {
        private MemoryBudget budget;
        private MemoryAccount account;
        private long input;
        private long lastRead;
        private long output;
        private long charged;

        Meter(MemoryBudget budget, MemoryAccount account) {
            this.budget = budget;
            this.account = account;
        }

        void moveTo(MemoryBudget newBudget, MemoryAccount newAccount) {
            account.close();
            budget = newBudget;
            account = newAccount;
            charged = 0;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (!(message instanceof ByteBuf in)) {
                context.fireChannelRead(message);
                return;
            }
            lastRead = 2L * in.readableBytes(); // buffers grow by doubling
            if (!addInput(lastRead)) {
                in.release();
            } else if (Objects.requireNonNullElse(in.unwrap(), in).capacity() <= lastRead) {
                context.fireChannelRead(in);
            } else {
                // A decoder that waits for more input would retain the whole read buffer.
                ByteBuf copy = context.alloc().heapBuffer(in.readableBytes()).writeBytes(in);
                in.release();
                context.fireChannelRead(copy);
            }
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            context.flush();
            update();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                context.executor().execute(this::update);
            }
            context.fireChannelWritabilityChanged();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            meter = null;
            account.close();
        }

        void update() {
            ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
            long pending = outbound == null ? 0 : outbound.totalPendingWriteBytes();
            // The last unsent slice of a response retains all of it.
            output = pending == 0 ? 0 : Math.max(output, pending);
            long estimate =
                    Math.ceilDiv(overhead + tlsBytes + input + output, STEP_BYTES) * STEP_BYTES;
            if (estimate < charged) {
                account.shrinkTo(estimate);
                charged = estimate;
            } else if (estimate > charged && account.reserve(estimate - charged)) {
                charged = estimate;
            }
        }
    }
}
