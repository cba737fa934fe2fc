package io.patchbay.relay.link;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.relay.spec.CryptosignKeySpec;
import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.spi.session.RawSession;
import io.patchbay.spi.session.RawSessionHandler;
import io.patchbay.spi.session.RawSessions;
import io.patchbay.spi.transport.ClientTransport;
import io.patchbay.support.health.Cause;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Links a local realm to the realm of the same name on a remote router. Maintains a session in each
 * and forwards calls and events between them.
 *
 * <p>The local session survives short outages, during which outbound messages are buffered.
 * Confined to one event loop unless noted otherwise.
 */
public final class RealmLink {
    private static final Logger LOG = LoggerFactory.getLogger(RealmLink.class);

    private static final Duration SERIALIZER_POLL_INTERVAL = Duration.ofMillis(200);

    /** A session that ends sooner counts as a failed attempt, so that the backoff keeps growing. */
    private static final Duration STABLE_SESSION_TIME = Duration.ofSeconds(10);

    private final RelaySpec relay;
    private final RealmSpec realm;
    private final OutboundClient client;
    private final Context context;
    private final EventLoopExecutor loop;
    private final String name;
    private final RelayCounters counters = new RelayCounters();
    private final ProblemReporter problems = new ProblemReporter();
    private final RejectionLog rejectionLog;
    private final RelayClient localClient;
    private final RelayClient remoteClient;
    private final OfflineBuffer offlineBuffer;
    private final RelayElection election;
    private final RouteMirrors mirrors;
    private @Nullable RawSession localSession;
    private @Nullable RemoteSession remoteSession;
    private @Nullable Timer retryTimer;
    private @Nullable Timer outageTimer;
    private int attempts;
    private OptionalLong joinedAtNanos = OptionalLong.empty();
    private boolean isForwarding;
    private boolean isReadingPaused;
    private boolean isStopped;
    private volatile State state = State.CONNECTING;
    private volatile String currentError = "";

    /** The connection state of a link. */
    public enum State {
        CONNECTING,
        CONNECTED,
        /** Another relay is active between the same realms. */
        STANDBY,
        DISCONNECTED,
        STOPPED
    }

    /**
     * The dependencies shared by all links.
     *
     * @param serializer supplies the preferred serializer, or {@code null} if none is installed
     * @param agent the agent string sent in HELLO
     * @param worker the executor for blocking work such as reading files
     */
    public record Context(
            RawSessions sessions,
            ClientTransport transport,
            Supplier<@Nullable Serializer> serializer,
            String agent,
            Executor worker) {}

    public RealmLink(RelaySpec relay, RealmSpec realm, OutboundClient client, Context context) {
        this.client = client;
        this.relay = relay;
        this.realm = realm;
        this.context = context;
        this.loop = context.transport().loop();
        this.name = relay.name() + " (" + realm.uri() + ")";
        this.rejectionLog = new RejectionLog(name, problems);
        MemoryBudget memory = NodeMemory.SHARED.realm(realm.uri());
        this.offlineBuffer = new OfflineBuffer(relay.outage().bytesMax(), memory);
        this.localClient = new RelayClient(loop, memory);
        this.remoteClient = new RelayClient(loop, memory);
        long id = Ids.random();
        this.election =
                new RelayElection(
                        id,
                        localClient,
                        remoteClient,
                        loop,
                        this::startForwarding,
                        this::onStandby);
        var shared =
                new MessageForwarder.Shared(
                        loop, new ForwardingOptions(id), counters, rejectionLog);
        var out =
                new MessageForwarder(
                        localClient, remoteClient, offlineBuffer, counters.out, shared);
        var in =
                new MessageForwarder(
                        remoteClient,
                        localClient,
                        new OfflineBuffer(0, memory),
                        counters.in,
                        shared);
        this.mirrors = new RouteMirrors(realm, out, in);
    }

    /** Starts connecting. Thread-safe. */
    public void start() {
        loop.execute(this::connect);
    }

    /**
     * Stops the link. Thread-safe.
     *
     * @param onStopped runs after both sessions are closed
     */
    public void stop(Runnable onStopped) {
        problems.close();
        loop.execute(
                () -> {
                    isStopped = true;
                    election.leave();
                    closeSessions();
                    state = State.STOPPED;
                    onStopped.run();
                });
    }

    private void connect() {
        retryTimer = null;
        if (isStopped) {
            return;
        }
        state = State.CONNECTING;
        Serializer serializer = context.serializer().get();
        if (serializer == null) {
            awaitSerializer();
            return;
        }
        context.worker().execute(() -> connect(serializer));
    }

    /** Serializers may start after the relay, which does not count as a failed attempt. */
    private void awaitSerializer() {
        if (!Cause.NO_SERIALIZER.equals(currentError)) {
            LOG.info("Relay {} is waiting: {}", name, Cause.NO_SERIALIZER);
        }
        currentError = Cause.NO_SERIALIZER;
        problems.raise(ProblemKind.RELAY_DOWN, name, Cause.NO_SERIALIZER);
        retryTimer = loop.schedule(this::connect, SERIALIZER_POLL_INTERVAL);
    }

