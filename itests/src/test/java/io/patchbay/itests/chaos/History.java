package io.patchbay.itests.chaos;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * What the clients of a cluster have requested and observed, for the {@link HistoryChecker}. Times
 * are values of the test's {@link System#nanoTime}, so the nodes' clocks play no part. Nodes are
 * identified by their index. Thread-safe.
 */
final class History {
    /** The value of a topic without a retained event. */
    static final long NO_VALUE = 0;

    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

    sealed interface Entry {}

    /** The process of a node has ended by this time. */
    record Stop(int node, long time) implements Entry {}

    /** A node starts after this time, while it can reach all other nodes. */
    record Rejoin(int node, long time) implements Entry {}

    /**
     * A session has looked up a procedure whose callee stays connected to another node.
     *
     * @param registered the time by which the procedure was registered
     */
    record Lookup(int node, long registered, long start, boolean isFound) implements Entry {}

    enum Action {
        TICKET_LOGIN,
        TOKEN_LOGIN,
        REFRESH
    }

    enum Answer {
        ACCEPTED,
        REFUSED,
        UNAVAILABLE
    }

    /**
     * A client has presented the newest credential of a user. A user has only one ticket or grant.
     *
     * @param isFinal whether all faults and other requests had ended
     */
    record Use(
            String user,
            Action action,
            int node,
            long start,
            long end,
            Answer answer,
            boolean isFinal)
            implements Entry {}

    /** A request that ends a user's credential. Without an acknowledgement, it may have done so. */
    record Revocation(
            String user, String method, int node, long start, long end, boolean isAcknowledged)
            implements Entry {}

    /** A client was about to clear a retained event. */
    record ClearAttempt(String topic) implements Entry {}

    /**
     * One session has read a topic's retained value, replaced it, and read it again.
     *
     * @param written a unique value, or {@link #NO_VALUE} if the session cleared the topic
     */
    record RetainedUpdate(String topic, int node, long start, long before, long written, long after)
            implements Entry {}

    /** A topic's retained value after all faults and updates have ended. */
    record FinalValue(String topic, int node, long value) implements Entry {}

    /** An acknowledged event. A stream has one publisher session, which counts from 1. */
    record Publication(String stream, long number, int node, long start) implements Entry {}

    /** A session has subscribed to a stream, and then calls the procedure that publishes it. */
    record SubscribeThenCall(long session, String stream, long start) implements Entry {}

    record Delivery(long session, String stream, long number, long time) implements Entry {}

    /** A session has received a gap event that names a node. */
    record Gap(long session, int node, long time) implements Entry {}

    record Disconnect(long session, long time) implements Entry {}

    void add(Entry entry) {
        entries.add(entry);
    }

    /** Returns a snapshot, in which the entries of each thread are in order. */
    List<Entry> entries() {
        return List.copyOf(entries);
    }
}
