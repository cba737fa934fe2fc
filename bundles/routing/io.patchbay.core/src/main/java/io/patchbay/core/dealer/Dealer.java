package io.patchbay.core.dealer;

import static io.patchbay.core.dealer.CallerSide.CALLEE_LEFT;

import io.patchbay.api.permission.Action;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.RealmPeers;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RealmPolicy;
import io.patchbay.core.session.RequestSpans;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.trace.Span;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Cancel;
import io.patchbay.wamp.Message.Yield;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.ProtocolViolationException;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * The WAMP dealer of one realm. It performs no I/O and owns no thread: each method runs on the
 * event loop of the session passed to it and hands off to the other session's event loop as needed.
 *
 * <p>Specification: Basic Profile, "Remote Procedure Calls"; Advanced Profile, "Advanced RPC".
 */
public final class Dealer {
    /** Inter-node option that carries the registration pattern matched by a forwarded call. */
    static final String PATTERN = "pattern";

    /**
     * Inter-node option of a call whose node does not know which registration matches. The option
     * {@code match} then restricts it to an exact one.
     */
    static final String SPECULATIVE = "speculative";

    private static final String SHUTTING_DOWN = "the router is shutting down";

    private final RouteRegistry<Registration> registry;
    private final RemoteRegistrations remote;
    private final RegistrationTable registrations;
    private final Supplier<BuiltInProcedures> builtIns;

    /**
     * @param advertisingPeers supplies {@link RealmPeers#advertisingRealms}
     */
    public Dealer(
            RealmPolicy policy,
            RealmPeers peers,
            Supplier<RemoteDealer[]> advertisingPeers,
            RegistrationListener listener,
            Supplier<BuiltInProcedures> builtIns) {
        this.registry = new RouteRegistry<>(policy.uri());
        this.remote =
                new RemoteRegistrations(
                        registry, advertisingPeers, policy.memory().remoteRegistrations());
        this.registrations = new RegistrationTable(registry, remote, peers, listener);
        this.builtIns = builtIns;
    }

    /** Returns the local registrations, and the remote ones that are cached. */
    public UriRegistry<Registration> registry() {
        return registry;
    }

    /** Stops charging the routes of other nodes, because the realm is closing. */
    public void releaseMemory() {
        remote.releaseMemory();
    }

    /** Returns the number of registrations that have local callees. */
    public int registrationCount() {
        return registrations.localCount();
    }

    public RegistrationTable registrations() {
        return registrations;
    }