    private void connect(Serializer serializer) {
        try {
            CryptosignKeySpec key = realm.cryptosign().orElse(null);
            CryptosignSigner signer = key == null ? null : new CryptosignSigner(key, relay.base());
            Function<Connection, ConnectionHandler> onOpen =
                    connection ->
                            onConnected(
                                    new RemoteSession(
                                            connection, serializer, signer, remoteClient, this));
            ClientTransport transport = context.transport();
            transport.connect(
                    relay.connectOptions(),
                    client,
                    serializer,
                    loop,
                    onOpen,
                    this::onConnectFailed);
        } catch (IOException | RuntimeException e) {
            loop.execute(() -> onConnectFailed(e));
        }
    }

    private ConnectionHandler onConnected(RemoteSession newSession) {
        // An attempt that began before a restart of the link can overlap with the next one.
        if (isStopped || remoteSession != null) {
            newSession.close();
        } else {
            remoteSession = newSession;
            newSession.join(realm, context.agent());
        }
        return newSession;
    }

    private void onConnectFailed(Throwable cause) {
        onDisconnected(cause.getMessage() == null ? cause.toString() : cause.getMessage());
    }

    /**
     * Joins the local realm and starts the election once the remote session is established.
     *
     * @param welcome {@code WELCOME.Details}
     */
    void onRemoteJoined(Dict welcome) {
        remoteClient.setFeatures(RouterFeatures.of(welcome));
        counters.connects.increment();
        boolean isNew = localSession == null;
        if (isNew && !joinLocalRealm()) {
            restart(Cause.missingRealm(realm.uri()));
            return;
        }
        joinedAtNanos = OptionalLong.of(loop.nanoTime());
        if (isReadingPaused && remoteSession != null) {
            remoteSession.setReading(false);
        }
        election.start(isNew);
    }

    void onRemoteDrained() {
        if (localSession != null) {
            localSession.drained();
        }
    }

    void onRemoteClosed(RemoteSession source, String reason) {
        if (remoteSession == source) {
            remoteSession = null;
            onRemoteLost();
            onDisconnected(reason);
        }
    }

    /** Handles callbacks from the local session. */
    private final class LocalHandler implements RawSessionHandler {
        @Override
        public void receive(Message.ToClient message) {
            localClient.receive(message);
        }

        @Override
        public long pendingBytes() {
            RemoteSession remote = remoteSession; // other threads sample the queue
            return remote == null ? 0 : remote.pendingBytes();
        }

        @Override
        public long writtenBytes() {
            return remoteSession == null ? 0 : remoteSession.writtenBytes();
        }

        @Override
        public void setReading(boolean enabled) {
            isReadingPaused = !enabled;
            if (remoteSession != null) {
                remoteSession.setReading(enabled);
            }
        }

        @Override
        public void ended(String reason) {
            localSession = null;
            localClient.close();
            restart("the local session was closed: " + reason);
        }
    }

    private boolean joinLocalRealm() {
        String authid = "relay." + relay.name();
        var identity = new Identity(authid, Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);
        Dict roles = Dict.of(RemoteSession.ROLES);
        RawSessions sessions = context.sessions();
        RawSession opened =
                sessions.open(realm.uri(), identity, roles, loop, new LocalHandler()).orElse(null);
        localSession = opened;
        if (opened != null) {
            localClient.open(
                    opened.id(),
                    message -> {
                        opened.send(message);
                        return true;
                    });
        }
        return opened != null;
    }

    private void onStandby(String reason) {
        endOutage();
        if (isForwarding) {
            restart(reason);
        } else if (state != State.STANDBY) {
            state = State.STANDBY;
            problems.clear(ProblemKind.RELAY_DOWN, name);
            currentError = reason;
            LOG.info("Relay {} is on standby: {}", name, reason);
        }
    }

    private void startForwarding() {
        if (remoteSession == null || state == State.CONNECTED) {
            return;
        }
        endOutage();
        boolean isResumed = isForwarding;
        isForwarding = true;
        state = State.CONNECTED;
        problems.clear(ProblemKind.RELAY_DOWN, name);
        currentError = "";
        LOG.info("Relay {} is connected to {}", name, relay.connectOptions());
        rejectionLog.remove(MessageForwarder.COPYING);
        mirrors.open(isResumed);
        offlineBuffer.flush();
        if (isResumed) {
            mirrors.copyRetainedEvents();
        }
        scheduleMirrorRetry();
    }

    /** Periodically retries rejected registrations and subscriptions. */
    private void scheduleMirrorRetry() {
        cancel(retryTimer);
        retryTimer = loop.schedule(this::retryMirrors, relay.reconnect().backoffMin());
    }

