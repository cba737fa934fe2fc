package io.patchbay.support.concurrent;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/**
 * Divides the time of an event loop among realms. Confined to the event loop.
 *
 * <p>Short work, such as the messages of one read, runs at once in a {@linkplain #beginTurn turn}.
 * Long work is {@linkplain #add added} as a task that runs in short steps, and so is all work of a
 * realm whose turns have used its allowance since the loop last polled for I/O.
 *
 * <p>Every task belongs to a realm. The realms share the time equally, however many tasks each has
 * and however long their steps take. The tasks of one realm run round-robin. Revocations go first,
 * but get at most half of the time while other tasks wait, because a tenant can cause any number of
 * them.
 *
 * <p>Netty keeps running tasks for up to a second before it polls for I/O, including those that
 * were added meanwhile. Only a scheduled task is certain to run after the next poll.
 */
public final class IncrementalTaskQueue {
    /** The number of items that are processed per step. */
    public static final int BATCH_SIZE = 500;

    /** Is charged for clients that are logging in, and for connections that carry no session. */
    public static final Uri NO_REALM = Uri.of("(none)");

    /** The time after which the queue lets the event loop poll for I/O. */
    public static final long TIME_SLICE_NANOS = Duration.ofMillis(5).toNanos();

    /** The time that the turns of a realm may take per iteration of the event loop. */
    private static final long ALLOWANCE_NANOS = Duration.ofMillis(10).toNanos();

    /**
     * Beyond its allowance, a realm gets short turns up to this total. Queuing the input of a
     * connection costs more than a typical message, so it would slow down a loop that is merely
     * busy.
     */
    private static final long MAX_OVERDRAFT_NANOS = Duration.ofMillis(50).toNanos();

    private static final long SHORT_TURN_NANOS = 250_000;

    /** Less time than this is not worth a timer, which costs the loop one more poll. */
    private static final long MIN_SETTLED_NANOS = Duration.ofMillis(1).toNanos();

    /** An event loop that has one queue for all bundles. */
    public interface Owner {
        /** Returns the queue, which must be used on the event loop. */
        IncrementalTaskQueue incrementalTasks();
    }

    private final EventLoopExecutor loop;
    private volatile ObjLongConsumer<Uri> timeListener = (realm, nanos) -> {};
    private final FairTasks revocations = new FairTasks();
    private final FairTasks others = new FairTasks();

    /** How much more time the revocations have used than the other tasks, while both wait. */
    private long revocationLeadNanos;

    private boolean isRunning;
    private long sliceStart;

    /** The nanoseconds of each realm's turns since {@link #settle}. */
    private final Map<Uri, long[]> turnNanos = new HashMap<>();

    private long unsettledNanos;

    /** The realm of the turn or step that is running. */
    private @Nullable Uri current;

    private long turnStart;
    private long turnEnd;
    private boolean isOverrun;

    /** The tasks of one realm. */
    private static final class RealmTasks {
        final Queue<BooleanSupplier> turns = new ArrayDeque<>();

        /** How much more time the turns have used than the steps, while both wait. */
        long turnLeadNanos;

        final Uri realm;
        final Queue<BooleanSupplier> steps = new ArrayDeque<>();

        /** The time that the realm has used, counted from that of the others when it arrived. */
        long usedNanos;

        /** Breaks ties in the order of arrival. */
        long ticket;

        RealmTasks(Uri realm) {
            this.realm = realm;
        }
    }

    /** Serves the realm that has used the least time (start-time fair queuing). */
    private final class FairTasks {
        private final Map<Uri, RealmTasks> byRealm = new HashMap<>();
        private final Queue<RealmTasks> waiting =
                new PriorityQueue<>(
                        Comparator.<RealmTasks>comparingLong(tasks -> tasks.usedNanos)
                                .thenComparingLong(tasks -> tasks.ticket));
        private long lastServedUsedNanos;
        private long nextTicket;

        boolean isEmpty() {
            return byRealm.isEmpty();
        }

        RealmTasks of(Uri realm) {
            RealmTasks tasks = byRealm.get(realm);
            if (tasks == null) {
                tasks = new RealmTasks(realm);
                tasks.usedNanos = lastServedUsedNanos;
                byRealm.put(realm, tasks);
                enqueue(tasks);
            }
            return tasks;
        }

        private void enqueue(RealmTasks tasks) {
            tasks.ticket = nextTicket++;
            waiting.add(tasks);
        }

