package io.patchbay.cluster.channel;

import io.patchbay.spi.cluster.ResumableChannelHandler;
import io.patchbay.wamp.format.ByteArrayAccess;

import java.util.ArrayDeque;
import java.util.function.ObjIntConsumer;

/**
 * The unacknowledged part of a channel's outbound byte stream, in which each message has a
 * four-byte length prefix. Offsets count from the start of the stream. Not thread-safe.
 */
final class ReplayBuffer {
    /** With its frame headers, a chunk fits into one TLS record. */
    static final int CHUNK_BYTES = 16 * 1024 - 64;

    private static final int MAX_SPARE_CHUNKS = 16;
    private static final int MIN_SLOTS = 4;

    private final ArrayDeque<byte[]> spares = new ArrayDeque<>(0);
    private final byte[] lengthBytes = new byte[Integer.BYTES];

    /** A ring whose size is a power of two. */
    private byte[][] chunks = new byte[MIN_SLOTS][];

    private int firstSlot;
    private int chunkCount;

    /** The offset of the first byte of the first chunk. */
    private long base;

    /** The offset of the oldest message that is not completely acknowledged. */
    private long start;

    private long end;

    /** Returns the offset after the last message. */
    long end() {
        return end;
    }

    /** Returns the size in bytes of the messages that are not completely acknowledged. */
    long size() {
        return end - start;
    }

    void append(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        ByteArrayAccess.putInt(lengthBytes, 0, headLength + tailLength);
        write(lengthBytes, 0, Integer.BYTES);
        write(head, 0, headLength);
        write(tail, tailOffset, tailLength);
    }

    private void write(byte[] data, int offset, int length) {
        int copied = 0;
        while (copied < length) {
            if (end == base + (long) chunkCount * CHUNK_BYTES) {
                addChunk();
            }
            int index = (int) (end - base - (long) (chunkCount - 1) * CHUNK_BYTES);
            int count = Math.min(length - copied, CHUNK_BYTES - index);
            System.arraycopy(data, offset + copied, chunks[slot(chunkCount - 1)], index, count);
            copied += count;
            end += count;
        }
    }

    private void addChunk() {
        if (chunkCount == chunks.length) {
            var larger = new byte[2 * chunkCount][];
            for (int i = 0; i < chunkCount; i++) {
                larger[i] = chunks[slot(i)];
            }
            chunks = larger;
            firstSlot = 0;
        }
        chunks[slot(chunkCount++)] = spares.isEmpty() ? new byte[CHUNK_BYTES] : spares.pop();
    }

    private int slot(int chunk) {
        return (firstSlot + chunk) & (chunks.length - 1);
    }

    /** Returns the chunk that contains a retained offset. */
    byte[] chunkAt(long offset) {
        return chunks[slot((int) ((offset - base) / CHUNK_BYTES))];
    }

    /** Returns the position of a retained offset within its chunk. */
    int indexAt(long offset) {
        return (int) ((offset - base) % CHUNK_BYTES);
    }

    /** Releases the messages that end at or before the offset. */
    @SuppressWarnings("NullAway") // unused slots of the ring are null
    void release(long offset) {
        if (offset == end) {
            start = end;
        }
        while (start < offset) {
            long next = start + Integer.BYTES + lengthAt(start);
            if (next > offset) {
                break;
            }
            start = next;
        }
        while (start - base >= CHUNK_BYTES) {
            if (spares.size() < MAX_SPARE_CHUNKS) {
                spares.push(chunks[firstSlot]);
            }
            chunks[firstSlot] = null;
            firstSlot = slot(1);
            chunkCount--;
            base += CHUNK_BYTES;
        }
    }

    private int lengthAt(long offset) {
        int index = indexAt(offset);
        if (index + Integer.BYTES <= CHUNK_BYTES) {
            return ByteArrayAccess.getInt(chunkAt(offset), index);
        }
        read(offset, lengthBytes, Integer.BYTES);
        return ByteArrayAccess.getInt(lengthBytes, 0);
    }

    private void read(long offset, byte[] target, int length) {
        for (int i = 0; i < length; i++) {
            target[i] = chunkAt(offset + i)[indexAt(offset + i)];
        }
    }

    /**
     * Removes all messages and frees the memory.
     *
     * @param consumer receives the first bytes of each message and their number
     * @return the number of messages
     */
    int discardAll(ObjIntConsumer<byte[]> consumer) {
        var prefix = new byte[ResumableChannelHandler.DISCARDED_PREFIX_BYTES];
        int count = 0;
        for (; start < end; count++) {
            int length = lengthAt(start);
            int prefixLength = Math.min(length, prefix.length);
            read(start + Integer.BYTES, prefix, prefixLength);
            start += Integer.BYTES + length;
            consumer.accept(prefix, prefixLength);
        }
        trim();
        return count;
    }

    /** Frees all chunks if no message is retained. */
    void trim() {
        if (start == end) {
            spares.clear();
            chunks = new byte[MIN_SLOTS][];
            firstSlot = 0;
            chunkCount = 0;
            base = end;
        }
    }
}
