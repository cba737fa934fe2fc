package io.patchbay.relay.link;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Message;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A bounded FIFO buffer for messages sent while the remote connection is down. Confined to the
 * link's event loop, except for {@link #size}.
 */
final class OfflineBuffer {
    /** The approximate memory used by a buffered message in addition to its fields. */
    private static final int MESSAGE_OVERHEAD_BYTES = 200;

    private final int limitBytes;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final MemoryAccount memory;
    private boolean isBuffering;
    private volatile int size;

    OfflineBuffer(int limitBytes, MemoryBudget realm) {
        this.memory = realm.openUnsheddable("the buffer of a relay");
        this.limitBytes = limitBytes;
    }

    void startBuffering() {
        isBuffering = true;
    }

    /** Returns whether new messages must be buffered instead of sent. */
    boolean isBuffering() {
        return isBuffering;
    }

    /**
     * Buffers the task that sends a message, unless that exceeds the limit or the memory budget.
     */
    boolean offer(Message message, Runnable task) {
        long bytes = message.heapSize() + MESSAGE_OVERHEAD_BYTES;
        if (memory.bytes() + bytes > limitBytes || !memory.tryReserve(bytes, Use.TRAFFIC)) {
            return false;
        }
        tasks.add(task);
        size = tasks.size();
        return true;
    }

    /** Returns the number of buffered messages. Thread-safe. */
    int size() {
        return size;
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
        size = 0;
        memory.shrinkTo(0);
        isBuffering = false;
        return count;
    }
}
