package io.patchbay.core.session;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.core.quota.SessionQuota;
import io.patchbay.core.registry.LongMap;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.spi.realm.Feature;
import io.patchbay.support.log.LogFields;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The identity, permissions, output and flow control of an established session. Methods not
 * declared in {@link Session} must be called on the session's event loop unless noted otherwise.
 */
public final class RouterSession implements Session, FlowControlled {
    private static final Logger LOG = LoggerFactory.getLogger(RouterSession.class);

    /** The number of subscriptions or registrations that are released without batching. */
    private static final int MAX_INLINE_CLEANUP = 1000;

    private final long id;
    private final RealmPolicy policy;
    private final Identity identity;
    private final ConnectionInfo connection;
    private final ClientFeatures features;
    private final SessionContext context;
    private final LoopState loopState;
    private final SessionOutput output;
    private final SessionMemory memory;

    /** The same as {@link #memory} unless the outbound queue is shared. */
    private final SessionMemory queueMemory;

    private volatile @Nullable SessionPermissions permissions;
    private volatile Dict attributes;
    private volatile boolean leaveEventsSuppressed;
    private @Nullable SlowConsumerHandler slowConsumerHandler;
    private SessionQuota quota = SessionQuota.EXEMPT;
    private int pauses;

    /** The request being processed and its authorizers' decision; see {@link #runAuthorized}. */
    private @Nullable DecidedRequest decided;

    private record DecidedRequest(AuthorizationRequest request, AuthorizerDecision decision) {}

    private List<Runnable> closeListeners = List.of();
    private volatile boolean open = true;
    private volatile boolean overloaded;

    public RouterSession(
            ClientInfo client,
            RealmPolicy policy,
            SessionContext context,
            LoopState loopState,
            SessionOutput output) {
        this.id = client.id();
        this.identity = client.identity();
        this.connection = client.connection();
        this.features = client.features();
        this.attributes = client.attributes();
        this.policy = policy;
        this.context = context;
        this.loopState = loopState;
        this.output = output;
        SessionMemory shared = output.sharedQueueMemory();
        this.memory =
                new SessionMemory(
                        openAccount(shared == null), loopState.loop(), this::ownPendingBytes);
        this.queueMemory = shared == null ? memory : shared;
    }

    /** Router components and proxies for other nodes are refused memory, but never disconnected. */
    private MemoryAccount openAccount(boolean hasOwnQueue) {
        MemoryBudget realm = policy.memory();
        return hasOwnQueue && !isInProcess()
                ? realm.open(this, () -> loopState.loop().execute(this::shed))
                : realm.openUnsheddable(this);
    }

    private long ownPendingBytes() {
        return queueMemory == memory && (open || output.outlivesSession())
                ? output.pendingBytes()
                : 0;
    }

    /** Returns the accounting of the session's memory. */
    public SessionMemory memory() {
        return memory;
    }

    /** Charges the session itself; {@link #close} releases it. */
    public void chargeSession() {
        memory.account()
                .reserve(
                        SessionMemory.SESSION_BYTES
                                + DecodeBudget.sizeOf(identity.authextra().asMap()));
    }

    /**
     * Charges a subscription or other lasting state. Router components are not refused, so that a
     * full realm remains manageable.
     *
     * @return false if the request must be rejected with {@link SessionMemory#EXHAUSTED}
     */
    public boolean tryChargeState(long bytes) {
        if (isTrusted()) {
            memory.charge(bytes);
            return true;
        }
        return memory.tryCharge(bytes, Use.STATE);
    }

    /** Returns whether the memory budget has room to queue that many more bytes for the client. */
    public boolean hasMemoryFor(int bytes) {
        return queueMemory.admits(bytes, Use.TRAFFIC);
    }

    SessionMemory queueMemory() {
        return queueMemory;
    }

