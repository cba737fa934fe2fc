package io.patchbay.transport.http;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NoSuchElementException;

/**
 * The outbound messages of a connection, with sequence numbers starting at 1. Messages that were
 * taken stay in a replay buffer until it is trimmed, because the client may not have received them.
 * Confined to the event loop.
 */
public final class SequencedMessageQueue {
    /** The overhead charged per message, so that many small messages count toward the limits. */
    private static final int OVERHEAD_BYTES = 32;

    private final Deque<byte[]> pending = new ArrayDeque<>(2);
    private final Deque<byte[]> replayBuffer = new ArrayDeque<>(2);
    private long lastSequence;
    private long pendingBytes;
    private long replayBytes;

    void add(byte[] message) {
        pending.addLast(message);
        pendingBytes += size(message);
    }

    /** Returns whether no messages are pending. */
    public boolean isEmpty() {
        return pending.isEmpty();
    }

    long pendingBytes() {
        return pendingBytes;
    }

    /**
     * Moves the next message to the replay buffer and returns it. The caller must not modify it.
     *
     * @throws NoSuchElementException if no message is pending
     */
    public byte[] take() {
        byte[] message = pending.removeFirst();
        pendingBytes -= size(message);
        replayBuffer.addLast(message);
        replayBytes += size(message);
        lastSequence++;
        return message;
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
        if (replayCount < 0 || replayCount > replayBuffer.size()) {
            return false;
        }
        for (; lastSequence > sequence; lastSequence--) {
            byte[] message = replayBuffer.removeLast();
            replayBytes -= size(message);
            pending.addFirst(message);
            pendingBytes += size(message);
        }
        return true;
    }

    /**
     * Evicts the oldest messages until the replay buffer holds at most the given number of bytes.
     */
    public void trimReplayBuffer(int maxBytes) {
        while (replayBytes > maxBytes) {
            replayBytes -= size(replayBuffer.removeFirst());
        }
    }

    private static int size(byte[] message) {
        return message.length + OVERHEAD_BYTES;
    }
}
