package io.patchbay.core.dealer;

import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.trace.Span;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The state of a call until its final response. Only the code that closes the call in {@link
 * DealerSession#calls} may send that response. Mutable state is confined to the caller's event
 * loop, except for {@link #invocation}, which is confined to the callee's.
 */
public final class PendingCall implements HeapSized {
    /** The estimated size of a call with its table slots, timeout and invocation details. */
    private static final int CALL_BYTES = 384;

    private static final int SPAN_BYTES = 1024;

    final RouterSession caller;
    final DealerSession callerState;
    final Uri procedure;
    final long request;
    final CallOptions options;
    final int payloadBytes;
    final RequestTrace trace;

    /** The time at which the call was routed, on the clock of the caller's event loop. */
    final long startNanos;

    /** The selected callee. Changes only when the call is dequeued or rerouted. */
    Callee callee;

    /** The per-caller sequence number of the call or of its latest chunk. */
    long sequence;

    /**
     * {@code INVOCATION.Details} without {@code progress}. Constant once the callee has been
     * invoked.
     */
    Dict details = Dict.EMPTY;

    /** Whether the callee may send progressive results. Constant like {@link #details}. */
    boolean receivesProgress;

    /** Whether the caller will send further chunks. */
    boolean expectsMore;

    /**
     * Whether rerouting is ruled out by a further chunk, a progressive result or a cancellation.
     */
    boolean isPinned;

    /** The memory charged to the caller until the call is closed. */
    long chargedBytes;

    @Nullable CallTimeout timeout;

    /** The {@code INVOCATION.Request} ID, or 0 before the invocation is sent. */
    long invocation;

    /** The queue in which the call waits for a free callee, if any. */
    @Nullable CallQueue queue;

    /** The payload, saved while the callee may still decline the call. */
    @Nullable Payload payload;

    private final @Nullable Span span;

    /** The callees that declined the call. */
    private List<Callee> decliners = List.of();

    PendingCall(
            DealerSession callerState,
            Message.Call message,
            CallOptions options,
            Callee callee,
            @Nullable Span span) {
        this.span = span;
        this.caller = callerState.session();
        this.callerState = callerState;
        this.procedure = message.procedure();
        this.request = message.request();
        this.options = options;
        this.payloadBytes = message.payload().length();
        this.trace =
                RequestTrace.of(caller, Message.CALL, request, procedure)
                        .withCallOptions(options.custom());
        this.startNanos = caller.isRemote() ? 0 : caller.loop().nanoTime();
        this.callee = callee;
        this.expectsMore = options.progress();
        this.chargedBytes = heapSize() + (span == null ? 0 : SPAN_BYTES + procedure.heapSize());
    }

    /** Excludes the payload. May be stale on the callee's event loop. */
    @Override
    public long heapSize() {
        return CALL_BYTES + procedure.heapSize() + options.heapSize() + details.heapSize();
    }

    /** Returns what a task retains that holds this call and further data. */
    HeapSized with(HeapSized data) {
        return () -> heapSize() + data.heapSize();
    }

    /** Ends the call's span, if it is traced. The error is {@code null} after a result. */
    void endSpan(@Nullable Uri error) {
        if (span != null) {
            span.end(error == null ? null : error.toString());
        }
    }

    /** Returns the effective timeout, or 0 for none. */
    long timeoutMillis() {
        return caller.limits().timeoutMillis(options.timeout());
    }

    /** Charges data that the call keeps until it is closed; returns false if it is refused. */
    boolean tryCharge(HeapSized kept) {
        long bytes = kept.heapSize();
        boolean fits = caller.memory().tryCharge(bytes, Use.TRAFFIC);
        if (fits) {
            chargedBytes += bytes;
        }
        return fits;
    }

    /** Records that a callee declined the call. */
    void declinedBy(Callee decliner) {
        decliners = decliners.isEmpty() ? new ArrayList<>(2) : decliners;
        decliners.add(decliner);
    }

    /**
     * Returns whether the call can be rerouted to the candidate. Declined calls are exempt from the
     * ordering check, which would otherwise prevent most rerouting.
     */
    boolean canRerouteTo(Callee candidate) {
        return isSupportedBy(candidate)
                && (decliners.isEmpty()
                        ? callerState.calls().preservesOrder(candidate.session(), this)
                        : !decliners.contains(candidate));
    }

    /**
     * Returns whether the call can be queued. It must not be progressive and, unless it was
     * declined, must be the caller's latest call.
     */
    boolean canBeQueued() {
        return !options.progress() && (!decliners.isEmpty() || callerState.calls().isLatest(this));
    }

    /**
     * Returns whether the queued call may use a permit of the candidate. Requires the queue lock.
     */
    boolean canBeServedBy(Callee candidate) {
        return isSupportedBy(candidate)
                && !decliners.contains(candidate)
                && (candidate == callee || !candidate.registration().isKeyed(options));
    }

    /** Returns whether the candidate supports all features that the call requires. */
    boolean isSupportedBy(Callee candidate) {
        return options.unsupportedFeature(candidate.session()) == null;
    }
}