    @Override
    public String toString() {
        return "session " + id;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Uri realm() {
        return policy.uri();
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public ConnectionInfo connection() {
        return connection;
    }

    @Override
    public LoopState loopState() {
        return loopState;
    }

    /** Returns the policy of the session's realm. Thread-safe. */
    public RealmPolicy policy() {
        return policy;
    }

    public SessionQuota quota() {
        return quota;
    }

    /** Subjects the session to its realm's quotas. Must be called before it joins the realm. */
    public void setQuota(SessionQuota quota) {
        this.quota = quota;
    }

    public SessionOutput output() {
        return output;
    }

    /** Runs a task of another session on this session's event loop; see {@link LoopState#run}. */
    public void handOff(FlowControlled sender, int bytes, Runnable task) {
        loopState.run(sender, bytes, task);
    }

    /**
     * Returns whether the client supports the feature in the role and the realm enables it.
     * Thread-safe.
     */
    public boolean supports(ClientRole role, Feature feature) {
        return features.has(role, feature) && policy.isEnabled(feature);
    }

    /** Returns the additional session details. Thread-safe. */
    public Dict attributes() {
        return attributes;
    }

    /** Atomically updates the {@link #attributes}. Thread-safe. */
    public synchronized void modifyAttributes(UnaryOperator<Dict> change) {
        Dict before = attributes;
        attributes = change.apply(before);
        memory.account()
                .adjust(
                        DecodeBudget.sizeOf(attributes.asMap())
                                - DecodeBudget.sizeOf(before.asMap()));
    }

    public SessionContext context() {
        return context;
    }

    public RouterCounters counters() {
        return context.counters();
    }

    public SessionLimits limits() {
        return context.limits();
    }

    public boolean isOpen() {
        return open;
    }

    /** Returns whether this is an internal router session with the trusted role. */
    public boolean isTrusted() {
        return Identity.TRUSTED.equals(identity.authrole());
    }

    /** Returns whether the client is a router component, which acts on operator configuration. */
    public boolean isInProcess() {
        return features == ClientFeatures.LOCAL;
    }

    /** Returns whether this is a proxy for a caller on another node. */
    public boolean isRemote() {
        return output.isRemote();
    }

    /** Runs a task that authorizes the action, after asking any dynamic authorizers. */
    public void whenAuthorizationReady(
            Action action, Uri uri, MatchPolicy match, Dict options, Runnable task) {
        AuthorizationRequest request = authorizationRequest(action, uri, match, options);
        CompletableFuture<AuthorizerDecision> pending = permissions().askAuthorizer(request);
        if (pending == null) {
            task.run();
            return;
        }
        pending.thenAccept(
                decision ->
                        loopState
                                .loop()
                                .execute(
                                        () -> {
                                            if (decision == AuthorizerDecision.RETRY) {
                                                whenAuthorizationReady(
                                                        action, uri, match, options, task);
                                            } else {
                                                runAuthorized(request, decision, task);
                                            }
                                        }));
    }

    /** Runs a task during which {@link #authorize} applies the decision to the request. */
    public void runAuthorized(
            AuthorizationRequest request, AuthorizerDecision decision, Runnable task) {
        DecidedRequest outer = decided;
        decided = new DecidedRequest(request, decision);
        try {
            task.run();
        } finally {
            decided = outer;
        }
    }

    /**
     * Returns whether an authorizer asked to disclose this session for the request being processed.
     */
    public boolean isDisclosedByAuthorizer(Action action, Uri uri) {
        return decided != null
                && decided.decision() == AuthorizerDecision.ALLOW_AND_DISCLOSE
                && decided.request().isFor(action, uri, MatchPolicy.EXACT);
    }

    /** Authorizes the action for every URI that the pattern matches. */
    public Decision authorize(Action action, Uri uri, MatchPolicy match) {
        if (decided == null || !decided.request().isFor(action, uri, match)) {
            if (!permissions().isAllowed(action, uri, match)) {
                return Decision.DENY;
            }
        } else if (decided.decision() == AuthorizerDecision.FAILED) {
            return Decision.FAILED;
        } else if (!decided.decision().isAllowed()
                || !permissions().isGranted(action, uri, match)) {
            return Decision.DENY;
        }
        for (Authorizer authorizer : context.authorizers()) {
            Decision decision;
            try {
                decision = authorizer.authorize(this, action, uri, match);
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG, "Authorizer failed; denying the request", authorizer, e);
                decision = Decision.FAILED;
            }
            if (decision != Decision.ALLOW) {
                return decision;
            }
        }
        return Decision.ALLOW;
    }

    /** Counts and logs a request that is rejected because of the result of {@link #authorize}. */
    public void reportDenial(Action action, Uri uri, MatchPolicy match, Decision decision) {
        policy.counters().denials.increment();
        String reason;
        if (decision == Decision.FAILED) {
            reason = "an authorizer failed or timed out";
        } else if (permissions().isGranted(action, uri, match)) {
            reason = "an authorizer denied the request";
        } else {
            reason = "no grant allows the request, or a deny rule matches";
        }
        counters().securityLog.denied(this, action.permission(), uri, reason);
    }

    @Override
    public SessionPermissions permissions() {
        SessionPermissions current = permissions;
        return current != null && current.isCurrent() ? current : refreshPermissions();
    }

    /** Reloads the permissions from the realm's security policy. Thread-safe. */
    public synchronized SessionPermissions refreshPermissions() {
        SessionPermissions loaded = policy.security().permissions(identity);
        permissions = loaded;
        return loaded;
    }

    /**
     * Drops outdated permissions, with which an idle session would retain all grants of a replaced
     * policy. Thread-safe.
     */
    public synchronized void releaseOutdatedPermissions() {
        SessionPermissions current = permissions;
        if (current != null && !current.isCurrent()) {
            permissions = null;
        }
    }

    /** Clears the overload flag unless the outbound limit is still exceeded. */
    public void onInvocationRemoved() {
        if (overloaded && !isOverOutboundLimit()) {
            overloaded = false;
        }
    }

    /**
     * Sends a message that must not be dropped.
     *
     * @return {@code false} if the message exceeds the client's size limit
     */
    public boolean send(ToClient message) {
        if (!open) {
            return true;
        }
        boolean sent = output.send(message);
        if (chargeQueue()) {
            slowConsumerHandler().queued(message);
        }
        return sent;
    }

    /** Delivers an event, or drops and counts it if the outbound limit is exceeded. */
    public void deliver(EncodedEvent event, FlowControlled publisher) {
        if (!open) {
            return;
        }
        int bytes = event.event().payload().length();
        if ((isUnderPressure() && !slowConsumerHandler().admit(publisher, bytes))
                || !admitsToMemory(publisher, bytes)
                || !output.send(event)) {
            counters().eventsDropped.increment();
            return;
        }
        if (chargeQueue()) {
            slowConsumerHandler().queued(bytes, publisher == this);
        }
    }

    /**
     * Charges what was just queued and returns whether the queue is {@link #isCongested congested}.
     */
    private boolean chargeQueue() {
        long pending = output.pendingBytes();
        if (queueMemory == memory && open) {
            memory.onQueued(pending);
        } else {
            queueMemory.onQueued();
        }
        return isCongested(pending);
    }

    /**
     * Like {@link #hasMemoryFor}, but a refusal also pauses the sender if the queue is congested.
     */
    private boolean admitsToMemory(FlowControlled sender, int bytes) {
        boolean fits = hasMemoryFor(bytes);
        if (!fits && isCongested()) {
            slowConsumerHandler().admit(sender, 0);
        }
        return fits;
    }

    /** Accounts for a message that was written directly to this session's output. */
    public void queued(Payload payload) {
        if (chargeQueue() && open) {
            slowConsumerHandler().queued(payload.length(), false);
        }
    }

    /** Returns whether an earlier message congested the outbound queue and it still is. */
    public boolean isUnderPressure() {
        return slowConsumerHandler != null && isCongested();
    }

    /** Returns whether a final result fits in the queue; pauses the callee if the queue is long. */
    public boolean admitResult(FlowControlled callee, Payload payload) {
        return slowConsumerHandler().admitResult(callee, payload.length());
    }

    /** Pauses a callee if the in-process consumer of its progressive results asks for it. */
    public void applyBackPressure(long request, FlowControlled callee) {
        CompletionStage<?> ready = output.backPressure(request).orElse(null);
        if (ready != null) {
            callee.pause();
            ready.whenComplete((done, failure) -> callee.resumeLater());
        }
    }

    /**
     * Admits a message to the outbound queue. If the queue is congested, applies back-pressure to
     * the sender.
     *
     * @return {@code false} if the outbound limit is exceeded and the message must not be sent
     */
    public boolean tryAdmit(FlowControlled sender, Payload payload) {
        if (!isCongested()) {
            return admitsToMemory(sender, payload.length());
        }
        boolean admitted =
                slowConsumerHandler().admit(sender, payload.length())
                        && hasMemoryFor(payload.length());
        if (!admitted || isOverOutboundLimit()) {
            overloaded = true;
        }
        return admitted;
    }

    /**
     * Returns whether the session has capacity for another invocation. May apply back-pressure to
     * the caller.
     */
    public boolean tryAdmitInvocation(
            FlowControlled caller, Payload payload, int pendingInvocations) {
        if (!tryAdmit(caller, payload)) {
            return false;
        }
        if (pendingInvocations >= context.limits().maxPendingCalls()) {
            overloaded = true;
            return false;
        }
        return true;
    }

    /** Returns whether the session is likely to accept a call. Thread-safe. */
    public boolean acceptsCalls() {
        return open && !overloaded;
    }

    /**
     * Returns whether the pending outbound bytes exceed the throttle threshold, which is lower when
     * memory is short.
     */
    public boolean isCongested() {
        return isCongested(output.pendingBytes());
    }

    private boolean isCongested(long pending) {
        return pending > context.limits().throttleBytes() || isShortOfMemory(pending);
    }

    /** Runs a task once the outbound queue is no longer congested or the session has ended. */
    public void whenDrained(Runnable task) {
        slowConsumerHandler().whenDrained(task);
    }

    private boolean isShortOfMemory(long pending) {
        return queueMemory == memory && memory.isCongested(pending);
    }

    boolean isOverOutboundLimit() {
        long pending = output.pendingBytes();
        return pending > context.limits().outboundBytes() || isShortOfMemory(pending);
    }

    /** Stops reading from a client that is not consuming its responses. */
    public void pauseIfCongested() {
        if (isUnderPressure()) {
            slowConsumerHandler().pauseInput();
        }
    }

    public void drained() {
        queueMemory.onFreed();
        if (overloaded) { // avoids an unnecessary volatile write
            overloaded = false;
        }
        if (slowConsumerHandler != null && !output.isThrottledRemotely()) {
            slowConsumerHandler.reset();
            slowConsumerHandler = null;
            queueMemory.trim();
        }
    }

    private SlowConsumerHandler slowConsumerHandler() {
        if (slowConsumerHandler == null) {
            slowConsumerHandler = new SlowConsumerHandler(this, output);
        }
        return slowConsumerHandler;
    }

    /**
     * Runs a long task in steps: the first immediately, the rest in later event-loop iterations.
     * Reading is paused meanwhile so that the client cannot start unbounded work.
     *
     * @param step performs one short step and returns whether more remain
     */
    public void runIncrementally(BooleanSupplier step) {
        if (step.getAsBoolean()) {
            Runnable resume = suspend();
            loopState.incrementalTasks().add(() -> runStep(step, resume));
        }
    }

    private boolean runStep(BooleanSupplier step, Runnable resume) {
        boolean hasMore = false;
        try {
            hasMore = open && step.getAsBoolean();
        } finally {
            if (!hasMore) {
                resume.run();
            }
        }
        return hasMore;
    }

    /**
     * Pauses reading from the client during an asynchronous operation.
     *
     * @return a callback that resumes reading; it must run exactly once, on this session's event
     *     loop
     */
    public Runnable suspend() {
        output.pause();
        return output::resume;
    }

    @Override
    public void pause() {
        if (loopState.loop().inLoop()) {
            pauses++;
            output.pause();
        } else {
            loopState.loop().execute(this::pause);
        }
    }

    @Override
    public void resume() {
        pauses--;
        output.resume();
    }

    /** Returns whether this session is paused by back-pressure from a receiver. */
    boolean isPaused() {
        return pauses > 0;
    }

    /** Disconnects the client and logs the reason. */
    public void closeSlowConsumer(String reason) {
        if (open) {
            counters().sessionsTooSlow.increment();
            logDisconnect("Disconnecting slow consumer", reason);
            output.closeSlowConsumer();
        }
    }

    private void shed() {
        logDisconnect(
                output.pendingBytes() > 0 ? "Disconnecting slow consumer" : "Disconnecting client",
                "the memory budget is exhausted");
        output.shed();
    }

    private void logDisconnect(String message, String reason) {
        if (context.sharesQueue()) {
            return; // the channel logs the node
        }
        String address = LogFields.address(connection);
        counters()
                .slowConsumerLog
                .warn(
                        realm() + " " + address,
                        identity.authid(),
                        message,
                        "realm",
                        realm(),
                        "authid",
                        identity.authid(),
                        "session",
                        id,
                        "address",
                        address,
                        "transport",
                        connection.transport(),
                        "pending_bytes",
                        output.pendingBytes(),
                        "reason",
                        reason);
    }

    /** Closes the session with GOODBYE and the given details. Thread-safe. */
    public void shutDown(Uri reason, Dict details) {
        loopState.loop().execute(() -> output.shutDown(reason, details));
    }

    /** Closes the session with GOODBYE on request of another session. Thread-safe. */
    public void kill(Uri reason, Dict details) {
        loopState.loop().execute(() -> output.kill(reason, details));
    }

    /** Suppresses the {@code on_leave} event and the testaments of this session. Thread-safe. */
    public void suppressLeaveEvents() {
        leaveEventsSuppressed = true;
    }

    public boolean areLeaveEventsSuppressed() {
        return leaveEventsSuppressed;
    }

    /**
     * Marks the session as closed and runs its close listeners.
     *
     * @param cleanup runs before the listeners, when messages to the session are already discarded
     */
    public void close(Runnable cleanup) {
        open = false;
        quota.close();
        cleanup.run();
        if (slowConsumerHandler != null) {
            slowConsumerHandler.reset();
        }
        closeListeners.forEach(this::runCloseListener);
        closeListeners = List.of();
        memory.close();
    }

    /** Releases the entries, in batches if there are enough to block the event loop. */
    public <T> void releaseAll(LongMap<T> entries, Consumer<T> cleanup) {
        if (entries.size() <= MAX_INLINE_CLEANUP) {
            entries.drain(cleanup);
            return;
        }
        var all = new ArrayList<T>(entries.size());
        entries.drain(all::add);
        loopState.incrementalTasks().addForEach(all.iterator(), cleanup);
    }

    /** Runs a close listener, catching exceptions so that the remaining listeners still run. */
    private void runCloseListener(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            counters().internalErrors.increment();
            LOG.error("Close listener of session {} failed; cleanup may be incomplete", id, e);
        }
    }

    /** Runs a task after the session has ended, or immediately if it already has. */
    public void addCloseListener(Runnable task) {
        if (open) {
            closeListeners = closeListeners.isEmpty() ? new ArrayList<>(2) : closeListeners;
            closeListeners.add(task);
        } else {
            task.run();
        }
    }

    public void removeCloseListener(Runnable task) {
        if (!closeListeners.isEmpty()) {
            closeListeners.remove(task);
        }
    }
}
