package io.patchbay.core.runtime;

import io.patchbay.api.transport.EventLoopExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * A hashed timing wheel, optimized for deadlines that are usually canceled before they expire.
 * Scheduling and canceling take constant time, and an empty wheel schedules no further wake-ups.
 * Deadlines never fire early, and at most one tick late unless the event loop is busy. Confined to
 * one event loop.
 */
public final class TimerWheel {
    private static final int SLOTS = 512;
    private static final long TICK_MILLIS = 10;

    private final EventLoopExecutor loop;
    private final long start;
    private final Deadline[] slots = new Deadline[SLOTS];
    private final Deadline due = new Sentinel();
    private int size;

    private long lastProcessedTick;

    private long wakeTick;
    private EventLoopExecutor.@Nullable Timer wakeTimer;

    /** A cancellable timeout, stored as a node of an intrusive doubly linked list. */
    public abstract static class Deadline {
        private Deadline previous = this;
        private Deadline next = this;
        private long tick;

        /** Handles expiry. Called once, after which the deadline may be scheduled again. */
        protected abstract void expire();

        protected final boolean isSet() {
            return next != this;
        }

        private void insertBefore(Deadline other) {
            previous = other.previous;
            next = other;
            previous.next = this;
            other.previous = this;
        }

        private void remove() {
            previous.next = next;
            next.previous = previous;
            previous = this;
            next = this;
        }
    }

    /** The head of a slot's circular list. */
    private static final class Sentinel extends Deadline {
        @Override
        protected void expire() {
            throw new IllegalStateException();
        }
    }

    TimerWheel(EventLoopExecutor loop) {
        this.loop = loop;
        this.start = loop.nanoTime();
        for (int i = 0; i < SLOTS; i++) {
            slots[i] = new Sentinel();
        }
    }

    /** Returns the number of scheduled deadlines. */
    public int size() {
        return size;
    }

    /** Returns whether a wake-up is scheduled, even if all deadlines have since been canceled. */
    public boolean isWakeUpScheduled() {
        return wakeTimer != null;
    }

    /** Schedules a deadline, which must not already be scheduled. */
    public void schedule(Deadline deadline, long millis) {
        long now = elapsedMillis();
        if (size == 0) {
            lastProcessedTick = now / TICK_MILLIS;
        }
        deadline.tick = Math.max(lastProcessedTick + 1, ticks(now + millis));
        deadline.insertBefore(slot(deadline.tick));
        size++;
        wakeAt(deadline.tick, now);
    }

    /** Cancels a deadline if it is scheduled. */
    public void cancel(Deadline deadline) {
        if (deadline.isSet()) {
            deadline.remove();
            size--;
        }
    }

    private long elapsedMillis() {
        return (loop.nanoTime() - start) / 1_000_000;
    }

    /** Converts milliseconds to ticks, rounding up. */
    private static long ticks(long millis) {
        return (millis + TICK_MILLIS - 1) / TICK_MILLIS;
    }

    private Deadline slot(long tick) {
        return slots[(int) (tick % SLOTS)];
    }

    /** Schedules a wake-up at the tick, or after one full rotation if that is sooner. */
    private void wakeAt(long tick, long now) {
        if (wakeTimer != null) {
            if (wakeTick <= tick) {
                return;
            }
            wakeTimer.cancel();
        }
        wakeTick = Math.min(tick, lastProcessedTick + SLOTS);
        wakeTimer = loop.schedule(this::advance, Duration.ofMillis(wakeTick * TICK_MILLIS - now));
    }

    private void advance() {
        wakeTimer = null;
        long now = elapsedMillis();
        long last = now / TICK_MILLIS;
        for (long tick = Math.max(lastProcessedTick + 1, last - SLOTS + 1); tick <= last; tick++) {
            collectExpired(slot(tick), last);
        }
        lastProcessedTick = Math.max(lastProcessedTick, last);
        while (due.isSet()) {
            Deadline first = due.next;
            cancel(first);
            first.expire();
        }
        if (size > 0) {
            wakeAt(nextTick(), elapsedMillis());
        }
    }

    /** Moves expired deadlines from a slot to {@link #due}, where they can still be canceled. */
    private void collectExpired(Deadline slot, long last) {
        Deadline deadline = slot.next;
        while (deadline != slot) {
            Deadline following = deadline.next;
            if (deadline.tick <= last) {
                deadline.remove();
                deadline.insertBefore(due);
            }
            deadline = following;
        }
    }

    /** Returns the next tick whose slot is not empty. */
    private long nextTick() {
        long tick = lastProcessedTick + 1;
        while (!slot(tick).isSet()) {
            tick++;
        }
        return tick;
    }
}
