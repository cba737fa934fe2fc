package io.patchbay.core.dealer;

import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.Interception;
import io.patchbay.core.session.OutboundQueue.Kind;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SendFailure;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Result;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Predicate;

/**
 * The half of the call state machine that runs on the caller's event loop: dispatching, queueing,
 * rerouting, and sending results and the single final response. It hands off to {@link CalleeSide}.
 */
final class CallerSide {
    static final String CALLEE_LEFT = "the callee has left";

    private static final String TOO_LARGE = "the result exceeds the caller's maximum message size";

    private static final String SLOW = "the caller is not reading progressive results fast enough";

    private static final String QUEUE_FULL = "the call queue of the registration is full";
    private static final String CANNOT_QUEUE =
            "the callee has reached its concurrency limit and the call cannot be queued";

    /**
     * Added to the router's timeout so that a callee that enforces the timeout itself can respond
     * first.
     */
    private static final int TIMEOUT_GRACE_MILLIS = 1000;

    /**
     * Smaller invocation details count as part of the call, so that a full realm remains
     * manageable.
     */
    private static final int MAX_UNCHARGED_DETAILS_BYTES = 1024;

    private CallerSide() {}

    /** Records a new call as pending and schedules it. */
    static void start(PendingCall call, Payload payload) {
        call.callerState.calls().open(call);
        call.caller.counters().callsOpened.increment();
        schedule(call, payload);
    }

    /** Dispatches the call, or queues it if the callee is at its concurrency limit. */
    private static void schedule(PendingCall call, Payload payload) {
        if (!(call.callee instanceof LimitedCallee limited)) {
            call.callee.onCallStarted();
            deliver(call, payload);
        } else if (!call.callerState.calls().hasQueuedCalls() && limited.tryAcquire()) {
            deliver(call, payload);
        } else {
            enqueue(call, limited, payload);
        }
    }

    /** Dispatches the call to its callee. */
    private static void deliver(PendingCall call, Payload payload) {
        Callee callee = call.callee;
        RouterSession caller = call.caller;
        long timeout = call.timeoutMillis();
        call.receivesProgress = receivesProgress(call);
        long previousBytes = call.details.heapSize();
        call.details = callee.details(call, timeout);
        if (call.details.heapSize() - previousBytes > MAX_UNCHARGED_DETAILS_BYTES
                && !call.tryCharge(call.details)) {
            refuse(call, SessionMemory.EXHAUSTED);
            return;
        }
        if (!callee.forwardsTimeout()) {
            CallTimeout.start(call, timeout);
        } else if (caller.limits().enforcesTimeout(call.options.timeout())) {
            CallTimeout.start(call, timeout + TIMEOUT_GRACE_MILLIS);
        }
        boolean isReroutable =
                callee.supportsReroute() && callee.registration().hasMultipleTargets();
        if (callee.session().loopState().runsInline(caller) && !isReroutable) {
            CalleeSide.invoke(call, callee, payload);
            return;
        }
        Payload detached = payload.detach();
        if (isReroutable) {
            call.callerState.calls().savePayload(call, detached);
        }
        Runnable invoke = () -> CalleeSide.invoke(call, callee, detached);
        if (!callee.session().tryHandOff(caller, call.with(detached), invoke)) {
            refuse(call, HandOffMemory.EXHAUSTED);
        }
    }

    /** Fails a call that its callee has counted but not received. */
    private static void refuse(PendingCall call, String text) {
        call.callee.onCallEnded();
        fail(call, WampError.UNAVAILABLE, text);
    }

    /** Ignores the callee's features, because wampy.js sends progress without announcing it. */
    private static boolean receivesProgress(PendingCall call) {
        return call.options.receivesProgress()
                && call.caller.supports(ClientRole.CALLER, Feature.PROGRESSIVE_CALL_RESULTS);
    }

