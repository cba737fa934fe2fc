package io.patchbay.core.session;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.runtime.FanOutQueue;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.runtime.Sender;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * The outbound queue of a session. It decides whether a message is queued, pauses its sender or is
 * refused; the {@link SessionOutput} holds the bytes. Confined to the session's event loop unless
 * noted otherwise.
 *
 * <p>The thresholds are multiples of the session's outbound limit:
 *
 * <pre>
 * Queued bytes   Final results                Other messages
 * up to 1/4      queued                       queued
 * above 1/4      queued                       sender paused
 * above 8        callee paused                sender paused
 * above 1 + 16   refused, after 2 more        refused, if the client is left behind
 * above 1 + 128  refused, after 2 more        refused
 * </pre>
 *
 * <p>Above the first threshold the queue is <i>congested</i>, and a {@link SlowConsumerHandler}
 * exists until it drains. A client that reads too slowly is <i>left behind</i>: its senders resume.
 *
 * <p>Any message is refused if the memory budget has no room for it. While memory is short, a queue
 * is congested from 16 KiB.
 */
public final class OutboundQueue {

    /** The kinds of messages that can be refused. */
    public enum Kind {
        EVENT(false),
        /** An event for another node, which shares the queue with the calls to that node. */
        FORWARDED_EVENT(true),
        /** An invocation, or a further chunk of one. */
        INVOCATION(true),
        PROGRESSIVE_RESULT(true),
        /** The final result or error of a call. */
        RESULT(false),
        /** The result of a meta procedure. It needs only memory. */
        META_RESULT(false);

        /** Whether finding the queue full makes load balancers avoid the session. */
        private final boolean signalsOverload;

        Kind(boolean signalsOverload) {
            this.signalsOverload = signalsOverload;
        }
    }

    /** Is told how many events were dropped, once the client has caught up. */
    public interface GapListener {
        void onEventsMissed(long count);
    }

    /** The answer to an {@link #offer}. */
    public enum Admission {
        /** The message may be sent. */
        ACCEPTED,
        /** The message may be sent, and its sender is paused until the client catches up. */
        SENDER_PAUSED,
        /** Refused, because the client has too much left to read. */
        QUEUE_FULL,
        /** Refused by the memory budget; see {@link SessionMemory#EXHAUSTED}. */
        NO_MEMORY;

        public boolean isRefused() {
            return this == QUEUE_FULL || this == NO_MEMORY;
        }

        /** Returns why a message with this answer was not sent. */
        String dropCause() {
            return switch (this) {
                case QUEUE_FULL -> "the receiver reads too slowly, and its queue is full";
                case NO_MEMORY -> SessionMemory.EXHAUSTED;
                case ACCEPTED, SENDER_PAUSED ->
                        "the message exceeds the receiver's maximum size, or the memory to encode it";
            };
        }
    }

    /** Combines the drops of a session into one gap event. */
    private static final Duration GAP_REPORT_DELAY = Duration.ofSeconds(1);

    /** The room that a meta call needs, because its result cannot be refused afterwards. */
    private static final int META_RESULT_BYTES = 4096;

    /**
     * Smaller decoded values are charged only once they are encoded, so that a realm without free
     * memory remains manageable.
     */
    private static final int MAX_UNCHECKED_BYTES = 8 * 1024;

    private final RouterSession session;
    private final SessionOutput output;

    /** That of the session, or that of the cluster channel whose queue the session shares. */
    private final SessionMemory memory;

    private @Nullable SlowConsumerHandler slowConsumer;
    private volatile boolean overloaded;
    private GapListener gapListener = missed -> {};
    private FanOutQueue.@Nullable Receiver fanOutReceiver;
    private EventLoopExecutor.@Nullable Timer gapTimer;

    /** The events that were dropped since the last report. */
    private long missedEvents;

    OutboundQueue(RouterSession session, SessionOutput output, SessionMemory sessionMemory) {
        SessionMemory shared = output.sharedQueueMemory();
        this.session = session;
        this.output = output;
        this.memory = shared == null ? sessionMemory : shared;
    }

    /**
     * Makes room for a message, and pauses its sender if the queue is congested. Unless the message
     * is refused, the caller passes it to {@link #send} or reports it with {@link #onQueued}.
     */
    public Admission offer(Kind kind, Message.WithPayload message, Sender sender) {
        return offer(kind, encodedSize(message), sender);
    }

    /** Returns whether a meta procedure may start, and makes room for a small result. */
    public boolean hasRoomForMetaResult() {
        return reserveMemory(output.pendingBytes(), META_RESULT_BYTES);
    }

