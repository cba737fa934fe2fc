package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.patchbay.spi.transport.SharedMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The output of a connection from the first unsent shared message on. A channel would copy or
 * encrypt a whole message at once, so it gets one chunk at a time. Confined to the event loop.
 */
final class OutputBacklog {
    /** The length of one TLS record, which is all that a stalled reader holds of its own. */
    static final int CHUNK_BYTES = 16 * 1024;

    /** The heap that a queued buffer takes, which counts as pending like in a Netty channel. */
    private static final int ENTRY_BYTES = 160;

    private record Entry(ByteBuf data, @Nullable SharedMessage shared) {}

    private final Queue<Entry> entries = new ArrayDeque<>(2);

    private SharedMessage.CopyBudget budget;
    private long bytes;
    private long sharedBytes;

    OutputBacklog(SharedMessage.CopyBudget budget) {
        this.budget = budget;
    }

    /** Appends a buffer and takes ownership of it. */
    void add(ByteBuf data) {
        entries.add(new Entry(data, null));
        bytes += data.readableBytes();
    }

    /** Appends the bytes of a shared message, or a variant of them. */
    void add(byte[] data, SharedMessage message) {
        entries.add(new Entry(Unpooled.wrappedBuffer(data), message));
        bytes += data.length;
        sharedBytes += data.length;
        budget = message.budget(); // a later session on the connection has another one
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    SharedMessage.CopyBudget budget() {
        return budget;
    }

    long pendingBytes() {
        return bytes + (long) entries.size() * ENTRY_BYTES;
    }

    long sharedBytes() {
        return sharedBytes;
    }

    /** Returns whether {@link #nextChunk} may be called. */
    boolean hasChunk() {
        return !isEmpty() && budget.mayCopy(CHUNK_BYTES);
    }

    /** Moves the next bytes into a new buffer. */
    ByteBuf nextChunk(ByteBufAllocator allocator) {
        int length = (int) Math.min(bytes, CHUNK_BYTES);
        ByteBuf chunk = allocator.directBuffer(length, length);
        while (chunk.isWritable()) {
            Entry next = entries.element();
            int count = Math.min(chunk.writableBytes(), next.data.readableBytes());
            chunk.writeBytes(next.data, count);
            bytes -= count;
            sharedBytes -= next.shared == null ? 0 : count;
            if (!next.data.isReadable()) {
                release(entries.remove());
            }
        }
        return chunk;
    }

    /** Discards everything. */
    void clear() {
        bytes = 0;
        sharedBytes = 0;
        while (!entries.isEmpty()) {
            release(entries.remove());
        }
    }

    private static void release(Entry entry) {
        entry.data.release();
        if (entry.shared != null) {
            entry.shared.release();
        }
    }
}
