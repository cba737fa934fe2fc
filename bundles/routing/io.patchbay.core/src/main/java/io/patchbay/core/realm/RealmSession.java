package io.patchbay.core.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.broker.BrokerSession;
import io.patchbay.core.broker.MissedEvents;
import io.patchbay.core.dealer.Dealer;
import io.patchbay.core.dealer.DealerSession;
import io.patchbay.core.dealer.PendingCall;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.OutboundQueue;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.AttributeLimitException;
import io.patchbay.wamp.codec.ProtocolViolationException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A session's membership in a realm. Checks the client's messages for request ID order and disabled
 * features, then dispatches them to the broker or dealer. Confined to the session's event loop.
 */
public final class RealmSession implements OutboundQueue.GapListener {
    /** Number of ended progressive calls whose late parts are recognized. */
    private static final int MAX_ENDED_PROGRESSIVE_CALLS = 10_000;

    /** Bypasses the dealer, so that it needs no grant and no plug-in sees the credential. */
    private static final Uri RENEW = Uri.of("wamp.session.renew");

    private final RouterSession session;
    private final Realm realm;
    private final BrokerSession brokerSession;
    private final DealerSession dealerSession;
    private final RequestQueue requestQueue;
    private long lastRequest;

    /** Whether the session has subscribed or registered since its last call. */
    private boolean hasNewRoutes;

    /** Whether the request queue waits for other nodes to apply the session's routes. */
    private boolean awaitsRoutes;

    /** The task that applies changes of the realm or the user, while it is queued. */
    @Nullable ReauthorizationTask reauthorization;

    /** Created by the first progressive call. */
    private @Nullable ProgressiveCallTracker progressiveCalls;

    /** Null unless the session has a connection and a credential that expires. */
    private @Nullable Consumer<Message.Call> renewal;

    public RealmSession(Realm realm, RouterSession session) {
        this.realm = realm;
        this.session = session;
        this.brokerSession = new BrokerSession(session);
        this.dealerSession = new DealerSession(session);
        this.requestQueue = new RequestQueue(session);
    }

    Realm realm() {
        return realm;
    }

    /** Thread-safe. */
    public RouterSession session() {
        return session;
    }

    BrokerSession brokerSession() {
        return brokerSession;
    }

    public DealerSession dealerSession() {
        return dealerSession;
    }

    /** Joins the realm. Must be called before any message is handled. */
    public void join() {
        session.chargeSession();
        session.queue().setGapListener(this);
        session.queue().setFanOutReceiver(brokerSession);
        realm.add(this);
        if (!session.isTrusted()) {
            session.counters().sessionsOpened.increment();
        }
        RequestTrace.of(session, 0, 0, null).step(TraceStep.Kind.JOINED, "");
        realm.meta().onJoined(session);
        realm.listener().joined(session);
    }

    @Override
    public void onEventsMissed(long count) {
        Message.Publish gap = MissedEvents.gapEvent(realm.peers().localNodeName(), count);
        realm.broker().deliverTo(brokerSession, gap);
    }

    /** Leaves the realm and releases all subscriptions, registrations and calls. Idempotent. */
    public void end() {
        if (!session.isOpen()) {
            return;
        }
        realm.remove(this);
        requestQueue.clear();
        session.close(
                () -> {
                    realm.broker().leave(brokerSession);
                    realm.dealer().leave(dealerSession);
                });
        if (!session.isTrusted()) {
            session.counters().sessionsClosed.increment();
        }
        if (!session.areLeaveEventsSuppressed()) {
            realm.listener().left(session);
        }
    }

    /** Sets the handler of the session's calls of {@code wamp.session.renew}. */
    public void setRenewal(Consumer<Message.Call> handler) {
        renewal = handler;
    }

    /** Revokes the subscriptions and registrations that the session's grants no longer allow. */
    public void reauthorize() {
        ReauthorizationTask.start(this);
    }

