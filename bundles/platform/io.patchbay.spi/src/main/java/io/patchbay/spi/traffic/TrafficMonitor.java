package io.patchbay.spi.traffic;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

/**
 * Observes the traffic of one realm on this node. Called concurrently on the message path, so no
 * method may block or throw. Requests are reported on the node of their sender only.
 */
public interface TrafficMonitor {
    /** The monitor of a realm that nothing observes. */
    TrafficMonitor NONE = new TrafficMonitor() {};

    /** What a URI names. */
    enum UriKind {
        PROCEDURE,
        TOPIC
    }

    /** Counts an accepted publication with the length of its encoded payload. */
    default void onPublished(Uri topic, int bytes) {}

    /**
     * Counts a call that was routed to a callee.
     *
     * @param bytes the length of the encoded arguments
     * @param error the error that ended the call, or {@code null} after a result
     */
    default void onCallEnded(Uri procedure, int bytes, long nanos, @Nullable Uri error) {}

    /** Counts a call or publication that the router rejected. The URI may be invalid. */
    default void onRejected(UriKind kind, Uri uri, Uri error) {}

    /** Counts events or invocations that a receiver did not get. */
    default void onDropped(int count) {}

    /** Returns whether to report the steps of new requests. */
    default boolean isTracing() {
        return false;
    }

    /** Handles a step of a request that started while {@link #isTracing} was true. */
    default void onStep(TraceStep step) {}
}
