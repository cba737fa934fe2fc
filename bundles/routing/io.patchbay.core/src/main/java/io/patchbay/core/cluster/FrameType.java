package io.patchbay.core.cluster;

/**
 * The first byte of each frame on a routing channel. Unless noted otherwise, the realm's {@link
 * SymbolTable} ID follows. Unknown types are skipped, and so are bytes after the last field of a
 * frame of fixed length.
 */
final class FrameType {
    /** Opens the channel: the serializer names. */
    static final int INIT = 0;

    /** Defines the name for the next symbol ID. */
    static final int SYMBOL = 1;

    /**
     * A retained or meta PUBLISH, or a CALL, CANCEL, RESULT or ERROR: serializer, realm, session,
     * and the message.
     */
    static final int MESSAGE = 2;

    /** Route entries of a realm. */
    static final int ROUTE_UPDATE = 3;

    /**
     * Tells the receiver to stop reading from one of its sessions, or to throttle results for a
     * caller on the sending node. Each PAUSE needs a matching {@link #RESUME}.
     */
    static final int PAUSE = 4;

    static final int RESUME = 5;

    /** Requests a snapshot of a realm's routes. */
    static final int SYNC_REQUEST = 6;

    /**
     * A query for the peer router itself, on behalf of a session. Has the same layout as {@link
     * #MESSAGE}.
     */
    static final int QUERY = 7;

    static final int QUERY_RESULT = 8;

    /** The digest of a realm's routes, for anti-entropy. */
    static final int ROUTE_DIGEST = 9;

    /**
     * Requests a {@link #SYNC_COMPLETE} after the route changes so far, without a snapshot. Has no
     * realm.
     */
    static final int SYNC_BARRIER = 10;

    /**
     * Marks the end of all pending snapshots. Carries the number of {@link #SYNC_REQUEST} and
     * {@link #SYNC_BARRIER} frames served, and no realm.
     */
    static final int SYNC_COMPLETE = 11;

    /**
     * Precedes a session's first forwarded call, and the first after its role has changed. Has the
     * header of {@link #MESSAGE}, followed by a map of the caller's session details.
     */
    static final int CALLER_OPEN = 12;

    /** Reports that a caller announced by {@link #CALLER_OPEN} has ended: realm and session. */
    static final int CALLER_CLOSE = 13;

    /**
     * Returns an undeliverable call for rerouting. Has the header of {@link #MESSAGE}, followed by
     * the ERROR to report if rerouting fails. Its text is in the {@code message} detail, and its
     * payload is that of the call.
     */
    static final int CALL_REJECTED = 14;

    /**
     * A forwarded PUBLISH. Has the layout of {@link #MESSAGE}; the type lets the sender count the
     * events among the messages that a closing channel discards.
     */
    static final int EVENT = 15;

    /**
     * Follows a batch of route updates. Carries the sequence number up to which all changes have
     * been sent and the sender's clock, and no realm.
     */
    static final int ROUTE_MARK = 16;

    /** Returns the sequence number of a {@link #ROUTE_MARK} whose changes have been applied. */
    static final int ROUTE_ACK = 17;

    /**
     * The digest of a realm's retained events. Precedes the {@link #SYNC_COMPLETE} of a snapshot,
     * and is repeated periodically.
     */
    static final int RETAINED_DIGEST = 18;

    /** Requests the retained events of the listed topics, and the next {@link #RETAINED_OFFER}. */
    static final int RETAINED_FETCH = 19;

    /** Lists the versions of some retained events. An empty list ends the exchange. */
    static final int RETAINED_OFFER = 20;

    /**
     * Asks for the {@link #CALLER_CLOSE} of a caller that has no pending call. Carries the session
     * and the number of its CALL messages that have arrived, and no realm.
     */
    static final int CALLER_IDLE = 21;

    /**
     * States that the sender still has the receiver's routes from their previous channel. Optional;
     * precedes {@link #INIT} and has no realm.
     */
    static final int ROUTES_SAVED = 22;

    /**
     * Answers {@link #ROUTES_SAVED} before any route. Carries 1 if only the changes follow, 0 if
     * snapshots do, and no realm.
     */
    static final int ROUTES_RESUMED = 23;

    private FrameType() {}
}
