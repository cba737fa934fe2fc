package io.patchbay.core.cluster;

import io.patchbay.api.transport.Connection;
import io.patchbay.core.session.RouterSession;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
    private int pauseCount;

    /** The number of pauses that this node holds on each sender of the peer. */
    private final Map<RemoteFlowControl, Integer> remotePauses = new HashMap<>();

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
        session.pause();
    }

    /**
     * Resumes a paused session even if it has ended, because a new session may be using its
     * connection.
     */
    void resume(long id) {
        for (RouterSession session : paused) {
            if (session.id() == id) {
                paused.remove(session);
                session.resumeLater();
                return;
            }
        }
    }

    /**
     * Counts a pause of a sender on the peer, and returns whether it is the first. Only that one is
     * sent, because a single event can cause a pause for each of its subscriptions.
     */
    boolean addRemotePause(RemoteFlowControl sender) {
        return remotePauses.merge(sender, 1, Integer::sum) == 1;
    }

    /** Returns whether the last pause of a sender on the peer has ended. */
    boolean removeRemotePause(RemoteFlowControl sender) {
        return remotePauses.computeIfPresent(sender, (key, count) -> count == 1 ? null : count - 1)
                == null;
    }

    List<RemoteFlowControl> pausedRemoteSenders() {
        return List.copyOf(remotePauses.keySet());
    }

    /** Pauses or resumes reading from the peer. Pauses are reference-counted. */
    void setReading(boolean enabled) {
        pauseCount += enabled ? -1 : 1;
        connection.setReading(pauseCount == 0);
    }

    /** Resumes all sessions that the peer had paused before it became unreachable. */
    void resumeAll() {
        paused.forEach(RouterSession::resumeLater);
        paused.clear();
    }
}