    /** Revokes a subscription and returns whether the session had it. */
    public boolean revokeSubscription(long id, @Nullable String reason) {
        return realm.broker().revoke(brokerSession, id, reason);
    }

    /** Revokes a registration and returns whether the session had it. */
    public boolean revokeRegistration(long id, @Nullable String reason) {
        return realm.dealer().registrations().revoke(dealerSession, id, reason);
    }

    /**
     * Handles a client message, deferring it while an earlier one waits.
     *
     * @throws ProtocolViolationException if the message is not allowed in an established session
     */
    public void handle(Message message) {
        if (isResponse(message)) {
            process(message);
            return;
        }
        if (defer(message)) {
            return;
        }
        SessionPermissions permissions = session.permissions();
        if (permissions.requiresAsyncCheck()) {
            authorizeAndProcess(message, permissions);
        } else {
            process(message);
        }
    }

    /**
     * Queues a request if it has to wait, and returns whether it does. It waits for the first of
     * these that applies, and is then handled again:
     *
     * <ul>
     *   <li>an earlier request that waits, so that their order is kept;
     *   <li>the other nodes to learn the session's new routes;
     *   <li>the event logs to restart, if its event must be recorded;
     *   <li>the realm directory to return, while the realm is suspended;
     *   <li>a missing authorizer, if it comes from a router component.
     * </ul>
     *
     * <p>Afterwards, {@link #authorizeAndProcess} may wait for the decision of a dynamic
     * authorizer.
     */
    private boolean defer(Message message) {
        if (requestQueue.isWaiting()) {
            requestQueue.add(message, this::handle);
            return true;
        }
        if (hasNewRoutes
                && message instanceof Message.Call call
                && !isRenewal(call)
                && deferUntilRoutesApplied(message)) {
            return true;
        }
        if (message instanceof Message.Publish publish && deferUntilHistoryWritable(publish)) {
            return true;
        }
        SessionPermissions permissions = session.permissions();
        if (permissions instanceof SuspendedSecurity.Permissions suspended
                && suspended.requiresAsyncCheck()) {
            requestQueue.await(suspended.resumed(), message, this::handle);
            return true;
        }
        if (!permissions.requiresAsyncCheck() && awaitsAuthorizers(message)) {
            requestQueue.await(session.context().authorizersAvailable(), message, this::handle);
            return true;
        }
        return false;
    }

    /**
     * Fails the request or call of a message whose options or details are too large.
     *
     * @throws ProtocolViolationException if the message belongs to neither
     */
    public void refuseOversized(Message message) {
        if (requestQueue.isWaiting() && !isResponse(message)) {
            requestQueue.add(message, this::refuseOversized);
            return;
        }
        Dealer dealer = realm.dealer();
        Uri error = WampError.PAYLOAD_SIZE_EXCEEDED;
        String text = AttributeLimitException.TEXT;
        switch (message) {
            case Message.Call m -> refuseCall(m, error, text);
            case Message.Request m -> reject(checkRequestId(m), error, text);
            case Message.Yield m ->
                    dealer.refuseResponse(
                            dealerSession, m.request(), !completesCall(m), error, text);
            case Message.Error m ->
                    dealer.refuseResponse(
                            dealerSession, checkRequestType(m).request(), false, error, text);
            case Message.Cancel m -> dealer.abort(dealerSession, m.request(), error, text);
            default -> throw new ProtocolViolationException(text);
        }
    }

    private void refuseCall(Message.Call message, Uri error, String text) {
        boolean isContinuation = trackProgressiveCall(message);
        if (dealerSession.calls().get(message.request()) != null) {
            realm.dealer().abort(dealerSession, message.request(), error, text);
        } else if (isContinuation || isLateContinuation(message)) {
            session.counters().lateCallPartsDropped.increment();
        } else {
            reject(checkRequestId(message), error, text);
        }
    }

