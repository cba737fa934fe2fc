package io.patchbay.core.cluster;

import io.patchbay.api.transport.Connection;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionContext;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps what is on its way between two nodes by a channel within bounds: whoever sends more than
 * the other side takes is slowed down. On the loop of the connection.
 */
final class ChannelFlow {
    /** How much of what nodes tell each other may wait. */
    private static final int NOTICEABLE = 256 << 10;

    private final Connection connection;
    private final SessionContext context;
    private final List<RouterSession> paused = new ArrayList<>();
    private final Set<RouterSession> waiting = new HashSet<>();
    private final List<Runnable> tasks = new ArrayList<>();
    private int pauses;

    ChannelFlow(Connection connection, SessionContext context) {
        this.connection = connection;
        this.context = context;
    }

    /** How much waits for the other node; who asks is told when all has left. */
    long pendingBytes(RouterSession asking) {
        long pending = connection.pendingBytes();
        if (pending > context.limits().throttleBytes()) {
            waiting.add(asking);
        }
        return pending;
    }

    long writtenBytes() {
        return connection.writtenBytes();
    }

    /** Whether it is time to wait before nodes tell each other more. */
    boolean isCongested() {
        return connection.pendingBytes() > NOTICEABLE;
    }

    /** Runs a task when little waits for the other node, perhaps at once. */
    void whenDrained(Runnable task) {
        if (isCongested()) {
            tasks.add(task);
        } else {
            task.run();
        }
    }

    /** All that waited for the other node has left. */
    void drained() {
        List<RouterSession> relieved = List.copyOf(waiting);
        waiting.clear();
        relieved.forEach(RouterSession::drained);
        List<Runnable> ready = List.copyOf(tasks);
        tasks.clear();
        ready.forEach(Runnable::run);
    }

    /** The other node wants less of a session of this one. */
    void pause(RouterSession session) {
        paused.add(session);
        session.pause();
    }

    /** The session may have ended, and another one be on its connection. */
    void resume(long id) {
        for (RouterSession session : paused) {
            if (session.id() == id) {
                paused.remove(session);
                session.state().loop().execute(session::resume);
                return;
            }
        }
    }

    /** Stops reading from the other node until as many calls with {@code true} followed. */
    void setReading(boolean on) {
        pauses += on ? -1 : 1;
        connection.setReading(pauses == 0);
    }

    /** The other node is gone. */
    void end() {
        paused.forEach(session -> session.state().loop().execute(session::resume));
        paused.clear();
    }
}
