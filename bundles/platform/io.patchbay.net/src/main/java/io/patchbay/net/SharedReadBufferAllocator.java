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
    static final int BYTES = 64 * 1024;

    /** The number of reads before yielding to the loop's other connections. */
    private static final int MAX_READS_PER_ITERATION = 4;

    private @Nullable ByteBuf buffer;

    SharedReadBufferAllocator() {
        super(MAX_READS_PER_ITERATION);
    }

    void release() {
        if (buffer != null) {
            buffer.release();
            buffer = null;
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
            ByteBuf free = buffer;
            if (free == null || free.refCnt() > 1) {
                release();
                free = Unpooled.directBuffer(BYTES, BYTES);
                buffer = free;
            }
            return free.clear().retain();
        }
    }
}