    /**
     * Defers a call until the other nodes have the session's routes, so that the events and calls
     * that it causes on any node find them. Returns whether the call was deferred.
     */
    private boolean deferUntilRoutesApplied(Message call) {
        hasNewRoutes = false;
        CompletableFuture<Void> applied = realm.peers().whenRoutesApplied();
        if (applied.isDone()) {
            return false;
        }

        awaitsRoutes = true;
        requestQueue.await(
                applied,
                call,
                detached -> {
                    awaitsRoutes = false;
                    handle(detached);
                });
        return true;
    }

    /** Defers a publication while the event logs restart. Returns whether it was deferred. */
    private boolean deferUntilHistoryWritable(Message.Publish publish) {
        CompletableFuture<Void> writable = realm.broker().history().whenWritable(publish.topic());
        if (writable.isDone()) {
            return false;
        }

        requestQueue.await(writable, publish, this::handle);
        return true;
    }

    /**
     * Handles the messages that wait for other nodes, as a single node would already have done.
     * Called just before {@link #end} if the client leaves, because its routes no longer matter.
     */
    public void flush() {
        while ((awaitsRoutes || requestQueue.awaitsTurn()) && session.isOpen()) {
            requestQueue.drain();
        }
    }

    /**
     * Returns whether a request waits for a missing authorizer instead of being refused. Router
     * components register and subscribe only once, so a refusal would outlast the repair.
     */
    private boolean awaitsAuthorizers(Message message) {
        boolean addsRoute =
                (message instanceof Message.Register register && !register.procedure().isReserved())
                        || (message instanceof Message.Subscribe subscribe
                                && !subscribe.topic().isReserved());
        return addsRoute
                && session.isTrusted()
                && !session.context().authorizersAvailable().isDone();
    }

    /** Cancels a call of an in-process client, after any requests that await authorization. */
    public void abandonCall(long request) {
        if (requestQueue.isWaiting()) {
            requestQueue.add(() -> abandonCall(request));
        } else {
            realm.dealer().abandon(dealerSession, request);
        }
    }

    private void authorizeAndProcess(Message message, SessionPermissions permissions) {
        AuthorizationRequest request = authorizationRequest(message);
        CompletableFuture<AuthorizerDecision> decision =
                request == null ? null : permissions.askAuthorizer(request);
        if (request == null || decision == null) {
            process(message);
        } else if (decision.isDone()) {
            session.authorization().runAuthorized(request, decision.join(), () -> process(message));
        } else {
            requestQueue.await(
                    decision,
                    message,
                    detached ->
                            session.authorization()
                                    .runAuthorized(
                                            request, decision.join(), () -> process(detached)));
        }
    }

    /**
     * Returns whether the message is a callee response. These bypass the queue: they need no
     * authorization, and the pending authorization may depend on them.
     */
    private static boolean isResponse(Message message) {
        return message instanceof Message.Yield || message instanceof Message.Error;
    }

    /**
     * Charges a message from a transport to the rate limits, before it is handled.
     *
     * @param bytes the encoded size of the message
     */
    public void throttle(Message message, int bytes) {
        if (session.quota().isRateLimited()
                && !(message instanceof Message.Goodbye || message instanceof Message.Abort)) {
            session.quota().throttle(session, completesCall(message) ? 0 : 1, bytes);
        }
    }

    /**
     * Returns whether the message is the final response to a call. The call was already charged,
     * and a callee that competed with its callers for the message rate could not keep up.
     */
    private boolean completesCall(Message message) {
        return switch (message) {
            case Message.Yield m ->
                    !Boolean.TRUE.equals(m.options().get("progress"))
                            && dealerSession.invocations().isPending(m.request());
            case Message.Error m -> dealerSession.invocations().isPending(m.request());
            default -> false;
        };
    }

    /** Runs the task for a GOODBYE after all earlier messages have been handled. */
    public void whenHandled(Message.Goodbye goodbye, Runnable task) {
        if (requestQueue.isWaiting()) {
            requestQueue.add(goodbye, detached -> task.run());
        } else {
            task.run();
        }
    }

