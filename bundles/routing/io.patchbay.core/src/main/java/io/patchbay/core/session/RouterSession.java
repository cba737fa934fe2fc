package io.patchbay.core.session;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.core.quota.SessionQuota;
import io.patchbay.core.registry.LongMap;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.token.PresentedToken;
import io.patchbay.spi.token.TokenRecord;
import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.log.LogFields;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The identity and lifecycle of an established session, which owns its {@link OutboundQueue},
 * {@link SessionAuthorization} and {@link SessionMemory}. Methods not declared in {@link Session}
 * must be called on the session's event loop unless noted otherwise.
 */
public final class RouterSession implements Session, FlowControlled {
    private static final Logger LOG = LoggerFactory.getLogger(RouterSession.class);

    /** The number of subscriptions, registrations or calls that are released without batching. */
    private static final int MAX_INLINE_CLEANUP = 1000;

    /** The same if the realm has to wait for its turn, as when many sessions end at once. */
    private static final int MIN_INLINE_CLEANUP = 10;

    /** The size of a reference to an earlier ticket or grant, without its key. */
    private static final int PREDECESSOR_BYTES = 256;

    private final long id;
    private final RealmPolicy policy;
    private volatile Identity identity;

    /** False for a surrogate, whose owner accounts for its memory and which is never closed. */
    private volatile boolean isCharged;

    private final ConnectionInfo connection;
    private final ClientFeatures features;
    private final SessionContext context;
    private final LoopState loopState;
    private final SessionOutput output;
    private final boolean sharesQueue;
    private final SessionMemory memory;
    private final OutboundQueue queue;
    private final SessionCounters traffic = new SessionCounters();
    private final SessionAuthorization authorization = new SessionAuthorization(this);

