package io.patchbay.core.session;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The state of an {@link OutboundQueue} while it is congested. Confined to the session's event
 * loop.
 *
 * <ul>
 *   <li>Back-pressure: senders are paused while the client reads at least {@link
 *       io.patchbay.core.runtime.SessionLimits#throttleBytes} per {@link #MAX_THROTTLE_TIME}. A
 *       large message earns the time to read it at that rate. A slower client is left behind, so
 *       that it cannot set the pace for everyone else.
 *   <li>Admission: the outbound limit plus the largest message fits, and a capped excess. Messages
 *       that do not fit are refused, as are those that {@link SessionMemory} has no room for.
 *   <li>Liveness: a client over the limit is closed once it has read nothing for {@link
 *       io.patchbay.core.runtime.SessionLimits#slowConsumerTimeout}.
 * </ul>
 */
final class SlowConsumerHandler {
    private static final Duration MAX_THROTTLE_TIME = Duration.ofMillis(250);

    // The following factors are multiples of the outbound limit.

    /** Caps the excess of a client that is left behind, and of a cluster channel. */
    private static final long BACKLOG_FACTOR = 16;

    /** Caps the excess while senders are paused: each may have had a message in flight. */
    private static final long BURST_FACTOR = 128;

    /** Above this, results pause their callee and the caller's further requests. */
    private static final long RESULTS_FACTOR = 8;

    /** Caps how far replies that cannot be refused may exceed the admitted excess. */
    private static final long UNRESERVED_FACTOR = 4;

    /** Multiplies the stall timeout while only the last queued message exceeds the limit. */
    private static final long SINGLE_MESSAGE_TIMEOUTS = 6;

    /** An estimate of a message's size without its payload. */
    private static final int HEADER_BYTES = 64;

    private final RouterSession session;
    private final SessionOutput sessionOutput;
    private final SessionMemory memory;
    private final Set<FlowControlled> pausedSenders = new LinkedHashSet<>();
    private final List<Runnable> drainTasks = new ArrayList<>(0);
    private EventLoopExecutor.@Nullable Timer throttleTimer;
    private boolean throttleExpired;
    private boolean inputPaused;
    private boolean overflowed;

    /** The bytes for whose reading time the senders may still be paused. */
    private long credit;

    /**
     * Bytes that a paused client must still read before the router resumes reading its requests.
     */
    private long heldBytes;

    private long lastPending;
    private long lastWritten;
    private long lastProgressNanos;
    private long largest;

    /** The part of the excess that has been admitted. */
    private long reserved;

    // Upper estimates of what is queued: in all by this session, as results, as other replies.
    private long ownBytes;
    private long resultBytes;
    private long replyBytes;

    SlowConsumerHandler(RouterSession session, SessionMemory memory) {
        this.session = session;
        this.sessionOutput = session.output();
        this.memory = memory;
        this.lastWritten = sessionOutput.writtenBytes();
        this.lastProgressNanos = session.loop().nanoTime();
    }

    /** Applies back-pressure to the sender and returns whether its payload fits in the queue. */
    boolean admit(FlowControlled sender, int bytes) {
        onOverflow();
        throttle(sender);
        return tryReserve(bytes);
    }

    /** Like {@link #admit}, but pauses the callee late, because it serves other callers too. */
    boolean admitResult(FlowControlled callee, int bytes) {
        onOverflow();
        if (sessionOutput.isThrottledRemotely()
                || sessionOutput.pendingBytes() > times(RESULTS_FACTOR)) {
            throttle(callee);
        }
        // Results have some room of their own, so that a backlog of events does not fail calls.
        return tryReserve(bytes) || charge(bytes) - reserved <= times(UNRESERVED_FACTOR) / 2;
    }

    /** Accounts for a message that was just queued. */
    void queued(Message.ToClient message) {
        switch (message) {
            case Message.Invocation m -> queued(m.payload().length(), false);
            case Message.Result m -> queued(m.payload().length(), true);
            default -> {
                replyBytes += Math.max(0, sessionOutput.pendingBytes() - lastPending);
                queued(message instanceof Message.Error m ? m.payload().length() : 0, false);
            }
        }
    }

    /**
     * Accounts for a payload that was just queued.
     *
     * @param requested whether it results from a request of this client
     */
    void queued(int bytes, boolean requested) {
        long pending = sessionOutput.pendingBytes();
        long size = Math.max(bytes, pending - lastPending);
        lastPending = pending;
        largest = Math.max(largest, bytes);
        ownBytes += bytes + HEADER_BYTES;
        if (requested) {
            resultBytes += size;
        }
        if (!throttleExpired) {
            credit = Math.max(credit, size);
        }
        if (!tryReserve(0) && charge(0) - reserved > times(UNRESERVED_FACTOR)) {
            session.closeSlowConsumerLater("the outbound queue is full");
        }
    }

    /** Records that a message arrived while the queue was already over the limit. */
    private void onOverflow() {
        overflowed |= session.queue().isOverLimit();
    }

    private boolean tryReserve(int bytes) {
        scheduleCheck();
        boolean isBacklog = throttleExpired || session.sharesQueue();
        if (excess(bytes) > times(isBacklog ? BACKLOG_FACTOR : BURST_FACTOR)) {
            return false;
        }
        long missing = charge(bytes) - reserved;
        if (missing > 0) {
            MemoryPolicy share =
                    throttleExpired ? MemoryPolicy.SESSION_BACKLOG : MemoryPolicy.SESSION_BURST;
            if (reserved + missing > session.context().bytesOf(share)) {
                return false;
            }
            reserved += missing;
        }
        return true;
    }

    /** Returns how far the queue would exceed the outbound limit with one more payload. */
    private long excess(int bytes) {
        return Math.max(
                0, sessionOutput.pendingBytes() + bytes - Math.max(largest, bytes) - times(1));
    }

    /** Returns this session's share of the {@link #excess}. */
    private long charge(int bytes) {
        return session.sharesQueue() ? Math.min(excess(bytes), ownBytes + bytes) : excess(bytes);
    }

    private long times(long factor) {
        return factor * session.limits().outboundBytes();
    }

    boolean hasPaused(FlowControlled sender) {
        return pausedSenders.contains(sender);
    }

    /** Pauses a sender to the congested session, unless the throttle period has expired. */
    private void throttle(FlowControlled sender) {
        if (session.isOpen()
                && (!throttleExpired || sessionOutput.isThrottledRemotely())
                && pausedSenders.add(sender)) {
            sender.pause();
            memory.onSenderPaused();
        }
    }

    /**
     * Stops reading from a client that does not read its responses. Events and invocations do not
     * count: a client that finishes a write before it reads again would deadlock.
     */
    void pauseInput() {
        if (!inputPaused
                && session.isOpen()
                && (replyBytes > session.limits().throttleBytes()
                        || resultBytes > times(RESULTS_FACTOR))) {
            inputPaused = true;
            heldBytes = sessionOutput.pendingBytes();
            sessionOutput.pause();
        }
    }

    private void resumeInput() {
        if (inputPaused) {
            inputPaused = false;
            replyBytes = 0;
            resultBytes = 0;
            sessionOutput.resume();
        }
    }

    /** Runs a task once the outbound queue is no longer congested or the session has ended. */
    void whenDrained(Runnable task) {
        drainTasks.add(task);
    }

    private void scheduleCheck() {
        if (throttleTimer == null) {
            throttleTimer = session.loop().schedule(this::checkProgress, MAX_THROTTLE_TIME);
        }
    }

    private void checkProgress() {
        throttleTimer = null;
        if (!session.isOpen()) {
            reset();
            return;
        }
        long written = sessionOutput.writtenBytes();
        long pending = sessionOutput.pendingBytes();
        long read = Math.max(0, written - lastWritten);
        long now = session.loop().nanoTime();
        // A paused client may be blocked in a write, and unable to read through no fault of its
        // own.
        if (read > 0
                || pending < lastPending
                || session.isPaused()
                || !(inputPaused || session.queue().isOverLimit())) {
            lastProgressNanos = now;
        }
        lastWritten = written;
        lastPending = pending;
        ownBytes = Math.min(ownBytes, pending);
        resultBytes = Math.min(resultBytes, pending);
        replyBytes = Math.min(replyBytes, pending);
        heldBytes -= read;
        if (heldBytes <= 0) {
            resumeInput();
        }
        reserved = Math.min(reserved, charge(0));
        updateCredit(read, pending);
        if (!session.queue().isCongested()) {
            session.queue().onDrained();
            return;
        }
        scheduleCheck();
        long timeouts = overflowed || inputPaused || reserved > 0 ? 1 : SINGLE_MESSAGE_TIMEOUTS;
        if (now - lastProgressNanos
                >= timeouts * session.limits().slowConsumerTimeout().toNanos()) {
            session.closeSlowConsumer("the client read nothing within slow.consumer.timeout");
        }
    }

    private void updateCredit(long read, long pending) {
        long expected = session.limits().throttleBytes();
        credit =
                Math.min(
                        Math.max(0, credit - expected) + read,
                        Math.max(expected, Math.min(pending, largest + times(1))));
        throttleExpired = credit < expected;
        if (throttleExpired && !sessionOutput.isThrottledRemotely()) {
            resumeSenders();
        }
    }

    /** Resumes all senders after the queue has drained or the session has ended. */
    void reset() {
        resumeSenders();
        resumeInput();
        if (throttleTimer != null) {
            throttleTimer.cancel();
            throttleTimer = null;
        }
        reserved = 0;
        List<Runnable> ready = List.copyOf(drainTasks);
        drainTasks.clear();
        ready.forEach(Runnable::run);
    }

    private void resumeSenders() {
        pausedSenders.forEach(FlowControlled::resumeLater);
        pausedSenders.clear();
    }
}