    /**
     * Handles a CALL with a new request ID: validates, authorizes, matches and invokes. The
     * response arrives through {@link #yield} or {@link #fail}.
     */
    public void call(DealerSession state, Call message) {
        RouterSession caller = state.session();
        Uri procedure = message.procedure();
        var validator = RequestValidator.of(caller, message);

        if (!validator.validateOrReject(procedure)
                || (builtIns.get().requiresCallGrant(procedure)
                        && !validator.authorizeOrReject(Action.CALL, procedure))) {
            return;
        }
        CallOptions options = CallOptions.of(message.options());
        requireAnnouncedFeatures(caller, message, options);

        if (options.disclosesMe()
                && !validator.authorizeDisclosureOrReject(
                        Action.DISCLOSE_CALLER, procedure, caller.policy().callerDisclosure())) {
            return;
        }
        if (caller.authorization().isDisclosedByAuthorizer(Action.CALL, procedure)
                && caller.policy().mayDiscloseCallers()) {
            options = options.withDisclosure();
        }
        String unavailable = unavailableReason(state, options);
        if (unavailable != null) {
            validator.reject(WampError.UNAVAILABLE, unavailable);
            return;
        }

        if (procedure.isReserved() && !caller.queue().hasRoomForMetaResult()) {
            validator.reject(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
            return;
        }
        Call accepted = validator.interceptOrReject(message);
        if (accepted == null || builtIns.get().tryHandle(caller, accepted)) {
            return;
        }
        Registration registration = registrations.find(procedure);
        if (remote.hasIncompletePeer() && !procedure.isReserved()) {
            try {
                registration = remote.speculate(procedure, registration, options);
            } catch (RemoteRegistrations.UnknownRoutesException e) {
                validator.reject(WampError.UNAVAILABLE, RemoteRegistrations.INCOMPLETE);
                return;
            }
        }
        Callee callee = registration == null ? null : registration.select(caller, options);
        if (callee == null) {
            String text = "no procedure '" + procedure + "' is registered";
            validator.reject(CallErrors.NO_CALLEE, WampError.NO_SUCH_PROCEDURE, text);
            return;
        }

        invoke(state, accepted, options, callee);
    }

    private static void invoke(
            DealerSession state, Call message, CallOptions options, Callee chosen) {
        Callee callee = chosen.registration().selectCapable(chosen, state.session(), options);
        if (callee == null) {
            String text =
                    "the callee does not support " + options.unsupportedFeature(chosen.session());
            RequestValidator.of(state.session(), message)
                    .reject(WampError.FEATURE_NOT_SUPPORTED, text);
            return;
        }
        RouterSession caller = state.session();
        Span.Kind kind = caller.isRemote() ? Span.Kind.SERVER : Span.Kind.CLIENT;
        Span span = RequestSpans.start(caller, kind, "call", message.procedure(), options.custom());
        var call =
                new PendingCall(
                        state,
                        message,
                        span == null ? options : options.withCustom(span.inject(options.custom())),
                        callee,
                        span);
        if (caller.memory().tryCharge(call.chargedBytes, Use.TRAFFIC)) {
            CallerSide.start(call, message.payload());
        } else {
            call.endSpan(WampError.UNAVAILABLE);
            RequestValidator.of(state.session(), message)
                    .reject(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
    }

    private static void requireAnnouncedFeatures(
            RouterSession caller, Call message, CallOptions options) {
        if (options.progress()
                && !caller.supports(ClientRole.CALLER, Feature.PROGRESSIVE_CALL_INVOCATIONS)) {
            throw new ProtocolViolationException(
                    "received a progressive CALL, but the feature was not announced by"
                            + " both client and router");
        }
        Passthru.check(caller, ClientRole.CALLER, options.custom(), message.payload());
    }

    /** Returns why the caller cannot start another call now, or {@code null} if it can. */
    private static @Nullable String unavailableReason(DealerSession state, CallOptions options) {
        PendingCalls calls = state.calls();
        SessionLimits limits = state.session().limits();
        if (state.session().context().isDraining()) {
            return SHUTTING_DOWN;
        }
        if (calls.size() >= limits.maxPendingCalls()) {
            return "pending call limit reached: this session has %s pending calls"
                    .formatted(calls.size());
        }
        if (options.customBytes() > 0 && calls.optionsBytes() > limits.outboundBytes()) {
            return "size limit exceeded: the options of this session's pending calls use %s bytes"
                    .formatted(calls.optionsBytes());
        }
        return null;
    }

    /**
     * Handles a call, or a further chunk of one, that another node has authorized and forwarded.
     * Runs on the event loop of the inter-node channel.
     */
    public void receive(DealerSession state, Call message) {
        PendingCall pending = state.calls().get(message.request());
        if (pending != null) {
            continueCall(pending, message);
        } else if (state.calls().recordRequestId(message.request())) {
            startForwardedCall(state, message);
        }
    }

    private void startForwardedCall(DealerSession state, Call message) {
        RouterSession caller = state.session();
        long request = message.request();
        if (caller.context().isDraining()
                || (caller.context().isHandingOver()
                        && !caller.realm().equals(RealmDirectory.MASTER))) {
            CallerSide.returnToOrigin(
                    caller, request, message.payload(), WampError.UNAVAILABLE, SHUTTING_DOWN);
            return;
        }
        CallOptions options = CallOptions.of(message.options());
        Registration registration = findForwardedRegistration(message, options);
        Callee callee = registration == null ? null : registration.selectLocal(caller, options);
        if (callee == null) {
            CallerSide.returnToOrigin(
                    caller, request, message.payload(), WampError.NO_SUCH_PROCEDURE, CALLEE_LEFT);
        } else {
            invoke(state, message, options, callee);
        }
    }

    /**
     * Reroutes a call that another node returned as undeliverable. Runs on the event loop of the
     * inter-node channel.
     */
    public void onCallReturned(DealerSession proxy, Message.Error rejection) {
        PendingCall call = proxy.invocations().complete(rejection.request());
        if (call != null) {
            String text = rejection.details().string("message", "");
            CalleeSide.returnForRerouting(
                    call, call.callee, rejection.payload(), rejection.error(), text);
        }
    }

    /**
     * Returns the registration selected by the forwarding node, even if there is a better local
     * match that it has not yet seen.
     */
    private @Nullable Registration findForwardedRegistration(Call message, CallOptions options) {
        if (message.options().bool(SPECULATIVE, false)) {
            Registration found =
                    message.options().string("match") == null
                            ? registrations.findInRegistry(message.procedure())
                            : registry.find(MatchPolicy.EXACT, message.procedure());
            return found == null || found.belongsToPeer(options) ? null : found;
        }
        String pattern = message.options().string(PATTERN);
        return pattern == null
                ? registry.find(MatchPolicy.EXACT, message.procedure())
                : registry.find(MatchPolicy.of(message.options()), Uri.of(pattern));
    }

    /** Cancels a call forwarded by another node. */
    public void receive(DealerSession state, Cancel message) {
        PendingCall call = state.calls().get(message.request());
        if (call != null) {
            String reason = message.options().string("reason", WampError.CANCELED.toString());
            CallerSide.cancel(call, CancelMode.of(message.options()), Uri.of(reason));
        }
    }

    /**
     * Handles a CALL that continues a pending progressive call.
     *
     * <p>Specification: Advanced Profile, "Progressive Call Invocations".
     */
    public void continueCall(PendingCall call, Call message) {
        if (!call.expectsMore || !call.procedure.equals(message.procedure())) {
            throw new ProtocolViolationException(
                    "request id " + message.request() + " is in use by a pending call");
        }
        try {
            call.expectsMore = CallOptions.isProgress(message.options());
            Payload payload = CallInterception.continuation(call, message.payload());
            if (payload != null) {
                CallerSide.continueCall(call, call.expectsMore, payload);
            }
        } catch (InvalidOptionException e) {
            CallerSide.abort(call, WampError.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        }
    }

    /** Handles a callee's YIELD. */
    public void yield(DealerSession callee, Yield message) {
        CalleeSide.onYield(callee, message);
    }

    /** Handles a callee's ERROR response to an invocation. */
    public void fail(DealerSession callee, Message.Error message) {
        CalleeSide.onError(callee, message);
    }

    /**
     * Fails the call of an invocation whose response cannot be forwarded.
     *
     * @param isProgress whether the callee is still running, and must be interrupted
     */
    public void refuseResponse(
            DealerSession callee, long invocation, boolean isProgress, Uri error, String text) {
        CalleeSide.refuseResponse(callee, invocation, isProgress, error, text);
    }

    /** Fails a call if it is pending, and interrupts its callee. */
    public void abort(DealerSession state, long request, Uri error, String text) {
        PendingCall call = state.calls().get(request);
        if (call != null) {
            CallerSide.abort(call, error, text);
        } else {
            builtIns.get().cancel(state.session(), request);
        }
    }

    public void cancel(DealerSession state, Cancel message) {
        RouterSession caller = state.session();
        CancelMode mode = CancelMode.of(message.options());
        PendingCall call = state.calls().get(message.request());
        if (call == null) {
            builtIns.get().cancel(caller, message.request());
            return;
        }
        RequestTrace.of(caller, Message.CANCEL, call.request, call.procedure)
                .step(TraceStep.Kind.RECEIVED, "");
        CallerSide.cancel(call, mode, WampError.CANCELED);
    }

    /**
     * Cancels a call as the end of the caller's session would, so that the call canceling feature
     * is not required.
     */
    public void abandon(DealerSession state, long request) {
        PendingCall call = state.calls().get(request);
        if (call != null) {
            CallerSide.cancel(call, CancelMode.KILL_NO_WAIT, WampError.CANCELED);
        } else {
            builtIns.get().cancel(state.session(), request);
        }
    }

    /** Fails and cancels the calls that a proxy has forwarded to a node that is unreachable. */
    public void abortInvocations(DealerSession proxy) {
        Dict options = Dict.of("mode", CancelMode.KILL_NO_WAIT.wireName());
        proxy.invocations()
                .drain(
                        call -> {
                            call.callee.interrupt(call, options);
                            CalleeSide.onCalleeEnded(call);
                        });
    }

    /** Fails the calls of a caller whose node is unreachable, and interrupts their callees. */
    public void abortCalls(DealerSession remoteCaller) {
        for (PendingCall call : remoteCaller.calls().snapshot()) {
            CallerSide.abort(call, WampError.CANCELED, "the caller's node was unreachable");
        }
    }

    /**
     * Removes the registrations, fails the invocations and cancels the calls of a session that has
     * ended.
     */
    public void leave(DealerSession state) {
        state.session().releaseAll(state.registrations(), registrations::leave);
        state.invocations().drain(CalleeSide::onCalleeEnded);
        state.calls().drain(state.session(), CallerSide::onCallerEnded);
    }
}
