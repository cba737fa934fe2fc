package io.patchbay.core.runtime;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;

/**
 * The state shared by the sessions on one event loop. Written on that event loop; the message
 * counts may be read from any thread.
 */
public final class LoopState {
    private static final long MAX_BACKLOG_BYTES = 16L << 20;

    /** The bytes of backlog that take about as long to process as one further delivery. */
    private static final long RECEIVER_WEIGHT = 64;

    private final EventLoopExecutor loop;
    private final CodecCache codecs = new CodecCache();
    private final MessageCounts counts = new MessageCounts();
    private final TimerWheel deadlines;
    private final IncrementalTaskQueue incrementalTasks;
    private final FanOutQueue fanOuts = new FanOutQueue(this);
    private final AtomicLong backlog = new AtomicLong();

    /** Senders are paused above this. */
    private volatile long maxBacklogBytes = MAX_BACKLOG_BYTES;

    /**
     * @param taskTimeListener gets the nanoseconds that a realm uses of {@link #incrementalTasks}
     */
    public LoopState(EventLoopExecutor loop, ObjLongConsumer<Uri> taskTimeListener) {
        this.loop = loop;
        this.deadlines = new TimerWheel(loop);
        this.incrementalTasks = new IncrementalTaskQueue(loop, taskTimeListener);
    }

    public EventLoopExecutor loop() {
        return loop;
    }

    /** Returns the timer wheel, which is confined to the event loop. */
    public TimerWheel deadlines() {
        return deadlines;
    }

    public CodecCache codecs() {
        return codecs;
    }

    /** Returns the incremental task queue, which is confined to the event loop. */
    public IncrementalTaskQueue incrementalTasks() {
        return incrementalTasks;
    }

    public FanOutQueue fanOuts() {
        return fanOuts;
    }

    MessageCounts counts() {
        return counts;
    }

    /** Sets this event loop's share of {@link MemoryPolicy#LOOP_QUEUES}. Thread-safe. */
    public void limitBacklog(long bytes) {
        maxBacklogBytes = Math.min(MAX_BACKLOG_BYTES, bytes);
    }

    long maxBacklogBytes() {
        return maxBacklogBytes;
    }

    /**
     * Runs a task inline if the sender uses this event loop, otherwise queues it behind the
     * sender's earlier tasks. If the queue is full, pauses the sender and charges the task to its
     * realm.
     *
     * @param data what the task retains
     * @return {@code false} if the task is refused; see {@link HandOffMemory#EXHAUSTED}
     */
    public boolean tryRun(FlowControlled sender, HeapSized data, Runnable task) {
        if (sender.loopState() == this) {
            task.run();
            return true;
        }
        return tryEnqueue(sender, data, task);
    }

    /** Like {@link #tryRun}, for a task that ends work that was admitted before. */
    public void run(FlowControlled sender, HeapSized data, Runnable task) {
        if (sender.loopState() == this) {
            task.run();
        } else {
            enqueue(sender, data, 0, task, false);
        }
    }

    /** Like {@link #tryRun}, but queues the task even if the sender uses this event loop. */
    public boolean tryEnqueue(FlowControlled sender, HeapSized data, Runnable task) {
        return enqueue(sender, data, 0, task, true);
    }

    /**
     * Like {@link #tryEnqueue}, for a task that sends a message to several sessions. Each counts
     * towards the backlog, which thereby also limits how long the loop is busy with it.
     */
    public boolean tryEnqueue(FlowControlled sender, HeapSized data, int receivers, Runnable task) {
        return enqueue(sender, data, receivers - 1, task, true);
    }

    private boolean enqueue(
            FlowControlled sender,
            HeapSized data,
            int moreReceivers,
            Runnable task,
            boolean isRefusable) {
        long dataBytes = data.heapSize();
        long weight = dataBytes + HandOffMemory.TASK_BYTES + moreReceivers * RECEIVER_WEIGHT;
        if (backlog.addAndGet(weight) > maxBacklogBytes) {
            HandOffMemory memory = sender.handOffMemory();
            if (!memory.acquire(data, dataBytes, isRefusable)) {
                backlog.addAndGet(-weight);
                return false;
            }
            FlowControlled paused = memory.isNearLimit() ? sender.input() : sender;
            paused.pause();
            loop.execute(
                    () -> {
                        memory.release(data);
                        paused.resumeLater();
                    });
        }
        loop.execute(
                () -> {
                    backlog.addAndGet(-weight);
                    task.run();
                });
        return true;
    }

    public void received(int type) {
        counts.received(type);
    }

    public void sent(int type) {
        counts.sent(type);
    }
}