    /** Dispatches a further chunk of a progressive call. */
    static void continueCall(PendingCall call, boolean progress, Payload payload) {
        Callee callee = call.callee;
        call.callerState.calls().onContinuation(call);
        if (callee.session().loopState().runsInline(call.caller)) {
            CalleeSide.sendContinuation(call, callee, progress, payload);
        } else {
            Payload detached = payload.detach();
            Runnable send = () -> CalleeSide.sendContinuation(call, callee, progress, detached);
            if (!callee.session().tryHandOff(call.caller, call.with(detached), send)) {
                abort(call, WampError.UNAVAILABLE, HandOffMemory.EXHAUSTED);
            }
        }
    }

    /** Cancels the call at the request of its caller. */
    static void cancel(PendingCall call, CancelMode mode, Uri reason) {
        if (call.queue != null) {
            completeCanceled(call);
            return;
        }
        boolean isInterruptible =
                call.callee.session().supports(ClientRole.CALLEE, Feature.CALL_CANCELING);
        CancelMode effectiveMode = isInterruptible ? mode : CancelMode.SKIP;
        if (effectiveMode != CancelMode.KILL) {
            completeCanceled(call);
        }
        cancelInvocation(call, effectiveMode, reason);
    }

    /** Cancels the invocation, sending INTERRUPT if the mode and the callee allow it. */
    private static void cancelInvocation(PendingCall call, CancelMode mode, Uri reason) {
        Callee callee = call.callee;
        call.isPinned = true;
        callee.session()
                .handOff(call.caller, call, () -> CalleeSide.interrupt(call, callee, mode, reason));
    }

