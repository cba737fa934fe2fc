package io.patchbay.transport.http;

import io.patchbay.spi.transport.SharedMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * The outbound messages of a connection, with sequence numbers starting at 1. Messages that were
 * taken stay in a replay buffer until it is trimmed, because the client may not have received them.
 * Confined to the event loop.
 */
public final class SequencedMessageQueue {
    /** The overhead charged per message, so that many small messages count toward the limits. */
    private static final int OVERHEAD_BYTES = 48;

    private static final int SLICE_BYTES = 16 * 1024;

    /** A deque never shrinks, so one that was longer than this is replaced once it is empty. */
    private static final int MAX_IDLE_CAPACITY = 32;

    private record Entry(byte[] bytes, @Nullable SharedMessage shared) {
        int size() {
            return bytes.length + OVERHEAD_BYTES;
        }

        int sharedSize() {
            return shared == null ? 0 : bytes.length;
        }

        void release() {
            if (shared != null) {
                shared.release();
            }
        }
    }

    /** Entries with their total size. */
    private static final class Entries {
        private Deque<Entry> deque = new ArrayDeque<>(2);
        private boolean hasGrown;
        long bytes;
        long sharedBytes;

        void addFirst(Entry entry) {
            deque.addFirst(entry);
            onAdded(entry);
        }

        void addLast(Entry entry) {
            deque.addLast(entry);
            onAdded(entry);
        }

        private void onAdded(Entry entry) {
            bytes += entry.size();
            sharedBytes += entry.sharedSize();
            hasGrown |= deque.size() > MAX_IDLE_CAPACITY;
        }

        Entry removeFirst() {
            return onRemoved(deque.removeFirst());
        }

        Entry removeLast() {
            return onRemoved(deque.removeLast());
        }

        private Entry onRemoved(Entry entry) {
            bytes -= entry.size();
            sharedBytes -= entry.sharedSize();
            if (hasGrown && deque.isEmpty()) {
                hasGrown = false;
                deque = new ArrayDeque<>(2);
            }
            return entry;
        }

        void trim(long maxBytes) {
            while (bytes > maxBytes) {
                removeFirst().release();
            }
        }
    }

    private final Entries pending = new Entries();
    private final Entries replayBuffer = new Entries();
    private long lastSequence;

    void add(byte[] message) {
        pending.addLast(new Entry(message, null));
    }

    /** Adds a message that is released when it leaves the replay buffer. */
    void add(SharedMessage message) {
        pending.addLast(new Entry(message.bytes(), message));
    }

    /** Returns whether no messages are pending. */
    public boolean isEmpty() {
        return pending.deque.isEmpty();
    }

    long pendingBytes() {
        return pending.bytes;
    }

    long pendingSharedBytes() {
        return pending.sharedBytes;
    }

    /** Returns the size of the replay buffer without the shared messages. */
    long ownReplayBytes() {
        return replayBuffer.bytes - replayBuffer.sharedBytes;
    }

    /** Returns whether the next message is shared, and must therefore be sent in slices. */
    public boolean isNextShared() {
        return !isEmpty() && pending.deque.getFirst().shared != null;
    }

    /** Returns the length of the next message, which must exist. */
    public int nextLength() {
        return pending.deque.getFirst().bytes.length;
    }

    /** Returns whether the next message is shared and the memory budget has room for a slice. */
    public boolean hasSlice() {
        return isNextShared()
                && Objects.requireNonNull(pending.deque.getFirst().shared)
                        .budget()
                        .mayCopy(SLICE_BYTES);
    }

    /**
     * Returns a part of the next message, which stays pending until {@link #take}. The caller must
     * not modify it.
     */
    public ByteBuffer slice(int offset) {
        byte[] bytes = pending.deque.getFirst().bytes;
        return ByteBuffer.wrap(bytes, offset, Math.min(SLICE_BYTES, bytes.length - offset));
    }

    /**
     * Moves the next message to the replay buffer and returns it. The caller must not modify it.
     *
     * @throws NoSuchElementException if no message is pending
     */
    public byte[] take() {
        Entry entry = pending.removeFirst();
        replayBuffer.addLast(entry);
        lastSequence++;
        return entry.bytes;
    }

    /** Returns the sequence number of the last message taken, or 0 if none. */
    public long lastSequence() {
        return lastSequence;
    }

    /**
     * Makes all messages after the given sequence number pending again.
     *
     * @return false, without any change, if one of them was evicted or the number has not been
     *     reached
     */
    public boolean rewind(long sequence) {
        long replayCount = lastSequence - sequence;
        if (replayCount < 0 || replayCount > replayBuffer.deque.size()) {
            return false;
        }
        for (; lastSequence > sequence; lastSequence--) {
            pending.addFirst(replayBuffer.removeLast());
        }
        return true;
    }

    /**
     * Evicts the oldest messages until the replay buffer holds at most the given number of bytes.
     */
    public void trimReplayBuffer(int maxBytes) {
        replayBuffer.trim(maxBytes);
    }

    /** Discards all messages. */
    void clear() {
        pending.trim(0);
        replayBuffer.trim(0);
    }
}
