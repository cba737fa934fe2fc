package io.patchbay.core.cluster;

import io.patchbay.api.transport.Connection;
import io.patchbay.core.session.RouterSession;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Flow control for one peer channel. Bounds the data in flight by applying back-pressure to
 * senders. Confined to the connection's event loop.
 */
final class ChannelFlowControl {
    /** The number of pending bytes above which route synchronization pauses. */
    private static final int HIGH_WATER_MARK_BYTES = 256 << 10;

    private final Connection connection;
    private final List<RouterSession> paused = new ArrayList<>();
    private final Set<RouterSession> congestedSessions = new HashSet<>();
    private final List<Runnable> drainTasks = new ArrayList<>();
    private final Queue<Runnable> waitingAnswers = new ArrayDeque<>(0);
    private int pauseCount;

    /** Whether the pauses that the peer has requested are out of effect. */
    private boolean arePausesLifted;

    ChannelFlowControl(Connection connection) {
        this.connection = connection;
    }

    /**
     * Returns the number of pending outbound bytes. Above the throttle threshold, the session is
     * notified when the channel drains.
     */
    long pendingBytes(RouterSession session) {
        long pending = connection.pendingBytes();
        if (pending > session.limits().throttleBytes()) {
            congestedSessions.add(session);
        }
        return pending;
    }

    /** Returns whether route synchronization should pause. */
    boolean isCongested() {
        return connection.pendingBytes() > HIGH_WATER_MARK_BYTES;
    }

    /** Runs a task immediately if the channel is not congested, otherwise when it drains. */
    void whenDrained(Runnable task) {
        if (isCongested()) {
            drainTasks.add(task);
        } else {
            task.run();
        }
    }

    /** Defers the sending of an answer until the channel has room, or has closed. */
    void deferAnswer(Runnable send) {
        waitingAnswers.add(send);
    }

    /** Sends the deferred answers that fit. A closed channel takes and discards all of them. */
    void sendAnswers() {
        while (!waitingAnswers.isEmpty() && !isCongested()) {
            waitingAnswers.remove().run();
        }
    }

    /** Notifies sessions and runs deferred tasks after the outbound buffer has drained. */
    void drained() {
        List<RouterSession> sessions = List.copyOf(congestedSessions);
        congestedSessions.clear();
        sessions.forEach(session -> session.queue().onDrained());
        List<Runnable> ready = List.copyOf(drainTasks);
        drainTasks.clear();
        ready.forEach(Runnable::run);
    }

    /** Pauses a local session at the peer's request. */
    void pause(RouterSession session) {
        paused.add(session);
        if (!arePausesLifted) {
            session.pause();
        }
    }

    /**
     * Resumes a paused session even if it has ended, because a new session may be using its
     * connection.
     */
    void resume(long id) {
        for (RouterSession session : paused) {
            if (session.id() == id) {
                paused.remove(session);
                if (!arePausesLifted) {
                    session.resumeLater();
                }
                return;
            }
        }
    }

    /** Pauses or resumes reading from the peer. Pauses are reference-counted. */
    void setReading(boolean enabled) {
        pauseCount += enabled ? -1 : 1;
        connection.setReading(pauseCount == 0);
    }

    /**
     * Lifts the peer's pauses while it is unreachable, or restores them. They are remembered,
     * because the peer may not notice an outage.
     */
    void setPausesLifted(boolean isLifted) {
        if (isLifted != arePausesLifted) {
            arePausesLifted = isLifted;
            paused.forEach(isLifted ? RouterSession::resumeLater : RouterSession::pause);
        }
    }
}
