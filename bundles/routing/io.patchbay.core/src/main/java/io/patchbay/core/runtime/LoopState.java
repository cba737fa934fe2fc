package io.patchbay.core.runtime;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The state shared by the sessions on one event loop. Written on that event loop; the message
 * counts may be read from any thread.
 *
 * <p>It is the only entrance to the event loop: each task names a realm and waits for its turn,
 * except for those of the {@link #controlExecutor}.
 */
public final class LoopState {
    private static final long MAX_BACKLOG_BYTES = 16L << 20;

    /** The bytes of backlog that take about as long to process as one further delivery. */
    private static final long RECEIVER_WEIGHT = 64;

    /** The part of the backlog that may wait for the turn of one realm. */
    private static final int REALM_BACKLOG_DIVISOR = 4;

    private final EventLoopExecutor loop;
    private final CodecCache codecs = new CodecCache();
    private final MessageCounts counts = new MessageCounts();
    private final TimerWheel deadlines;
    private final IncrementalTaskQueue incrementalTasks;
    private final OrderedTasks orderedTasks;
    private final EventLoopExecutor loginExecutor = executorOf(IncrementalTaskQueue.NO_REALM);
    private final FanOutQueue fanOuts = new FanOutQueue(this);

    /** The tasks that wait for each future. Confined to the event loop. */
    private final Map<Awaited, List<Runnable>> continuations = new HashMap<>();

    /** The weight of the queued hand-offs that are not charged to their realms. */
    private final AtomicLong backlog = new AtomicLong();

    /** Senders are paused above this. */
    private volatile long maxBacklogBytes = MAX_BACKLOG_BYTES;

    private record Awaited(Uri realm, CompletableFuture<?> future) {}

    /** The event loop as one realm sees it. */
    private record RealmExecutor(LoopState state, Uri realm) implements EventLoopExecutor {
        @Override
        public void execute(Runnable task) {
            state.execute(realm, task);
        }

        @Override
        public boolean inLoop() {
            return state.loop.inLoop();
        }

        @Override
        public long nanoTime() {
            return state.loop.nanoTime();
        }

        @Override
        public Timer schedule(Runnable task, Duration delay) {
            // A timer can be canceled after it has fired, while its task waits for the turn.
            var isCanceled = new AtomicBoolean();
            Runnable due =
                    () -> {
                        if (!isCanceled.get()) {
                            task.run();
                        }
                    };
            Timer timer = state.loop.schedule(() -> state.runOrQueue(realm, due), delay);
            return () -> {
                isCanceled.set(true);
                timer.cancel();
            };
        }
    }

    public LoopState(EventLoopExecutor loop) {
        this.loop = loop;
        this.deadlines = new TimerWheel(loop);
        this.incrementalTasks = IncrementalTaskQueue.of(loop);
        this.orderedTasks = new OrderedTasks(incrementalTasks);
    }

    /** Returns an executor whose tasks and timers run like those of {@link #execute}. */
    public EventLoopExecutor executorOf(Uri realm) {
        return new RealmExecutor(this, realm);
    }

    /** Returns the executor of the clients that are logging in, which count as one realm. */
    public EventLoopExecutor loginExecutor() {
        return loginExecutor;
    }

    /**
     * Returns an executor that bypasses the turns. It is only for pausing, resuming, reauthorizing
     * and ending sessions, which a busy realm must not delay, and for the node's own work. An
     * architecture test lists its users.
     */
    public EventLoopExecutor controlExecutor() {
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

    OrderedTasks orderedTasks() {
        return orderedTasks;
    }

    MessageCounts counts() {
        return counts;
    }

    /** Sets this event loop's share of {@link MemoryPolicy#LOOP_QUEUES}. Thread-safe. */
    public void limitBacklog(long bytes) {
        maxBacklogBytes = Math.min(MAX_BACKLOG_BYTES, bytes);
    }

    /** Returns the number of waiting tasks and hand-offs of all realms, at least. Thread-safe. */
    public long queuedTasks() {
        return Math.max(orderedTasks.size(), Long.signum(backlog.get()));
    }

    long maxBacklogBytes() {
        return maxBacklogBytes;
    }

    /**
     * Queues a task of a realm behind that realm's earlier tasks and hand-offs. Unlike a hand-off,
     * it is neither charged nor refused. Thread-safe.
     */
    public void execute(Uri realm, Runnable task) {
        loop.execute(() -> runOrQueue(realm, task));
    }

    /**
     * Queues a task of a realm once a future is done. The tasks of one future, such as the
     * acknowledgements of one disk write, run in order after a single wake-up. Requires the event
     * loop.
     */
    public void executeAfter(Uri realm, CompletableFuture<?> future, Runnable task) {
        var key = new Awaited(realm, future);
        List<Runnable> tasks = continuations.computeIfAbsent(key, it -> new ArrayList<>(1));
        tasks.add(task);
        if (tasks.size() == 1) {
            future.whenComplete(
                    (result, failure) ->
                            execute(realm, () -> continuations.remove(key).forEach(Runnable::run)));
        }
    }

    /** Like {@link #execute}, on this event loop. Runs the task at once if the realm has time. */
    public void runOrQueue(Uri realm, Runnable task) {
        orderedTasks.run(realm, 0, task);
    }

    /**
     * Returns whether the next hand-off from the sender runs before {@link #tryRun} returns, so
     * that it may refer to the transport's buffer. Must be called on the sender's event loop.
     */
    public boolean runsInline(FlowControlled sender) {
        return sender.loopState() == this && orderedTasks.mayRunNow(sender.realm());
    }

    /**
     * Hands a task off to this event loop. It {@linkplain #runsInline runs inline}, or is queued
     * behind the sender's earlier tasks. If the queue is full, pauses the sender and charges the
     * task to its realm.
     *
     * @param data what the task retains
     * @return {@code false} if the task is refused; see {@link HandOffMemory#EXHAUSTED}
     */
    public boolean tryRun(FlowControlled sender, HeapSized data, Runnable task) {
        return tryRun(sender, data, 1, task);
    }

    /**
     * Like {@link #tryRun}, for a task that sends a message to several sessions. Each counts
     * towards the backlog, which thereby also limits how long later messages of the realm wait.
     */
    public boolean tryRun(FlowControlled sender, HeapSized data, int receivers, Runnable task) {
        return handOff(sender, data, receivers, task, true);
    }

    /** Like {@link #tryRun}, for a task that ends work that was admitted before. */
    public void run(FlowControlled sender, HeapSized data, Runnable task) {
        handOff(sender, data, 1, task, false);
    }

    /** Like {@link #tryRun}, but also stays behind the queued tasks of other senders. */
    public boolean tryEnqueue(FlowControlled sender, HeapSized data, int receivers, Runnable task) {
        return enqueue(sender, data, receivers, task, true, false);
    }

    private boolean handOff(
            FlowControlled sender,
            HeapSized data,
            int receivers,
            Runnable task,
            boolean isRefusable) {
        if (runsInline(sender)) {
            incrementalTasks.runInTurn(sender.realm(), task);
            return true;
        }
        return enqueue(sender, data, receivers, task, isRefusable, sender.loopState() == this);
    }

    /**
     * @param skipsLoopQueue whether the task joins the realm's waiting tasks at once, because the
     *     sender's next task could otherwise run inline and overtake it
     */
    private boolean enqueue(
            FlowControlled sender,
            HeapSized data,
            int receivers,
            Runnable task,
            boolean isRefusable,
            boolean skipsLoopQueue) {
        Uri realm = sender.realm();
        long dataBytes = data.heapSize();
        long weight = dataBytes + HandOffMemory.TASK_BYTES + (receivers - 1) * RECEIVER_WEIGHT;
        Runnable release;
        if (tryAddToBacklog(realm, weight)) {
            release = () -> backlog.addAndGet(-weight);
        } else {
            HandOffMemory memory = sender.handOffMemory();
            if (!memory.acquire(data, dataBytes, isRefusable)) {
                return false;
            }
            // Other realms may share the input, and must not wait for the turns of this one.
            boolean pausesInput = memory.isNearLimit() && orderedTasks.waitingWeight(realm) == 0;
            FlowControlled paused = pausesInput ? sender.input() : sender;
            paused.pause();
            release =
                    () -> {
                        memory.release(data);
                        paused.resumeLater();
                    };
        }
        Runnable queued =
                () -> {
                    release.run();
                    task.run();
                };
        if (skipsLoopQueue) {
            orderedTasks.run(realm, weight, queued);
        } else {
            loop.execute(() -> orderedTasks.run(realm, weight, queued));
        }
        return true;
    }

    /** A realm that waits for its turn must leave room, or it would pause the senders of others. */
    private boolean tryAddToBacklog(Uri realm, long weight) {
        long limit = maxBacklogBytes;
        if (orderedTasks.waitingWeight(realm) > limit / REALM_BACKLOG_DIVISOR) {
            return false;
        }
        if (backlog.addAndGet(weight) > limit) {
            backlog.addAndGet(-weight);
            return false;
        }
        return true;
    }

    public void received(int type) {
        counts.received(type);
    }

    public void sent(int type) {
        counts.sent(type);
    }
}