    private void retryMirrors() {
        mirrors.retry();
        scheduleMirrorRetry();
    }

    /** Fails or cancels in-flight calls and starts buffering after the remote session is lost. */
    private void onRemoteLost() {
        election.pause();
        List<ForwardedCall> outboundCalls = remoteClient.pendingCalls();
        List<ForwardedCall> inboundCalls = localClient.pendingCalls();
        remoteClient.close();
        outboundCalls.forEach(ForwardedCall::failOnDisconnect);
        inboundCalls.forEach(ForwardedCall::cancel);
        if (localSession != null && outageTimer == null) {
            outageTimer = loop.schedule(this::onOutageTimeout, relay.outage().maxTime());
        }
        if (localSession != null) {
            offlineBuffer.startBuffering();
            localSession.drained();
        }
    }

    /**
     * Leaves the local realm after a long outage, so that buffered calls fail and other callees can
     * take over.
     */
    private void onOutageTimeout() {
        outageTimer = null;
        LOG.warn(
                "Relay {}: the outage exceeded outage.max_time; discarding buffered"
                        + " messages and leaving the local realm",
                name);
        if (remoteClient.isOpen()) {
            // Only a new remote session joins the local realm again.
            restart("forwarding did not resume within outage.max_time");
        } else {
            leaveLocalRealm();
        }
    }

    private void onDisconnected(String reason) {
        if (isStopped) {
            return;
        }
        if (problems.raise(ProblemKind.RELAY_DOWN, name, reason)) {
            LOG.warn("Relay {}: no connection to {}: {}", name, relay.connectOptions(), reason);
        }
        currentError = reason;
        state = State.DISCONNECTED;
        if (joinedAtNanos.isPresent()
                && loop.nanoTime() - joinedAtNanos.getAsLong() >= STABLE_SESSION_TIME.toNanos()) {
            attempts = 0;
        }
        joinedAtNanos = OptionalLong.empty();
        if (relay.reconnect().enabled()) {
            attempts++;
            if (attempts == relay.reconnect().maxRetries()) {
                LOG.error(
                        "Relay {}: {} consecutive connection attempts failed: {}; still retrying",
                        name,
                        attempts,
                        reason);
            }
            cancel(retryTimer);
            retryTimer = loop.schedule(this::connect, relay.reconnect().delay(attempts));
        }
    }

    /** Closes both sessions and schedules a reconnect if enabled. */
    private void restart(String reason) {
        closeSessions();
        onDisconnected(reason);
    }

    private void closeSessions() {
        cancel(retryTimer);
        retryTimer = null;
        RemoteSession previous = remoteSession;
        remoteSession = null;
        if (previous != null) {
            previous.close();
            onRemoteLost();
        }
        endOutage();
        leaveLocalRealm();
    }

    /**
     * An outage lasts until the election is decided. If WELCOME ended it, a remote router that
     * drops or ignores each new session would keep the messages in the buffer forever.
     */
    private void endOutage() {
        cancel(outageTimer);
        outageTimer = null;
    }

    /** Discards buffered messages and closes the local session. */
    private void leaveLocalRealm() {
        counters.dropped.add(offlineBuffer.clear());
        isForwarding = false;
        isReadingPaused = false;
        election.reset();
        RawSession previous = localSession;
        localSession = null;
        localClient.close();
        if (previous != null) {
            previous.close();
        }
    }

    private static void cancel(@Nullable Timer timer) {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Returns the connection state. Thread-safe. */
    public State state() {
        return state;
    }

    /**
     * Describes for operators the messages that stopping the link would discard, or returns empty
     * if there are none. Thread-safe.
     */
    public Optional<String> describeBuffered() {
        int count = offlineBuffer.size();
        return count == 0
                ? Optional.empty()
                : Optional.of(
                        "relay %s is disconnected and has buffered %d messages; restore its connection, or give them up by waiting for its outage.max_time of %d s, and try again"
                                .formatted(name, count, relay.outage().maxTime().toSeconds()));
    }

    public RelayCounters counters() {
        return counters;
    }

    public RelaySpec relay() {
        return relay;
    }

    public RealmSpec realm() {
        return realm;
    }

    /** Returns the current error, or an empty string if there is none. Thread-safe. */
    public String currentError() {
        return state == State.CONNECTED ? rejectionLog.summary() : currentError;
    }

    /** Returns the status for the management API. Thread-safe. */
    public Map<String, Object> status() {
        var status = new LinkedHashMap<String, Object>();
        status.put("uri", realm.uri().toString());
        status.put("state", state.name().toLowerCase(Locale.ROOT));
        status.put("error", currentError());
        status.put("calls_out", counters.out.calls.sum());
        status.put("calls_in", counters.in.calls.sum());
        status.put("events_out", counters.out.events.sum());
        status.put("events_in", counters.in.events.sum());
        status.put("dropped", counters.dropped.sum());
        return status;
    }
}
