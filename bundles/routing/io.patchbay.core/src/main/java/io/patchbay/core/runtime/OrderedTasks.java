package io.patchbay.core.runtime;

import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.concurrent.Turn;
import io.patchbay.wamp.Uri;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the short tasks of each realm on one event loop in the order of their arrival. They run at
 * once while the realm has time left, and otherwise wait for its turn in the {@link
 * IncrementalTaskQueue}, so that the tasks of other realms can overtake them. Confined to the event
 * loop unless noted otherwise.
 */
final class OrderedTasks {
    private record Task(Runnable action, long weight) {}

    private final IncrementalTaskQueue turns;

    /** The realms that have a waiting task, or are held. */
    private final Map<Uri, Waiting> waiting = new ConcurrentHashMap<>();

    OrderedTasks(IncrementalTaskQueue turns) {
        this.turns = turns;
    }

    /** Returns whether a task of the realm would run without waiting. */
    boolean mayRunNow(Uri realm) {
        return !waiting.containsKey(realm) && turns.mayRunNow(realm);
    }

    /** Returns the number of waiting tasks. Thread-safe. */
    long size() {
        return waiting.values().stream().mapToLong(realm -> realm.size).sum();
    }

    /** Returns the total weight of a realm's waiting tasks. Thread-safe. */
    long waitingWeight(Uri realm) {
        Waiting tasks = waiting.get(realm);
        return tasks == null ? 0 : tasks.weight;
    }

    /** Runs a task now, or after the realm's waiting ones. */
    void run(Uri realm, long weight, Runnable task) {
        if (mayRunNow(realm)) {
            turns.runInTurn(realm, task);
            return;
        }
        Waiting tasks = waiting.computeIfAbsent(realm, Waiting::new);
        tasks.add(new Task(task, weight));
        tasks.runLater();
    }

    /** Makes the tasks of a realm wait until {@link #release}, however much time it has left. */
    void hold(Uri realm) {
        waiting.computeIfAbsent(realm, Waiting::new).isHeld = true;
    }

    /** Ends a {@link #hold}, if there is one. */
    void release(Uri realm) {
        Waiting tasks = waiting.get(realm);
        if (tasks != null) {
            tasks.isHeld = false;
            tasks.runLater();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes
    private final class Waiting extends Turn {
        private final Uri realm;
        private final Queue<Task> tasks = new ArrayDeque<>();
        private volatile long weight;
        private volatile int size;
        private boolean isHeld;

        Waiting(Uri realm) {
            super(turns);
            this.realm = realm;
        }

        void add(Task task) {
            tasks.add(task);
            weight += task.weight;
            size++;
        }

        @Override
        protected Uri realm() {
            return realm;
        }

        @Override
        protected boolean hasWork() {
            return !isHeld && !tasks.isEmpty();
        }

        @Override
        protected boolean runNext() {
            Task task = tasks.remove();
            weight -= task.weight;
            size--;
            task.action.run();
            return true;
        }

        @Override
        protected void onIdle() {
            if (!isHeld) {
                waiting.remove(realm);
            }
        }
    }
}
