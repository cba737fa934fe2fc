package io.patchbay.testkit;

import io.patchbay.api.transport.EventLoopExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * A deterministic event loop with a virtual clock. Tasks run and time advances only when the test
 * drives the loop.
 *
 * <p>Any thread may submit tasks, but only one thread at a time may drive the loop. Exceptions from
 * tasks propagate to that thread.
 */
public final class ManualLoop implements EventLoopExecutor {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<ScheduledTask> timers =
            new PriorityQueue<>(
                    Comparator.comparing(ScheduledTask::due)
                            .thenComparing(ScheduledTask::sequence));
    private List<ManualLoop> group = List.of(this);
    private Duration now = Duration.ZERO;
    private long sequence;
    private volatile @Nullable Thread runningThread;

    private record ScheduledTask(Duration due, long sequence, Runnable task) {}

    /** Creates event loops that run and advance their clocks together. */
    public static List<ManualLoop> group(int size) {
        List<ManualLoop> loops =
                IntStream.range(0, size).mapToObj(index -> new ManualLoop()).toList();
        loops.forEach(loop -> loop.group = loops);
        return loops;
    }

    @Override
    public synchronized void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread() == runningThread;
    }

    @Override
    public synchronized long nanoTime() {
        return now.toNanos();
    }

    @Override
    public synchronized Timer schedule(Runnable task, Duration delay) {
        var scheduled = new ScheduledTask(now.plus(delay), sequence++, task);
        timers.add(scheduled);
        return () -> cancel(scheduled);
    }

    private synchronized void cancel(ScheduledTask scheduled) {
        timers.remove(scheduled);
    }

    /** Runs the next task, or returns {@code false} if there is none. */
    public boolean step() {
        Runnable task = nextTask();
        if (task == null) {
            return false;
        }
        Thread previous = runningThread;
        runningThread = Thread.currentThread();
        try {
            task.run();
        } finally {
            runningThread = previous;
        }
        return true;
    }

    private synchronized @Nullable Runnable nextTask() {
        return tasks.poll();
    }

    /** Runs tasks on all loops of the group until none remain, including newly submitted ones. */
    public void runUntilIdle() {
        boolean idle = false;
        while (!idle) {
            idle = true;
            for (ManualLoop loop : group) {
                while (loop.step()) {
                    idle = false;
                }
            }
        }
    }

    /** Advances the clock of all loops in the group and runs the due timers in deadline order. */
    public void advance(Duration time) {
        runUntilIdle();
        Duration end = now.plus(time);
        ScheduledTask next;
        while ((next = nextTimerDueBy(end)) != null) {
            Runnable task = next.task;
            for (ManualLoop loop : group) {
                loop.skipTo(next.due);
            }
            owner(next).fire(next, task);
            runUntilIdle();
        }
        for (ManualLoop loop : group) {
            loop.skipTo(end);
        }
    }

    /** Advances the clock of all loops in the group, as slow work would. Runs no timers. */
    public void spend(Duration time) {
        Duration end = now.plus(time);
        group.forEach(loop -> loop.skipTo(end));
    }

    private synchronized void skipTo(Duration time) {
        if (time.compareTo(now) > 0) {
            now = time;
        }
    }

    private @Nullable ScheduledTask nextTimerDueBy(Duration end) {
        return group.stream()
                .map(ManualLoop::firstTimer)
                .filter(timer -> timer != null && timer.due.compareTo(end) <= 0)
                .min(Comparator.comparing(ScheduledTask::due))
                .orElse(null);
    }

    private synchronized @Nullable ScheduledTask firstTimer() {
        return timers.peek();
    }

    private ManualLoop owner(ScheduledTask timer) {
        return group.stream().filter(loop -> loop.firstTimer() == timer).findFirst().orElseThrow();
    }

    private synchronized void fire(ScheduledTask timer, Runnable task) {
        timers.remove(timer);
        tasks.add(task);
    }

    /** Returns the number of scheduled tasks that have not fired yet. */
    public synchronized int pendingTimers() {
        return timers.size();
    }
}
