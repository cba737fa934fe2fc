package io.patchbay.core.runtime;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.codec.CodecCache;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The state shared by the sessions on one event loop. Written on that event loop; the message
 * counts may be read from any thread.
 */
public final class LoopState {
    /** Senders are paused above this. */
    private static final long MAX_BACKLOG_BYTES =
            Math.min(
                    16L << 20,
                    MemoryPolicy.LOOP_QUEUES.bytes() / Runtime.getRuntime().availableProcessors());

    /**
     * A small part of the backlog, because the events are also held in each serializer's format.
     */
    private static final long MAX_FAN_OUT_BYTES = MAX_BACKLOG_BYTES / 8;

    private static final int TASK_OVERHEAD_BYTES = 128;

    private final EventLoopExecutor loop;
    private final CodecCache codecs = new CodecCache();
    private final MessageCounts counts = new MessageCounts();
    private final TimerWheel deadlines;
    private final IncrementalTaskQueue incrementalTasks;
    private final FanOutQueue fanOuts = new FanOutQueue(this, MAX_FAN_OUT_BYTES);
    private final AtomicLong backlog = new AtomicLong();
    private final MemoryAccount excess =
            NodeMemory.SHARED.handOffs().openUnsheddable("an event loop's queue");

    public LoopState(EventLoopExecutor loop) {
        this.loop = loop;
        this.deadlines = new TimerWheel(loop);
        this.incrementalTasks = new IncrementalTaskQueue(loop);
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

    /**
     * Runs a task inline if the sender uses this event loop, otherwise queues it behind the
     * sender's earlier tasks. Applies back-pressure to the sender to keep the queue bounded.
     *
     * @param bytes the payload size of the task
     */
    public void run(FlowControlled sender, int bytes, Runnable task) {
        if (sender.loopState() == this) {
            task.run();
        } else {
            enqueue(sender, bytes, task);
        }
    }

    /** Queues a task behind all earlier tasks, even if the sender uses this event loop. */
    public void enqueue(FlowControlled sender, int bytes, Runnable task) {
        int weight = bytes + TASK_OVERHEAD_BYTES;
        if (backlog.addAndGet(weight) > MAX_BACKLOG_BYTES) {
            excess.reserve(weight);
            sender.pause();
            loop.execute(
                    () -> {
                        excess.adjust(-weight);
                        sender.resumeLater();
                    });
        }
        loop.execute(
                () -> {
                    backlog.addAndGet(-weight);
                    task.run();
                });
    }

    public void received(int type) {
        counts.received(type);
    }

    public void sent(int type) {
        counts.sent(type);
    }

    /** Stops charging queued tasks, because the event loop may stop without running them. */
    public void releaseMemory() {
        excess.close();
    }
}
