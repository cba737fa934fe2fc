package io.patchbay.core.realm;

import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionOutput;
import io.patchbay.support.concurrent.Turn;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Queues a session's messages in order while one of them waits for its authorization or for other
 * nodes, and pauses reading if the queue grows large. Confined to the session's event loop.
 */
final class RequestQueue extends Turn {
    /** The number of queued messages at which reading is paused. */
    private static final int PAUSE_THRESHOLD = 1000;

    /**
     * Pausing does not stop input that was already read or comes from an in-process client, and
     * most messages are not calls, so a low limit of pending calls must not apply.
     */
    private static final int MIN_CAPACITY = 100_000;

    private static final int TASK_BYTES = 192;

    private final RouterSession session;
    private final SessionOutput output;
    private final Deque<Runnable> tasks = new ArrayDeque<>(0);

    /** The bytes added since the queue was last empty. */
    private long bytes;

    private boolean isSuspended;
    private boolean isHandling;
    private boolean isPaused;

    RequestQueue(RouterSession session) {
        super(session.loopState().incrementalTasks());
        this.session = session;
        this.output = session.output();
    }

    /** Returns whether a new message must be queued behind others. */
    boolean isWaiting() {
        return isSuspended || (!isHandling && !tasks.isEmpty());
    }

    /**
     * Suspends the queue until the stage completes, normally or exceptionally, then handles the
     * detached message ahead of all others.
     */
    void await(CompletionStage<?> stage, Message message, Consumer<Message> handler) {
        Message detached = message.detach();
        isSuspended = true;
        tasks.addFirst(charged(detached.heapSize(), () -> handler.accept(detached)));
        // The stage keeps the session and its identity reachable, even if the session ends.
        Runnable release = session.memory().account().retain();
        stage.whenComplete(
                (result, failure) -> {
                    release.run();
                    session.execute(
                            () -> {
                                isSuspended = false;
                                run();
                            });
                });
    }

    /** Appends a message, which the handler gets in detached form. */
    void add(Message message, Consumer<Message> handler) {
        Message detached = message.detach();
        add(detached.heapSize(), () -> handler.accept(detached));
    }

    /** Appends a task that holds no client data. */
    void add(Runnable task) {
        add(0, task);
    }

    private void add(long size, Runnable task) {
        if (tasks.size() >= Math.max(MIN_CAPACITY, session.limits().maxPendingCalls())) {
            session.closeSlowConsumer(
                    "too many requests are waiting for authorization or other nodes");
            return;
        }
        tasks.addLast(charged(size, task));
        bytes += size;
        if (!isPaused
                && (tasks.size() >= PAUSE_THRESHOLD || bytes > session.limits().throttleBytes())) {
            isPaused = true;
            output.pause();
        }
    }

    private Runnable charged(long size, Runnable task) {
        session.memory().charge(TASK_BYTES + size);
        return () -> {
            session.memory().release(TASK_BYTES + size);
            task.run();
        };
    }

    @Override
    protected Uri realm() {
        return session.realm();
    }

    @Override
    protected boolean hasWork() {
        return !isSuspended && session.isOpen() && !tasks.isEmpty();
    }

    @Override
    protected boolean runNext() {
        boolean wasHandling = isHandling;
        isHandling = true;
        try {
            tasks.removeFirst().run();
        } catch (RuntimeException e) {
            output.failed(e);
        } finally {
            isHandling = wasHandling;
        }
        return true;
    }

    @Override
    protected void onIdle() {
        if (!session.isOpen()) {
            tasks.clear();
        }
        if (tasks.isEmpty()) {
            bytes = 0;
            if (isPaused) {
                isPaused = false;
                output.resume();
            }
        }
    }

    /** Returns whether the tasks wait only for the next turn of the session's realm. */
    boolean awaitsTurn() {
        return !isHandling && hasWork();
    }

    /** Ends the wait, and runs the tasks without a turn until one of them waits again. */
    void drain() {
        isSuspended = false;
        while (hasWork()) {
            runNext();
        }
        runLater();
    }

    /** Discards the tasks of a session that has ended, without waiting for the authorizer. */
    void clear() {
        tasks.clear();
    }
}
