package io.patchbay.relay.link;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A bounded FIFO buffer for messages sent while the remote connection is down. Confined to the
 * link's event loop.
 */
final class OfflineBuffer {
    /** The approximate memory used by a buffered message in addition to its payload. */
    private static final int MESSAGE_OVERHEAD_BYTES = 200;

    private final int limitBytes;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long bytes;
    private boolean isBuffering;

    OfflineBuffer(int limitBytes) {
        this.limitBytes = limitBytes;
    }

    void startBuffering() {
        isBuffering = true;
    }

    /** Returns whether new messages must be buffered instead of sent. */
    boolean isBuffering() {
        return isBuffering;
    }

    /** Buffers a send task, or returns {@code false} if that would exceed the limit. */
    boolean offer(int payloadBytes, Runnable task) {
        long size = (long) payloadBytes + MESSAGE_OVERHEAD_BYTES;
        if (bytes + size > limitBytes) {
            return false;
        }
        bytes += size;
        tasks.add(task);
        return true;
    }

    /** Runs the buffered tasks in order and stops buffering. */
    void flush() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        clear();
    }

    /** Discards the buffered tasks, stops buffering and returns the number discarded. */
    int clear() {
        int count = tasks.size();
        tasks.clear();
        bytes = 0;
        isBuffering = false;
        return count;
    }
}
