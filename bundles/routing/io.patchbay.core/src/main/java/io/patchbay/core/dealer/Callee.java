package io.patchbay.core.dealer;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.runtime.Sender;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.Feature;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message.Interrupt;
import io.patchbay.wamp.Message.Invocation;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** A session's membership in a registration. Thread-safe unless noted otherwise. */
public class Callee implements CallTarget, Sender {
    private final Registration registration;
    private final DealerSession state;

    /** Whether the callee requested caller disclosure. */
    final boolean disclosesCaller;

    /** Whether the callee requested the caller's full session details. */
    final boolean disclosesSession;

    /** Whether the callee requested the routing options of calls. */
    final boolean isRelay;

    private final boolean forwardsTimeout;
    private final boolean supportsReroute;
    private final @Nullable AtomicInteger load;
    private long registeredMicros;

    /** Ascends in the registration's {@link CalleeList}. Guarded by the registry entry lock. */
    long sequence;

    /**
     * @param options the options of the REGISTER message
     * @param trackLoad whether to count in-flight calls
     */
    Callee(
            Registration registration,
            DealerSession state,
            RegisterOptions options,
            boolean trackLoad) {
        this.registration = registration;
        this.state = state;
        this.disclosesCaller = options.disclosesCaller();
        this.disclosesSession = options.disclosesSession();
        this.isRelay = options.isRelay();
        this.forwardsTimeout =
                options.forwardsTimeout()
                        && state.session().supports(ClientRole.CALLEE, Feature.CALL_TIMEOUT);
        this.supportsReroute = state.session().supports(ClientRole.CALLEE, Feature.CALL_REROUTE);
        this.load = trackLoad ? new AtomicInteger() : null;
    }

    public Registration registration() {
        return registration;
    }

    DealerSession state() {
        return state;
    }

    public RouterSession session() {
        return state.session();
    }

    /** Returns whether the grants allow the registration and the disclosure that it requested. */
    public boolean isGrantedBy(SessionPermissions permissions) {
        Predicate<Action> isGranted =
                action -> permissions.isGranted(action, registration.uri(), registration.match());
        return isGranted.test(Action.REGISTER)
                && (!disclosesCaller || isGranted.test(Action.DISCLOSE_CALLER))
                && (!disclosesSession || isGranted.test(Action.DISCLOSE_SESSION_INFO));
    }

    /** Returns whether the callee enforces call timeouts itself. */
    boolean forwardsTimeout() {
        return forwardsTimeout;
    }

    /** Returns the logical registration time, in epoch microseconds. */
    long registeredMicros() {
        return registeredMicros;
    }

    /** Sets the registration time. Must be called before other threads can see this callee. */
    void setRegisteredMicros(long micros) {
        registeredMicros = micros;
    }

    /**
     * Returns whether the callee may decline a call to have it rerouted.
     *
     * <p>Specification: Advanced Profile, "Call Re-Routing".
     */
    boolean supportsReroute() {
        return supportsReroute && state.session().policy().isEnabled(Feature.CALL_REROUTE);
    }

    /** Returns whether the callee has reached its concurrency limit. */
    boolean isBusy() {
        return false;
    }

    /** Returns whether the callee is likely to accept a call. */
    boolean acceptsCalls() {
        return session().isOpen() && !session().queue().isOverloaded();
    }

    @Override
    public Callee calleeFor(RouterSession caller) {
        return this;
    }

    /** Returns the target of back-pressure when the caller reads results too slowly. */
    @Override
    public FlowControlled flowControlFor(long caller) {
        return state.session();
    }

    /** Records that a call could not be delivered. Runs on the callee's event loop. */
    void onCallRejected() {}

    /** Returns whether the session still has this registration. Runs on the callee's event loop. */
    boolean isRegistered() {
        return state.registrations().get(registration.id()) == this;
    }

    /**
     * Builds the {@code INVOCATION.Details}, except for {@code progress}. Runs on the caller's
     * event loop.
     *
     * @param timeout the call timeout in milliseconds, or 0 for none
     */
    Dict details(PendingCall call, long timeout) {
        return InvocationDetails.of(call, timeout);
    }

    /**
     * Sends an INVOCATION for a call or a further chunk of it. Runs on the callee's event loop.
     *
     * @return {@code false} if the message exceeds the callee's size limit
     */
    boolean send(PendingCall call, long invocation, Dict details, Payload payload) {
        return state.session()
                .send(new Invocation(invocation, registration.id(), details, payload));
    }

    /** Sends INTERRUPT. Runs on the callee's event loop. */
    void interrupt(PendingCall call, Dict options) {
        state.session().send(new Interrupt(call.invocation, options));
    }

    @Override
    public int load() {
        return load == null ? 0 : load.get();
    }

    /** Counts a call as in flight until {@link #onCallEnded} is called. */
    void onCallStarted() {
        if (load != null) {
            load.incrementAndGet();
        }
    }

    /** Returns whether in-flight calls are counted. */
    boolean tracksLoad() {
        return load != null;
    }

    /**
     * Returns whether canceling in this mode frees the callee immediately. A callee that receives
     * no INTERRUPT is still working on the call.
     */
    final boolean isFreedBy(CancelMode mode) {
        return !tracksLoad()
                || (mode != CancelMode.SKIP
                        && state.session().supports(ClientRole.CALLEE, Feature.CALL_CANCELING));
    }

    void onCallEnded() {
        if (load != null) {
            load.decrementAndGet();
        }
    }
}