        void runStep() {
            RealmTasks tasks = waiting.remove();
            lastServedUsedNanos = tasks.usedNanos;
            boolean isContended = !tasks.turns.isEmpty() && !tasks.steps.isEmpty();
            boolean isTurn = isContended ? tasks.turnLeadNanos <= 0 : tasks.steps.isEmpty();
            Queue<BooleanSupplier> queue = isTurn ? tasks.turns : tasks.steps;
            BooleanSupplier step = queue.remove();
            long start = loop.nanoTime();
            begin(tasks.realm, start, TIME_SLICE_NANOS);
            try {
                if (step.getAsBoolean()) {
                    queue.add(step);
                }
            } finally {
                current = null;
                long nanos = loop.nanoTime() - start;
                tasks.usedNanos += nanos;
                tasks.turnLeadNanos =
                        isContended ? tasks.turnLeadNanos + (isTurn ? nanos : -nanos) : 0;
                if (tasks.steps.isEmpty() && tasks.turns.isEmpty()) {
                    byRealm.remove(tasks.realm);
                } else {
                    enqueue(tasks);
                }
                timeListener.accept(tasks.realm, nanos);
            }
        }
    }

    /** Creates a queue. Prefer {@link #of}, unless the caller owns the event loop. */
    public IncrementalTaskQueue(EventLoopExecutor loop) {
        this.loop = loop;
    }

    /** Returns the queue of an event loop, or a new one if the loop is no {@link Owner}. */
    public static IncrementalTaskQueue of(EventLoopExecutor loop) {
        return loop instanceof Owner owner
                ? owner.incrementalTasks()
                : new IncrementalTaskQueue(loop);
    }

    /**
     * Replaces the listener that gets the nanoseconds of each realm's turns and steps, also of
     * those that throw. It runs on the event loop, and must not block. Thread-safe.
     */
    public void setTimeListener(ObjLongConsumer<Uri> listener) {
        timeListener = listener;
    }

    /** Removes the listener, unless another one has replaced it. Thread-safe. */
    public void removeTimeListener(ObjLongConsumer<Uri> listener) {
        if (timeListener == listener) {
            timeListener = (realm, nanos) -> {};
        }
    }

    /**
     * Returns whether a realm may work now, instead of adding a task. Within a turn or step, this
     * is so until that has taken far too long. The answer changes only when a turn or {@link
     * #runInTurn} ends, or in a later task of the loop.
     */
    public boolean mayRunNow(Uri realm) {
        return current != null ? !isOverrun : usedNanos(realm) < MAX_OVERDRAFT_NANOS;
    }

    private long usedNanos(Uri realm) {
        long[] used = turnNanos.get(realm);
        return used == null ? 0 : used[0];
    }

    /**
     * Starts to charge the loop's time to a realm, unless a turn or step is running.
     *
     * @return whether a turn has begun; the caller must then call {@link #endTurn} in a {@code
     *     finally} block
     */
    public boolean beginTurn(Uri realm) {
        if (current != null) {
            return false;
        }
        begin(realm, loop.nanoTime(), Math.max(allowanceNanos(realm), SHORT_TURN_NANOS));
        return true;
    }

    /** Returns whether a realm gets at most a short turn, enough for a few typical messages. */
    public boolean isNextTurnShort(Uri realm) {
        return allowanceNanos(realm) <= SHORT_TURN_NANOS;
    }

    private long allowanceNanos(Uri realm) {
        // While tasks of the realm wait, more connections must not gain it more time.
        return isRunning && hasTasks(realm) ? 0 : ALLOWANCE_NANOS - usedNanos(realm);
    }

    private void begin(Uri realm, long now, long nanos) {
        current = realm;
        turnStart = now;
        turnEnd = now + nanos;
        isOverrun = false;
    }

    /** Returns whether the running turn or step should stop, and continue in a task. */
    public boolean isTurnOver() {
        return current != null && loop.nanoTime() - turnEnd >= 0;
    }

    /** Like {@link #mayRunNow}, for work that must not be charged to another realm's turn. */
    public boolean mayTakeTurn(Uri realm) {
        return mayRunNow(realm) && !isTurnOfOther(realm);
    }

    /** Like {@link #isTurnOver}, for work whose realm may have changed, as after a login. */
    public boolean mustYield(Uri realm) {
        return isTurnOver() || isTurnOfOther(realm);
    }

    private boolean isTurnOfOther(Uri realm) {
        return current != null && !current.equals(realm);
    }

    /** Ends the turn that {@link #beginTurn} has begun. */
    public void endTurn() {
        long nanos = loop.nanoTime() - turnStart;
        turnNanos.computeIfAbsent(Objects.requireNonNull(current), realm -> new long[1])[0] +=
                nanos;
        current = null;
        boolean isScheduled = unsettledNanos >= MIN_SETTLED_NANOS;
        unsettledNanos += nanos;
        if (!isScheduled && unsettledNanos >= MIN_SETTLED_NANOS) {
            loop.schedule(this::settle, Duration.ZERO);
        }
    }