    /**
     * Returns the request for dynamic authorizers, or {@code null} if the message needs none. A
     * progressive call is authorized only once.
     */
    private @Nullable AuthorizationRequest authorizationRequest(Message message) {
        try {
            return switch (message) {
                case Message.Call m when isRenewal(m) -> null;
                case Message.Call m when !realm.meta().requiresCallGrant(m.procedure()) -> null;
                case Message.Call m when dealerSession.calls().get(m.request()) == null ->
                        session.authorizationRequest(
                                Action.CALL, m.procedure(), MatchPolicy.EXACT, m.options());
                case Message.Publish m ->
                        session.authorizationRequest(
                                Action.PUBLISH, m.topic(), MatchPolicy.EXACT, m.options());
                case Message.Subscribe m ->
                        session.authorizationRequest(
                                Action.SUBSCRIBE,
                                m.topic(),
                                MatchPolicy.of(m.options()),
                                m.options());
                case Message.Register m ->
                        session.authorizationRequest(
                                Action.REGISTER,
                                m.procedure(),
                                MatchPolicy.of(m.options()),
                                m.options());
                default -> null;
            };
        } catch (InvalidOptionException e) {
            return null; // dispatch rejects the invalid option
        }
    }

    private void process(Message message) {
        if (session.policy().monitor().isTracing() && message instanceof Message.Request request) {
            Payload payload =
                    message instanceof Message.WithPayload m ? m.payload() : Payload.EMPTY;
            RequestValidator.of(session, request)
                    .trace()
                    .withCallOptions(
                            message instanceof Message.Call call ? call.options() : Dict.EMPTY)
                    .step(TraceStep.Kind.RECEIVED, "", payload);
        }
        try {
            dispatch(message);
        } catch (InvalidOptionException e) {
            reject(message, WampError.INVALID_ARGUMENT, e);
        } catch (FeatureDisabledException e) {
            reject(message, WampError.OPTION_NOT_ALLOWED, e);
        }
    }

    private void dispatch(Message message) {
        Broker broker = realm.broker();
        Dealer dealer = realm.dealer();
        switch (message) {
            case Message.Call m -> call(m);
            case Message.Yield m -> dealer.yield(dealerSession, m);
            case Message.Publish m -> broker.publish(session, checkRequest(m, m.options()));
            case Message.Error m -> dealer.fail(dealerSession, checkRequestType(m));
            case Message.Subscribe m -> {
                hasNewRoutes = true;
                broker.subscribe(brokerSession, checkRequest(m, m.options()));
            }
            case Message.Unsubscribe m -> broker.unsubscribe(brokerSession, checkRequestId(m));
            case Message.Register m -> {
                hasNewRoutes = true;
                dealer.registrations().register(dealerSession, checkRequest(m, m.options()));
            }
            case Message.Unregister m ->
                    dealer.registrations().unregister(dealerSession, checkRequestId(m));
            case Message.Cancel m -> dealer.cancel(dealerSession, checkFeatures(m, m.options()));
            case Message.EventReceived m -> {} // the router never requests acknowledgements
            default -> throw unexpected(message);
        }
    }

    /** Dispatches a CALL, the only request that may reuse an ID, to continue a progressive call. */
    private void call(Message.Call message) {
        Dealer dealer = realm.dealer();
        PendingCall pending = dealerSession.calls().get(message.request());
        boolean isContinuation = trackProgressiveCall(message);
        if (pending != null) {
            dealer.continueCall(pending, message);
        } else if (isContinuation || isLateContinuation(message)) {
            session.counters().lateCallPartsDropped.increment();
        } else if (isRenewal(message)) {
            renew(checkRequestId(message));
        } else {
            dealer.call(dealerSession, checkRequest(message, message.options()));
        }
    }

    private static boolean isRenewal(Message.Call call) {
        return call.procedure().isReserved() && call.procedure().equals(RENEW);
    }

    private void renew(Message.Call call) {
        if (renewal == null) {
            reject(
                    call,
                    WampError.AUTHENTICATION_FAILED,
                    "this session has no credential to renew");
        } else {
            renewal.accept(call);
        }
    }