    private volatile Dict attributes;
    private volatile boolean leaveEventsSuppressed;
    private SessionQuota quota = SessionQuota.EXEMPT;
    private int pauses;
    private @Nullable Runnable releasePausedMemory;
    private List<Runnable> closeListeners = List.of();
    private volatile boolean open = true;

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
        this.sharesQueue = output.sharedQueueMemory() != null;
        this.memory =
                new SessionMemory(
                        openAccount(), loopState.controlExecutor(), this::ownPendingBytes);
        this.queue = new OutboundQueue(this, output, memory);
    }

    /** Router components and proxies for other nodes are refused memory, but never disconnected. */
    private MemoryAccount openAccount() {
        MemoryBudget realm = policy.memory();
        return !sharesQueue && features != ClientFeatures.LOCAL
                ? realm.open(this, () -> loopState.controlExecutor().execute(this::shed))
                : realm.openUnsheddable(this);
    }

    private long ownPendingBytes() {
        return !sharesQueue && (open || output.outlivesSession()) ? output.pendingBytes() : 0;
    }

    /** Returns whether this is a proxy for another node, which shares the queue of its channel. */
    boolean sharesQueue() {
        return sharesQueue;
    }

    public OutboundQueue queue() {
        return queue;
    }

    /** Returns the counters of the session's messages. Thread-safe. */
    public SessionCounters traffic() {
        return traffic;
    }

    /** Counts events or invocations that the session did not get. */
    public void countDrops(int count) {
        traffic.countDrops(count);
        policy.monitor().onDropped(count);
    }

    @Override
    public void onEventLost() {
        output.onEventLost();
    }

    /** Returns the session's access control. Thread-safe. */
    public SessionAuthorization authorization() {
        return authorization;
    }

    @Override
    public AccountPermissions permissions() {
        return authorization.permissions();
    }

    @Override
    public DecodeBudget openDecodeBudget(long limit) {
        return memory.account().openDecodeBudget(limit);
    }

    /** Returns the accounting of the session's memory. */
    public SessionMemory memory() {
        return memory;
    }

    /** Charges the session itself; {@link #close} releases it. */
    public void chargeSession() {
        isCharged = true;
        memory.account().reserve(SessionMemory.SESSION_BYTES + sizeOf(identity));
    }

    /** Applies the identity from a renewal, or from the node of a remote caller. */
    public void renew(Identity renewed) {
        authorization.load(renewed);
    }

    /** Only for {@link SessionAuthorization}, which holds its lock. */
    void setIdentity(Identity current) {
        Identity previous = identity;
        identity = current;
        if (isCharged && !current.equals(previous)) {
            memory.account().adjust(sizeOf(current) - sizeOf(previous));
        }
    }

    /** Returns the estimated heap size in bytes of an identity. */
    public static long sizeOf(Identity identity) {
        long roleBytes = identity.roles().isEmpty() ? 0 : DecodeBudget.sizeOf(identity.roles());
        // A token lists all its roles, even if the session activates only one.
        Authentication verified = identity.authentication();
        List<String> roleLimit = verified == null ? null : verified.roleLimit();
        if (roleLimit != null && roleLimit.size() > 1) {
            roleBytes += DecodeBudget.sizeOf(roleLimit);
        }
        long bytes = identity.authid().length() + identity.authextra().heapSize() + roleBytes;
        if (verified != null) {
            bytes += verified.client().length();
        }
        if (verified != null && verified.token() instanceof PresentedToken presented) {
            for (TokenRecord token : presented.predecessors().keySet()) {
                bytes += PREDECESSOR_BYTES + token.key().length();
            }
        }
        return bytes;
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

    /** Queues a task on this session's event loop; see {@link LoopState#execute}. Thread-safe. */
    public void execute(Runnable task) {
        loopState.execute(realm(), task);
    }

    /** Runs a task of another session on this session's event loop; see {@link LoopState#run}. */
    public void handOff(FlowControlled sender, HeapSized data, Runnable task) {
        loopState.run(sender, data, task);
    }

    /** Like {@link #handOff}, for a message that can be refused; see {@link LoopState#tryRun}. */
    public boolean tryHandOff(FlowControlled sender, HeapSized data, Runnable task) {
        return loopState.tryRun(sender, data, task);
    }

    @Override
    public HandOffMemory handOffMemory() {
        return policy.handOffMemory();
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
        memory.account().adjust(attributes.heapSize() - before.heapSize());
    }

    public SessionContext context() {
        return context;
    }

    public RouterCounters counters() {
        return context.counters();
    }

    public SessionLimits limits() {
        return sharesQueue ? context.channelLimits() : context.limits();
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
        return features == ClientFeatures.LOCAL || features == ClientFeatures.DEDICATED;
    }

    /** Returns whether this is a proxy for a caller on another node. */
    public boolean isRemote() {
        return output.isRemote();
    }

    /**
     * Sends a message that must not be dropped.
     *
     * @return {@code false} if the message exceeds the client's size limit
     */
    public boolean send(ToClient message) {
        return queue.send(message);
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
            loopState.incrementalTasks().add(realm(), () -> runStep(step, resume));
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
     * Pauses reading from the client during an asynchronous operation. The session's memory stays
     * charged meanwhile, even if the session ends.
     *
     * @return a callback that resumes reading; it must run exactly once, on this session's event
     *     loop
     */
    public Runnable suspend() {
        output.pause();
        Runnable release = memory.account().retain();
        return () -> {
            release.run();
            output.resume();
        };
    }

    @Override
    public void pause() {
        if (loopState.controlExecutor().inLoop()) {
            if (pauses++ == 0) {
                // Whoever resumes the session keeps it and its identity reachable, even if it ends.
                releasePausedMemory = memory.account().retain();
            }
            output.pause();
        } else {
            loopState.controlExecutor().execute(this::pause);
        }
    }

    @Override
    public void resume() {
        if (--pauses == 0 && releasePausedMemory != null) {
            releasePausedMemory.run();
            releasePausedMemory = null;
        }
        output.resume();
    }

    /** Returns whether this session is paused by back-pressure from a receiver. */
    public boolean isPaused() {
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

    /** Like {@link #closeSlowConsumer}, in a later task. */
    void closeSlowConsumerLater(String reason) {
        loopState.controlExecutor().execute(() -> closeSlowConsumer(reason));
    }

    private void shed() {
        logDisconnect(
                output.pendingBytes() > 0 ? "Disconnecting slow consumer" : "Disconnecting client",
                "the memory budget is exhausted");
        output.shed();
    }

    private void logDisconnect(String message, String reason) {
        if (sharesQueue) {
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
        loopState.controlExecutor().execute(() -> shutDownOnLoop(reason, details));
    }

    /** Like {@link #shutDown}, for a task on the session's event loop. */
    public void shutDownOnLoop(Uri reason, Dict details) {
        output.shutDown(reason, details);
    }

    /** Closes the session with GOODBYE on request of another session. Thread-safe. */
    public void kill(Uri reason, Dict details) {
        loopState.controlExecutor().execute(() -> output.kill(reason, details));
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
        queue.close();
        closeListeners.forEach(this::runCloseListener);
        closeListeners = List.of();
        memory.close();
    }

    /** Releases the entries, in batches if there are enough to block the event loop. */
    public <T> void releaseAll(LongMap<T> entries, Consumer<T> cleanup) {
        IncrementalTaskQueue tasks = loopState.incrementalTasks();
        if (entries.size()
                <= (tasks.mayRunNow(realm()) ? MAX_INLINE_CLEANUP : MIN_INLINE_CLEANUP)) {
            tasks.runInTurn(realm(), () -> entries.drain(cleanup));
        } else {
            tasks.forEach(realm(), entries.removeAll(), cleanup, memory.account().retain());
        }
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
