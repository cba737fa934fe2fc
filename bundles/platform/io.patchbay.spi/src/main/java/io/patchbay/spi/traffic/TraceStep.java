package io.patchbay.spi.traffic;

import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * One thing that happened to a request or session.
 *
 * @param peer the receiver that the step concerns, if any
 * @param detail a sentence for an operator, or an empty string. It may take time proportional to
 *     the number of grants, and may be evaluated later on any thread
 * @param payload borrowed for the duration of {@link TrafficMonitor#onStep}
 */
public record TraceStep(
        Kind kind, Request request, @Nullable Peer peer, Supplier<String> detail, Payload payload) {
    /** The kinds of steps, in their usual order. */
    public enum Kind {
        JOINED,
        RECEIVED,
        ALLOWED,
        DENIED,
        INTERCEPTED,
        ROUTED,
        /** An option of the publication withholds the event from a receiver. */
        FILTERED,
        /** No subscription matches the event. */
        UNMATCHED,
        BRIDGED,
        ANSWERED,
        DROPPED,
        LEFT
    }

    /**
     * A request and its sender.
     *
     * @param action the message type in lower case, or an empty string for the session itself
     * @param id the request ID, or 0 if there is none on this node
     * @param publication the publication ID, or 0 if there is none yet
     */
    public record Request(
            long session,
            String authid,
            String action,
            @Nullable Uri uri,
            long id,
            long publication) {}

    /** A receiver of a request. */
    public sealed interface Peer {}

    /** A callee or subscriber on this node. */
    public record SessionPeer(long session, String authid) implements Peer {}

    /** Another node. */
    public record NodePeer(String node) implements Peer {}
}