    /** Returns about the size that a message will have in the queue, if that is significant. */
    private static int encodedSize(Message.WithPayload message) {
        Dict attributes = message.attributes();
        Payload payload = message.payload();
        if (attributes.heapSize() + payload.heapSize() - payload.length() <= MAX_UNCHECKED_BYTES) {
            return payload.length();
        }
        long bytes =
                SizeEstimator.encodedSizeOf(attributes.asMap())
                        + SizeEstimator.encodedSize(payload);
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    private Admission offer(Kind kind, int bytes, Sender sender) {
        long pending = output.pendingBytes();
        if (isCongested(pending) && kind != Kind.META_RESULT) {
            return offerWhileCongested(kind, bytes, sender.flowControlFor(session.id()));
        }
        if (reserveMemory(pending, bytes)) {
            return Admission.ACCEPTED;
        }
        // The refusal has shown that memory is short, which lowers the threshold of congestion.
        if (kind != Kind.RESULT && kind != Kind.META_RESULT && isCongested()) {
            slowConsumer().admit(sender.flowControlFor(session.id()), 0);
        }
        return Admission.NO_MEMORY;
    }

    private Admission offerWhileCongested(Kind kind, int bytes, FlowControlled sender) {
        SlowConsumerHandler handler = slowConsumer();
        boolean fits =
                kind == Kind.RESULT
                        ? handler.admitResult(sender, bytes)
                        : handler.admit(sender, bytes);
        Admission admission;
        if (!fits) {
            admission = Admission.QUEUE_FULL;
        } else if (!reserveMemory(output.pendingBytes(), bytes)) {
            admission = Admission.NO_MEMORY;
        } else {
            admission = handler.hasPaused(sender) ? Admission.SENDER_PAUSED : Admission.ACCEPTED;
        }
        if (kind.signalsOverload && (admission.isRefused() || isOverLimit())) {
            overloaded = true;
        }
        return admission;
    }

    private boolean reserveMemory(long pending, int bytes) {
        return isChargedToSession()
                ? memory.admits(pending, bytes, Use.TRAFFIC)
                : memory.admits(bytes, Use.TRAFFIC);
    }

    /** Returns whether the memory counts exactly this output, so it need not read it again. */
    private boolean isChargedToSession() {
        return !session.sharesQueue() && session.isOpen();
    }

    /** See {@link RouterSession#send}. */
    boolean send(ToClient message) {
        if (!session.isOpen()) {
            return true;
        }
        catchUp();
        boolean sent = output.send(message);
        if (isCongested(chargeQueued())) {
            slowConsumer().queued(message);
        }
        return sent;
    }

    /** Makes the session take part in its event loop's {@link FanOutQueue}. */
    public void setFanOutReceiver(FanOutQueue.Receiver receiver) {
        fanOutReceiver = receiver;
    }

    /** Sends the session's events that still wait in the {@link FanOutQueue}. */
    public void catchUp() {
        FanOutQueue fanOuts = session.loopState().fanOuts();
        if (!fanOuts.isEmpty() && fanOutReceiver != null) {
            fanOuts.catchUp(fanOutReceiver);
        }
    }

    /** Offers and sends an event after all earlier ones, or drops and counts it. */
    public void deliver(EncodedEvent event, FlowControlled publisher, RequestTrace trace) {
        catchUp();
        deliverNext(event, publisher, trace);
    }

    /** Like {@link #deliver}, for an event that no event in the {@link FanOutQueue} precedes. */
    public void deliverNext(EncodedEvent event, FlowControlled publisher, RequestTrace trace) {
        if (!session.isOpen()) {
            return;
        }
        Payload payload = event.event().payload();
        int bytes = payload.length();
        boolean mayBeLarge = event.mayBeLarge();
        SharedEncoding shared = mayBeLarge ? output.share(event) : null;
        int copiedBytes =
                mayBeLarge && shared == null ? Math.max(bytes, output.encodedLength(event)) : bytes;
        Admission admission =
                shared == null
                        ? offer(Kind.EVENT, copiedBytes, publisher)
                        : sendShared(shared, publisher);
        if (admission.isRefused() || (shared == null && !output.send(event))) {
            onEventsDropped(1);
            publisher.onEventLost();
            trace.step(TraceStep.Kind.DROPPED, session, admission.dropCause(), Payload.EMPTY);
            return;
        }
        trace.step(TraceStep.Kind.ROUTED, session, "", payload);
        if (isCongested(chargeQueued())) {
            slowConsumer().queued(bytes, publisher == session);
        }
    }

    /** Sends an event whose bytes are charged once, by the rules of {@link #offer}. */
    private Admission sendShared(SharedEncoding encoding, FlowControlled publisher) {
        FlowControlled sender = publisher.flowControlFor(session.id());
        if (isCongested() && !slowConsumer().admit(sender, encoding.bytes().length)) {
            return Admission.QUEUE_FULL;
        }
        SharedMessage reference = memory.tryShare(encoding, session.policy().memory(), output);
        if (reference != null) {
            return output.send(reference) ? Admission.ACCEPTED : Admission.QUEUE_FULL;
        }
        if (isCongested()) {
            slowConsumer().admit(sender, 0);
        }
        return Admission.NO_MEMORY;
    }

    public void setGapListener(GapListener listener) {
        gapListener = listener;
    }

    /** Counts events that the session did not get, and reports them to it as a gap. */
    public void onEventsDropped(int count) {
        session.counters().eventsDropped.add(count);
        session.countDrops(count);
        if (missedEvents == 0 && session.isOpen()) {
            gapTimer = session.loop().schedule(this::reportGap, GAP_REPORT_DELAY);
        }
        missedEvents += count;
    }

    private void reportGap() {
        gapTimer = null;
        if (session.isOpen() && !deferIfCongested(() -> session.loop().execute(this::reportGap))) {
            long missed = missedEvents;
            missedEvents = 0;
            gapListener.onEventsMissed(missed);
        }
    }

    /** Accounts for a message that was written directly to the output. */
    public void onQueued(Payload payload) {
        if (isCongested(chargeQueued()) && session.isOpen()) {
            slowConsumer().queued(payload.length(), false);
        }
    }

    /** Charges what was just queued, and returns the size of the queue. */
    private long chargeQueued() {
        long pending = output.pendingBytes();
        if (isChargedToSession()) {
            memory.onQueued(pending);
        } else {
            memory.onQueued();
        }
        return pending;
    }

    /** Pauses a callee if the in-process consumer of its progressive results asks for it. */
    public void applyBackPressure(long request, Sender sender) {
        CompletionStage<?> ready = output.backPressure(request).orElse(null);
        if (ready != null) {
            FlowControlled callee = sender.flowControlFor(session.id());
            callee.pause();
            ready.whenComplete((done, failure) -> callee.resumeLater());
        }
    }

    /**
     * If the queue is congested, runs a task once it has drained or the session has ended.
     *
     * @return {@code false} if the queue is not congested; the task is then never run
     */
    public boolean deferIfCongested(Runnable task) {
        boolean isCongested = isCongested();
        if (isCongested) {
            slowConsumer().whenDrained(task);
        }
        return isCongested;
    }

    /** Stops reading from a client that is not consuming its responses. */
    public void pauseInputIfCongested() {
        if (slowConsumer != null && isCongested()) {
            slowConsumer.pauseInput();
        }
    }

    /** Returns whether the session is likely to refuse a call. Thread-safe. */
    public boolean isOverloaded() {
        return overloaded;
    }

    /** Makes load balancers avoid the session until it drains or answers an invocation. */
    public void markOverloaded() {
        overloaded = true;
    }

    /** Ends the overload unless the outbound limit is still exceeded. */
    public void onInvocationRemoved() {
        if (overloaded && !isOverLimit()) {
            overloaded = false;
        }
    }

    /** Resumes the senders, because the client has caught up. */
    public void onDrained() {
        memory.onFreed();
        if (overloaded) { // avoids an unnecessary volatile write
            overloaded = false;
        }
        if (slowConsumer != null && !output.isThrottledRemotely()) {
            slowConsumer.reset();
            slowConsumer = null;
            memory.trim();
        }
    }

    /** Resumes the senders, because the session has ended. */
    void close() {
        if (gapTimer != null) {
            gapTimer.cancel();
        }
        if (slowConsumer != null) {
            slowConsumer.reset();
        }
    }

    boolean isCongested() {
        return isCongested(output.pendingBytes());
    }

    private boolean isCongested(long pending) {
        return exceeds(pending, session.limits().throttleBytes());
    }

    boolean isOverLimit() {
        return exceeds(output.pendingBytes(), session.limits().outboundBytes());
    }

    private boolean exceeds(long pending, long threshold) {
        return pending > threshold || (!session.sharesQueue() && memory.isCongested(pending));
    }

    private SlowConsumerHandler slowConsumer() {
        if (slowConsumer == null) {
            slowConsumer = new SlowConsumerHandler(session, memory);
        }
        return slowConsumer;
    }
}
