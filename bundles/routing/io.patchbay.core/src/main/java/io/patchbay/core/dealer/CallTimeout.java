package io.patchbay.core.dealer;

import io.patchbay.core.runtime.TimerWheel;
import io.patchbay.wamp.WampError;

/** The router-side timeout of one call. Confined to the caller's event loop. */
final class CallTimeout extends TimerWheel.Deadline {
    private final PendingCall call;
    private final long millis;

    private CallTimeout(PendingCall call, long millis) {
        this.call = call;
        this.millis = millis;
        call.caller.counters().timeoutsPending.increment();
        wheel().schedule(this, millis);
    }

    /** Starts the timer if the call has a timeout and no timer yet. */
    static void start(PendingCall call, long millis) {
        if (millis > 0 && call.timeout == null) {
            call.timeout = new CallTimeout(call, millis);
        }
    }

    private TimerWheel wheel() {
        return call.caller.loopState().deadlines();
    }

    /** Restarts the timer after a progressive result. */
    void restart() {
        wheel().cancel(this);
        wheel().schedule(this, millis);
    }

    void stop() {
        wheel().cancel(this);
        call.caller.counters().timeoutsPending.decrement();
    }

    @Override
    protected void expire() {
        call.caller.loopState().runOrQueue(call.caller.realm(), this::abort);
    }

    /** A result that was queued before may have ended the call, or restarted the timer. */
    private void abort() {
        if (!isSet() && call.callerState.calls().isOpen(call)) {
            call.caller.counters().callsTimedOut.increment();
            CallerSide.abort(call, WampError.TIMEOUT, "the call timed out after " + millis + " ms");
        }
    }
}
