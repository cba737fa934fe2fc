package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

import java.util.function.IntSupplier;

/**
 * The allocator of one channel, which limits each read to what its connection can process. What
 * stays in the socket costs no heap, and slows the sender down.
 */
@SuppressWarnings("deprecation") // Netty has no replacement for the deprecated type yet
public final class ReadLimiter implements RecvByteBufAllocator {
    private static final IntSupplier UNLIMITED = () -> Integer.MAX_VALUE;

    private final RecvByteBufAllocator buffers;
    private IntSupplier maxBytes = UNLIMITED;

    ReadLimiter(RecvByteBufAllocator buffers) {
        this.buffers = buffers;
    }

    /** Makes a channel read into buffers of at most that size. Call it before the first read. */
    public static void install(Channel channel, int maxBufferBytes) {
        var buffers = new AdaptiveRecvByteBufAllocator(64, 2048, maxBufferBytes);
        channel.config().setRecvByteBufAllocator(new ReadLimiter(buffers));
    }

    /**
     * Sets the maximum size of each read, if the channel has this allocator. Requires the event
     * loop.
     *
     * @see NettyLoop#configureReads
     */
    public static void attach(Channel channel, IntSupplier maxBytes) {
        if (channel.config().getRecvByteBufAllocator() instanceof ReadLimiter limiter) {
            limiter.maxBytes = maxBytes;
        }
    }

    /** Removes a limit, unless the handler of an upgraded protocol has already replaced it. */
    public static void detach(Channel channel, IntSupplier maxBytes) {
        if (channel.config().getRecvByteBufAllocator() instanceof ReadLimiter limiter
                && limiter.maxBytes.equals(maxBytes)) {
            limiter.maxBytes = UNLIMITED;
        }
    }

    @Override
    public Handle newHandle() {
        return new LimitedHandle();
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {
        LimitedHandle() {
            super(buffers.newHandle());
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            int limit = maxBytes.getAsInt();
            ByteBuf buffer = super.allocate(allocator);
            return limit < buffer.capacity() ? buffer.slice(0, limit).clear() : buffer;
        }

        /** The socket reports a read into an empty buffer like the end of the stream. */
        @Override
        public void lastBytesRead(int bytes) {
            super.lastBytesRead(attemptedBytesRead() == 0 ? 0 : bytes);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
        }
    }
}