    private static void enqueue(PendingCall call, LimitedCallee busy, Payload payload) {
        if (!call.canBeQueued()) {
            reject(call, payload, WampError.UNAVAILABLE, CANNOT_QUEUE);
        } else if (!call.tryCharge(payload)) {
            reject(call, payload, WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        } else if (!busy.queue().add(call, payload.detach())) {
            reject(call, payload, WampError.UNAVAILABLE, QUEUE_FULL);
        } else {
            call.callerState.calls().markQueued(call, busy.queue());
            call.trace.step(
                    TraceStep.Kind.ROUTED,
                    busy.session(),
                    "queued, because the callee has reached its concurrency limit",
                    Payload.EMPTY);
            CallTimeout.start(call, call.timeoutMillis());
            Registration registration = busy.registration();
            registration.dispatchQueuedCalls(); // a permit may have been released concurrently
            if (!registration.canServeLater(call)) { // or the callee may have left
                busy.queue().rerouteMatching(busy, other -> other == call);
            }
        }
    }

    /** Dispatches a queued call to the callee whose permit it was assigned. */
    static void resume(PendingCall call, LimitedCallee available, Payload payload) {
        if (call.callerState.calls().dequeue(call)) {
            call.callee = available;
            deliver(call, payload);
        } else {
            available.onCallEnded();
        }
    }

    /** Reroutes a queued call whose callee has left. */
    static void onCalleeLeft(PendingCall call, Callee removedCallee, Payload payload) {
        if (call.callerState.calls().dequeue(call)) {
            reroute(call, removedCallee, payload, WampError.NO_SUCH_PROCEDURE, CALLEE_LEFT);
        }
    }

    /** Reroutes a call that its callee declined. */
    static void decline(PendingCall call, Callee decliner) {
        Payload payload = call.payload;
        String text = "no callee is available for the call";
        if (payload == null) {
            fail(call, WampError.NO_AVAILABLE_CALLEE, text);
        } else {
            reroute(call, decliner, payload, WampError.NO_AVAILABLE_CALLEE, text);
        }
    }

    /**
     * Reroutes the call if another callee can accept it without violating call order.
     *
     * @param error the error to report otherwise
     */
    static void reroute(
            PendingCall call, Callee failedCallee, Payload payload, Uri error, String text) {
        if (!call.callerState.calls().isOpen(call)) {
            return;
        }
        Speculation speculation = failedCallee.registration().speculation();
        Registration fallback = speculation == null ? null : speculation.fallback();
        // After any other error, the peer may have the best match.
        if (fallback != null && error.equals(WampError.NO_SUCH_PROCEDURE)) {
            fallBack(call, fallback, payload);
            return;
        }
        if (error.equals(WampError.NO_AVAILABLE_CALLEE) || speculation != null) {
            call.declinedBy(failedCallee);
        }
        Callee alternative = call.isPinned ? null : findAlternative(call, failedCallee);
        if (alternative == null
                && error.equals(WampError.NO_SUCH_PROCEDURE)
                && hasOtherCallee(call, failedCallee)) {
            reject(
                    call,
                    payload,
                    WampError.UNAVAILABLE,
                    "the callee has left, and another one cannot take the call in its order");
        } else if (alternative == null) {
            reject(call, payload, error, text);
        } else {
            call.callee = alternative;
            schedule(call, payload);
        }
    }

    /** The peers that a speculative registration lists need not have the procedure. */
    private static boolean hasOtherCallee(PendingCall call, Callee failedCallee) {
        Registration registration = failedCallee.registration();
        return registration.speculation() == null
                && registration.selectAlternative(
                                failedCallee, call.caller, call.options, any -> true)
                        != null;
    }

    /** Passes on a call that was offered to a peer without a matching registration. */
    private static void fallBack(PendingCall call, Registration fallback, Payload payload) {
        Callee callee;
        try {
            callee = fallback.select(call.caller, call.options);
        } catch (InvalidOptionException e) {
            fail(call, WampError.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
            return;
        }
        // A further offer is exempt from the ordering check, like a declined call.
        Predicate<Callee> isSuitable =
                fallback.speculation() == null ? call::canRerouteTo : call::isSupportedBy;
        if (callee == null || call.isPinned || !isSuitable.test(callee)) {
            fail(call, WampError.UNAVAILABLE, RemoteRegistrations.INCOMPLETE);
        } else {
            call.callee = callee;
            schedule(call, payload);
        }
    }

    /** Returns an available callee, otherwise a busy one to queue for, or {@code null}. */
    private static @Nullable Callee findAlternative(PendingCall call, Callee failedCallee) {
        Registration registration = failedCallee.registration();
        Predicate<Callee> isAvailable =
                callee -> callee.acceptsCalls() && call.canRerouteTo(callee);
        Predicate<Callee> isBusy = callee -> callee.isBusy() && call.canRerouteTo(callee);
        Callee available =
                registration.selectAlternative(
                        failedCallee, call.caller, call.options, isAvailable);
        return available == null
                ? registration.selectAlternative(failedCallee, call.caller, call.options, isBusy)
                : available;
    }

    /**
     * Fails the call, or returns it to the caller's node if it can still be rerouted from there.
     */
    private static void reject(PendingCall call, Payload payload, Uri error, String text) {
        if (!call.caller.isRemote() || call.isPinned) {
            fail(call, error, text);
        } else if (call.callerState.calls().close(call)) {
            cleanUp(call, error);
            returnToOrigin(call.caller, call.request, payload, error, text);
        }
    }

    /** Forwards the callee's final answer, or fails the call if the caller's queue is full. */
    static void forward(PendingCall call, Message received) {
        RouterSession caller = call.caller;
        if (!call.callerState.calls().isOpen(call)) {
            return;
        }

        var response =
                received instanceof Result result
                        ? CallInterception.result(call, result, false)
                        : CallInterception.error(call, (Message.Error) received);
        if (response == null) {
            return;
        }
        switch (caller.queue().offer(Kind.RESULT, response, call.callee)) {
            case ACCEPTED, SENDER_PAUSED -> complete(call, response, "");
            case QUEUE_FULL -> fail(call, WampError.UNAVAILABLE, SLOW);
            case NO_MEMORY -> fail(call, WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
    }

    /**
     * Sends the final response unless the call is already closed.
     *
     * @param cause why the router fails the call, or an empty string for the callee's response
     */
    private static void complete(PendingCall call, ToClient response, String cause) {
        RouterSession caller = call.caller;
        if (!call.callerState.calls().close(call)) {
            return;
        }
        cleanUp(call, response instanceof Message.Error failure ? failure.error() : null);
        if (call.trace.isActive()) {
            traceResponse(call, response, cause);
        }
        if (!caller.send(response)) {
            var failure = SendFailure.of(caller, TOO_LARGE);
            call.trace.step(TraceStep.Kind.DROPPED, failure.text());
            caller.send(CallErrors.of(call.request, failure.error(), failure.text()));
        }
    }

    private static void traceResponse(PendingCall call, ToClient response, String cause) {
        String outcome =
                response instanceof Message.Error failure ? failure.error().toString() : "result";
        Payload payload = response instanceof Message.WithPayload m ? m.payload() : Payload.EMPTY;
        call.trace.step(
                TraceStep.Kind.ANSWERED,
                call.callee.session(),
                cause.isEmpty() ? outcome : outcome + ": " + cause,
                payload);
    }

    /** Cancels a call whose caller's session has ended. */
    static void onCallerEnded(PendingCall call) {
        call.trace.step(
                TraceStep.Kind.DROPPED,
                call.callee.session(),
                "the caller has left",
                Payload.EMPTY);
        cleanUp(call, WampError.CANCELED);
        cancelInvocation(call, CancelMode.KILL_NO_WAIT, WampError.CANCELED);
    }

    /**
     * Releases the resources of a closed call and records its outcome.
     *
     * @param error the error that ended the call, or {@code null} after a result
     */
    private static void cleanUp(PendingCall call, @Nullable Uri error) {
        RouterSession caller = call.caller;
        call.callerState.calls().cleanUp(call);
        call.endSpan(error);
        caller.counters().callsClosed.increment();
        if (!caller.isRemote()) {
            long nanos = caller.loop().nanoTime() - call.startNanos;
            List<String> labels = caller.policy().counters().callLabels(error == null);
            caller.counters().callDurations.record(labels, nanos);
            caller.policy().monitor().onCallEnded(call.procedure, call.payloadBytes, nanos, error);
        }
        if (call.timeout != null) {
            call.timeout.stop();
        }
    }

    /** Completes the call with a cancellation error. */
    private static void completeCanceled(PendingCall call) {
        String text = "the call was canceled";
        complete(call, CallErrors.of(call.request, WampError.CANCELED, text), text);
    }

    /** Fails the call with a router error. */
    static void fail(PendingCall call, Uri error, String text) {
        call.caller.counters().rejected(error);
        complete(call, CallErrors.of(call.request, error, text), text);
    }

    /**
     * Returns an undeliverable call to the caller's node, which may retry it elsewhere, together
     * with the error to report if that fails. Sends only the error if the call is too large to
     * return.
     */
    static void returnToOrigin(
            RouterSession caller, long request, Payload payload, Uri error, String text) {
        caller.counters().callsUndeliverable.increment();
        if (!(caller.output() instanceof RemoteCallerNode origin
                && origin.returnCall(request, payload, error, text))) {
            caller.send(CallErrors.of(request, error, text));
        }
    }

    /** Fails the call with a router error and interrupts the callee. */
    static void abort(PendingCall call, Uri error, String text) {
        fail(call, error, text);
        cancelInvocation(call, CancelMode.KILL_NO_WAIT, error);
    }

    /** Fails the call with an interceptor's error, and interrupts the callee if it is running. */
    static void failIntercepted(
            PendingCall call, Interception.Rejected rejected, boolean isRunning) {
        Uri error = rejected.error();
        call.caller.counters().rejected(error);
        complete(
                call,
                new Message.Error(
                        Message.CALL, call.request, Dict.EMPTY, error, rejected.payload()),
                rejected.text());
        if (isRunning) {
            cancelInvocation(call, CancelMode.KILL_NO_WAIT, error);
        }
    }

    /** Sends a progressive result if the call is still open. */
    static void progress(PendingCall call, Result received) {
        RouterSession caller = call.caller;
        if (!call.callerState.calls().isOpen(call)) {
            return;
        }
        call.isPinned = true;
        Result result = CallInterception.result(call, received, true);
        if (result == null) {
            return;
        }
        Callee callee = call.callee;

        if (caller.queue().offer(Kind.PROGRESSIVE_RESULT, result, callee).isRefused()) {
            abort(call, WampError.UNAVAILABLE, SLOW);
        } else if (!caller.send(result)) {
            var failure = SendFailure.of(caller, TOO_LARGE);
            abort(call, failure.error(), failure.text());
        } else {
            caller.queue().applyBackPressure(call.request, callee);
            if (call.timeout != null) {
                call.timeout.restart();
            }
        }
    }
}