    /** Records the message and returns whether it continues an earlier progressive call. */
    private boolean trackProgressiveCall(Message.Call message) {
        if (progressiveCalls == null) {
            if (!ProgressiveCallTracker.hasMoreParts(message)) {
                return false;
            }
            progressiveCalls = new ProgressiveCallTracker();
        }
        int before = progressiveCalls.size();
        boolean continues =
                progressiveCalls.record(
                        message, (long) dealerSession.calls().size() + MAX_ENDED_PROGRESSIVE_CALLS);
        session.memory()
                .charge((progressiveCalls.size() - before) * ProgressiveCallTracker.ENTRY_BYTES);
        return continues;
    }

    /**
     * Returns whether sequential request IDs show that the message belongs to a call that has
     * ended. Specification: Advanced Profile, "Progressive Call Invocations".
     */
    private boolean isLateContinuation(Message.Call message) {
        return message.request() <= lastRequest
                && session.supports(ClientRole.CALLER, Feature.PROGRESSIVE_CALL_INVOCATIONS)
                && areIdsSequential();
    }

    private boolean areIdsSequential() {
        return session.limits().sequentialIds() && session.output().isOrdered();
    }

    private static ProtocolViolationException unexpected(Message message) {
        String name = RouterCounters.messageName(message.type());
        return new ProtocolViolationException("received " + name + " in an established session");
    }

    private void reject(Message.Request request, Uri error, String text) {
        RequestValidator.of(session, request)
                .silentIf(request instanceof Message.Publish publish && !mayBeAcknowledged(publish))
                .reject(error, text);
    }

    private void reject(Message message, Uri error, RuntimeException e) {
        String text = String.valueOf(e.getMessage());
        switch (message) {
            case Message.Request m -> reject(m, error, text);
            // Clients cannot handle an ERROR for CANCEL; the call continues.
            case Message.Cancel m when e instanceof FeatureDisabledException ->
                    session.counters().rejected(error);
            case Message.Cancel m ->
                    new RequestValidator(session, m.type(), m.request(), null, false)
                            .reject(error, text);
            default -> throw new ProtocolViolationException(text);
        }
    }

    /**
     * Returns {@code false} only if {@code acknowledge} is absent or {@code false}. An invalid
     * value counts as set.
     */
    private static boolean mayBeAcknowledged(Message.Publish message) {
        Object acknowledge = message.options().get("acknowledge");
        return acknowledge != null && !acknowledge.equals(false);
    }

    private static Message.Error checkRequestType(Message.Error message) {
        if (message.requestType() != Message.INVOCATION) {
            throw new ProtocolViolationException(
                    "a client may send ERROR only for an INVOCATION, not for request type "
                            + message.requestType());
        }
        return message;
    }

    private <M extends Message.Request> M checkRequestId(M message) {
        if (areIdsSequential() && message.request() != Ids.next(lastRequest)) {
            throw new ProtocolViolationException(
                    "request id %s is not sequential, expected %s"
                            .formatted(message.request(), Ids.next(lastRequest)));
        }
        lastRequest = message.request();
        return message;
    }

    private <M extends Message.Request> M checkRequest(M message, Dict options) {
        return checkFeatures(checkRequestId(message), options);
    }

    private <M extends Message> M checkFeatures(M message, Dict options) {
        Feature disabled =
                session.isInProcess()
                        ? null
                        : session.policy().findDisabledFeature(message.type(), options);
        if (disabled != null) {
            throw new FeatureDisabledException(disabled);
        }
        return message;
    }

    /**
     * Signals that a request requires a feature that is disabled in the realm. Has no stack trace.
     */
    private static final class FeatureDisabledException extends RuntimeException {
        private static final long serialVersionUID = 1;

        FeatureDisabledException(Feature feature) {
            super(
                    "feature " + feature.wireName() + " is disabled in this realm",
                    null,
                    false,
                    false);
        }
    }
}