    /** Runs work in a turn of a realm, or as a part of the turn or step that is running. */
    public void runInTurn(Uri realm, Runnable work) {
        boolean hasBegun = beginTurn(realm);
        try {
            work.run();
        } finally {
            if (hasBegun) {
                endTurn();
            } else {
                isOverrun = loop.nanoTime() - turnStart >= MAX_OVERDRAFT_NANOS;
            }
        }
    }

    /** Reports the time of the turns, and renews the allowances. */
    private void settle() {
        turnNanos.forEach((realm, nanos) -> timeListener.accept(realm, nanos[0]));
        turnNanos.clear();
        unsettledNanos = 0;
    }

    /**
     * Applies an action to each item on that item's event loop, without flooding the task queues.
     * The first batch is submitted before this method returns, and the loops then take turns to
     * advance the iterator. May be called on any thread.
     *
     * <p>The actions do not wait for the turn of a realm, which suits ending sessions and closing
     * connections. An action whose cost a tenant controls must queue its work for that realm.
     *
     * @param items must tolerate concurrent changes of its source
     */
    public static <T> void forEachOnItsLoop(
            Iterator<T> items, Function<T, EventLoopExecutor> loopOf, Consumer<T> action) {
        for (int count = 1; items.hasNext(); count++) {
            T item = items.next();
            EventLoopExecutor loop = loopOf.apply(item);
            loop.execute(() -> action.accept(item));
            if (count == BATCH_SIZE) {
                Runnable remainder = () -> forEachOnItsLoop(items, loopOf, action);
                loop.execute(() -> loop.schedule(remainder, Duration.ZERO));
                return;
            }
        }
    }

    /**
     * Adds a task, which starts after the tasks that the event loop has already queued.
     *
     * @param realm the realm whose time the task uses; the master realm for work of the node
     *     itself, such as the cleanup after a lost link
     * @param step performs one short step and returns whether more remain
     */
    public void add(Uri realm, BooleanSupplier step) {
        others.of(realm).steps.add(step);
        start();
    }

    /**
     * Like {@link #add}, for the input or messages of a {@link Turn}. These get half of their
     * realm's time, so that its clients are still served while it has thousands of long tasks.
     */
    void awaitTurn(Uri realm, Runnable turn) {
        others.of(realm)
                .turns
                .add(
                        () -> {
                            turn.run();
                            return false;
                        });
        start();
    }

    /** Like {@link #add}, for a task that takes access away from sessions. */
    public void addRevocation(Uri realm, BooleanSupplier step) {
        revocations.of(realm).steps.add(step);
        start();
    }

    private void start() {
        if (!isRunning) {
            isRunning = true;
            loop.execute(this::startSlice);
        }
    }

    /** Returns whether a realm has a task that is waiting or running. */
    public boolean hasTasks(Uri realm) {
        return others.byRealm.containsKey(realm) || revocations.byRealm.containsKey(realm);
    }

    /** Adds a task that applies an action to all items, in batches. */
    public <T> void forEach(Uri realm, Iterator<T> items, Consumer<T> action) {
        forEach(realm, items, action, () -> {});
    }

    /** Adds a task that applies an action to all items, in batches, and then runs a callback. */
    public <T> void forEach(Uri realm, Iterator<T> items, Consumer<T> action, Runnable onComplete) {
        add(realm, inBatches(items, action, onComplete));
    }

    /**
     * Returns the step of such a task. A batch also ends with the time slice, because one item can
     * cause any amount of work, such as a meta event for thousands of subscribers.
     */
    public <T> BooleanSupplier inBatches(
            Iterator<T> items, Consumer<T> action, Runnable onComplete) {
        return () -> {
            long start = loop.nanoTime();
            for (int i = 0; i < BATCH_SIZE && items.hasNext(); i++) {
                action.accept(items.next());
                if (loop.nanoTime() - start >= TIME_SLICE_NANOS) {
                    break;
                }
            }
            if (items.hasNext()) {
                return true;
            }
            onComplete.run();
            return false;
        };
    }

    private void startSlice() {
        sliceStart = loop.nanoTime();
        runNextStep();
    }

    private void runNextStep() {
        boolean isContended = !revocations.isEmpty() && !others.isEmpty();
        boolean isRevocation = isContended ? revocationLeadNanos <= 0 : others.isEmpty();
        long start = loop.nanoTime();
        try {
            (isRevocation ? revocations : others).runStep();
        } finally {
            long nanos = loop.nanoTime() - start;
            revocationLeadNanos =
                    isContended ? revocationLeadNanos + (isRevocation ? nanos : -nanos) : 0;
            if (revocations.isEmpty() && others.isEmpty()) {
                isRunning = false;
            } else if (loop.nanoTime() - sliceStart < TIME_SLICE_NANOS) {
                loop.execute(this::runNextStep);
            } else {
                loop.schedule(this::startSlice, Duration.ZERO);
            }
        }
    }
}
