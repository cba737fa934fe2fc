package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

import org.jspecify.annotations.Nullable;

/**
 * An allocator that shares one read buffer among the connections of an event loop, so that idle
 * connections hold no buffer and busy ones allocate none. If a handler retains the buffer, the next
 * read allocates a new one.
 */
@SuppressWarnings("deprecation") // Netty has no replacement for the deprecated type yet
final class SharedReadBufferAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int BYTES = 64 * 1024;

    /** The size of a read that may have to be buffered; see {@link NettyConnection#readsLittle}. */
    static final int SMALL_READ_BYTES = 4 * 1024;

    /** The number of reads before yielding to the loop's other connections. */
    private static final int MAX_READS_PER_ITERATION = 4;

    private final SharedBuffer shared;
    private @Nullable NettyConnection connection;

    /** The read buffer of one event loop. */
    static final class SharedBuffer {
        private @Nullable ByteBuf buffer;

        void release() {
            if (buffer != null) {
                buffer.release();
                buffer = null;
            }
        }

        private ByteBuf acquire() {
            ByteBuf free = buffer;
            if (free == null || free.refCnt() > 1) {
                release();
                free = Unpooled.directBuffer(BYTES, BYTES);
                buffer = free;
            }
            return free.clear().retain();
        }
    }

    /** Creates the allocator of one channel. */
    SharedReadBufferAllocator(SharedBuffer shared) {
        super(MAX_READS_PER_ITERATION);
        this.shared = shared;
    }

    /** Lets a connection limit the reads of its channel, if that uses this kind of allocator. */
    static void attach(NettyConnection connection) {
        if (connection.channel().config().getRecvByteBufAllocator()
                instanceof SharedReadBufferAllocator allocator) {
            allocator.connection = connection;
        }
    }

    @Override
    public Handle newHandle() {
        return new SharedHandle();
    }

    private final class SharedHandle extends MaxMessageHandle {
        @Override
        public int guess() {
            return BYTES;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator ignored) {
            boolean isSmall = connection != null && connection.readsLittle();
            return isSmall ? shared.acquire().slice(0, SMALL_READ_BYTES).clear() : shared.acquire();
        }
    }
}
