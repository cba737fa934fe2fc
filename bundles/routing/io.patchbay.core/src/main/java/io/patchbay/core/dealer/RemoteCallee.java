package io.patchbay.core.dealer;

import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Payload;

import java.time.Duration;

/**
 * A callee on a peer node, reached through one proxy session. The peer selects the actual callee
 * and builds the invocation details.
 */
final class RemoteCallee extends Callee {
    private static final RegisterOptions OPTIONS = RegisterOptions.of(Dict.EMPTY);

    /** How long other targets are preferred after the peer could not deliver a call. */
    private static final long COOLDOWN_NANOS = Duration.ofMillis(100).toNanos();

    private final RemoteDealer.Proxy proxy;
    private volatile boolean hasCooldown;
    private volatile long cooldownDeadline;

    RemoteCallee(Registration registration, RemoteDealer.Proxy proxy) {
        super(registration, proxy.dealerSession(), OPTIONS, registration.tracksLoad());
        this.proxy = proxy;
    }

    @Override
    boolean acceptsCalls() {
        return super.acceptsCalls() && !(hasCooldown && now() < cooldownDeadline);
    }

    private long now() {
        return session().loop().nanoTime();
    }

    @Override
    void onCallRejected() {
        cooldownDeadline = now() + COOLDOWN_NANOS;
        hasCooldown = true;
    }

    @Override
    public FlowControlled flowControlFor(long caller) {
        return proxy.resultFlowControl(caller);
    }

    /**
     * Returns {@code true}, because the peer either enforces the timeout or forwards it to its
     * callee.
     */
    @Override
    boolean forwardsTimeout() {
        return true;
    }

    @Override
    boolean isRegistered() {
        return session().isOpen();
    }

    @Override
    Dict details(PendingCall call, long timeout) {
        Dict options = call.options.forwarded(call.receivesProgress, timeout);
        Speculation speculation = registration().speculation();
        if (speculation != null) {
            Dict offer = options.with(Dealer.SPECULATIVE, true);
            return speculation.isExact()
                    ? offer.with("match", MatchPolicy.EXACT.wireName())
                    : offer;
        }
        return registration().match() == MatchPolicy.EXACT
                ? options
                : options.with("match", registration().match().wireName())
                        .with(Dealer.PATTERN, registration().uri().toString());
    }

    @Override
    boolean send(PendingCall call, long invocation, Dict details, Payload payload) {
        return proxy.forward(call.caller, new Call(invocation, details, call.procedure, payload));
    }

    @Override
    void interrupt(PendingCall call, Dict options) {
        proxy.cancel(call.caller, call.invocation, options);
    }
}
