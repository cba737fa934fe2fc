package io.patchbay.relay.link;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.RawSession;
import io.patchbay.api.session.RawSessionHandler;
import io.patchbay.api.transport.ClientTransport;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.relay.spec.CryptosignKeySpec;
import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.support.retry.Backoff;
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
import java.util.concurrent.Executor;

/**
 * Links a local realm to the realm of the same name on a remote router. Maintains a session in each
 * and forwards calls and events between them.
 *
 * <p>The local session survives short outages, during which outbound messages are buffered.
 * Confined to one event loop unless noted otherwise.
 */
public final class RealmLink {
    private static final Logger LOG = LoggerFactory.getLogger(RealmLink.class);

    private final RelaySpec relay;
    private final RealmSpec realm;
    private final Context context;
    private final EventLoopExecutor loop;
    private final String name;
    private final RelayCounters counters = new RelayCounters();
    private final RejectionLog rejectionLog;
    private final RelayClient localClient = new RelayClient();
    private final RelayClient remoteClient = new RelayClient();
    private final OfflineBuffer offlineBuffer;
    private final RelayElection election;
    private final MirrorSet mirrors;
    private final RemoteListener remoteListener = new RemoteListener();
    private @Nullable RawSession localSession;
    private @Nullable RemoteSession remoteSession;
    private @Nullable Timer retryTimer;
    private @Nullable Timer outageTimer;
    private int attempts;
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
     * @param agent the agent string sent in HELLO
     * @param worker the executor for blocking work such as reading files
     */
    public record Context(
            LocalSessions sessions,
            ClientTransport transport,
            SerializerSelector formats,
            String agent,
            Executor worker) {}

    /** Selects one of the installed serializers. */
    @FunctionalInterface
    public interface SerializerSelector {
        /**
         * Returns the preferred serializer for a remote router, or {@code null} if none is
         * installed.
         */
        @Nullable Serializer preferred();
    }

    public RealmLink(RelaySpec relay, RealmSpec realm, Context context) {
        this.relay = relay;
        this.realm = realm;
        this.context = context;
        this.loop = context.transport().loop();
        this.name = relay.name() + " (" + realm.uri() + ")";
        this.rejectionLog = new RejectionLog(name);
        this.offlineBuffer = new OfflineBuffer(relay.outageBufferBytes());
        long id = Ids.random();
        this.election =
                new RelayElection(id, localClient, remoteClient, loop, new ElectionListener());
        var forwardingOptions = new ForwardingOptions(id);
        var out =
                new MessageForwarder(
                        localClient,
                        remoteClient,
                        forwardingOptions,
                        offlineBuffer,
                        loop,
                        counters,
                        counters.callsOut,
                        counters.eventsOut,
                        rejectionLog);
        var in =
                new MessageForwarder(
                        remoteClient,
                        localClient,
                        forwardingOptions,
                        new OfflineBuffer(0),
                        loop,
                        counters,
                        counters.callsIn,
                        counters.eventsIn,
                        rejectionLog);
        this.mirrors = new MirrorSet(realm, out, in, rejectionLog);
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
        Serializer serializer = context.formats().preferred();
        if (serializer == null) {
            onConnectFailed(new IOException("no serializer is deployed"));
            return;
        }
        context.worker().execute(() -> connect(serializer));
    }

    private void connect(Serializer serializer) {
        try {
            CryptosignKeySpec key = realm.key().orElse(null);
            CryptosignSigner signer = key == null ? null : CryptosignSigner.of(key);
            context.transport()
                    .connect(
                            relay.connectOptions(),
                            serializer,
                            loop,
                            connection -> onConnected(connection, serializer, signer),
                            this::onConnectFailed);
        } catch (IOException | RuntimeException e) {
            loop.execute(() -> onConnectFailed(e));
        }
    }

    private ConnectionHandler onConnected(
            Connection connection, Serializer serializer, @Nullable CryptosignSigner signer) {
        var newSession = new RemoteSession(connection, serializer, realm, signer, remoteListener);
        remoteSession = newSession;
        if (isStopped) {
            newSession.close();
        } else {
            newSession.sendHello(context.agent());
        }
        return newSession;
    }

    private void onConnectFailed(Throwable cause) {
        onDisconnected(cause.getMessage() == null ? cause.toString() : cause.getMessage());
    }

    /** Handles callbacks from the remote session. */
    private final class RemoteListener implements RemoteSession.Listener {
        @Override
        public void onJoined(RemoteSession source, long id, Dict welcome) {
            boolean supportsCancel =
                    welcome.dict("roles")
                            .dict("dealer")
                            .dict("features")
                            .bool("call_canceling", false);
            remoteClient.open(id, supportsCancel, source);
            counters.connects.increment();
            onRemoteJoined();
        }

        @Override
        public void onMessage(Message message) {
            remoteClient.receive(message);
        }

        @Override
        public void onDrained() {
            if (localSession != null) {
                localSession.drained();
            }
        }

        @Override
        public void onClosed(RemoteSession source, String reason) {
            if (remoteSession == source) {
                remoteSession = null;
                onRemoteLost();
                onDisconnected(reason);
            }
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
            return remoteSession == null ? 0 : remoteSession.pendingBytes();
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

    private void onRemoteJoined() {
        cancel(outageTimer);
        outageTimer = null;
        boolean isNew = localSession == null;
        if (isNew && !joinLocalRealm()) {
            restart("realm " + realm.uri() + " does not exist on the local router");
            return;
        }
        attempts = 0;
        if (isReadingPaused && remoteSession != null) {
            remoteSession.setReading(false);
        }
        election.start(isNew);
    }

    private boolean joinLocalRealm() {
        var identity =
                new Identity(
                        "relay." + relay.name(), Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);
        RawSession opened =
                context.sessions()
                        .open(
                                realm.uri(),
                                identity,
                                Dict.of(RemoteSession.ROLES),
                                loop,
                                new LocalHandler())
                        .orElse(null);
        localSession = opened;
        if (opened != null) {
            localClient.open(
                    opened.id(),
                    true,
                    message -> {
                        opened.send(message);
                        return true;
                    });
        }
        return opened != null;
    }

    /** Starts or stops forwarding according to the election result. */
    private final class ElectionListener implements RelayElection.Listener {
        @Override
        public void onElected() {
            RealmLink.this.startForwarding();
        }

        @Override
        public void onStandby(String reason) {
            if (isForwarding) {
                restart(reason);
            } else if (state != State.STANDBY) {
                state = State.STANDBY;
                currentError = reason;
                LOG.info("Relay {} is on standby: {}", name, reason);
            }
        }
    }

    private void startForwarding() {
        if (remoteSession == null || state == State.CONNECTED) {
            return;
        }
        boolean isResumed = isForwarding;
        isForwarding = true;
        state = State.CONNECTED;
        currentError = "";
        LOG.info("Relay {} is connected to {}", name, relay.connectOptions());
        mirrors.open(isResumed);
        offlineBuffer.flush();
        scheduleMirrorRetry();
    }

    /** Periodically retries rejected registrations and subscriptions. */
    private void scheduleMirrorRetry() {
        cancel(retryTimer);
        retryTimer =
                loop.schedule(
                        () -> {
                            mirrors.retry();
                            scheduleMirrorRetry();
                        },
                        relay.backoffMin());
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
            outageTimer = loop.schedule(this::onOutageTimeout, relay.maxOutage());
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
        leaveLocalRealm();
    }

    private void onDisconnected(String reason) {
        if (isStopped) {
            return;
        }
        if (!reason.equals(currentError)) {
            LOG.warn("Relay {}: no connection to {}: {}", name, relay.connectOptions(), reason);
        }
        currentError = reason;
        state = State.DISCONNECTED;
        if (relay.isReconnectEnabled()) {
            attempts++;
            if (attempts == relay.attemptsBeforeError()) {
                LOG.error(
                        "Relay {}: {} consecutive connection attempts failed: {}; still retrying",
                        name,
                        attempts,
                        reason);
            }
            cancel(retryTimer);
            retryTimer = loop.schedule(this::connect, reconnectDelay());
        }
    }

    /** Returns the exponential backoff delay, with jitter if configured. */
    private Duration reconnectDelay() {
        var backoff = new Backoff(relay.backoffMin(), relay.backoffMax());
        return Duration.ofNanos(
                relay.isJittered()
                        ? backoff.jitteredDelayNanos(attempts)
                        : backoff.delayNanos(attempts));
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
        cancel(outageTimer);
        outageTimer = null;
        leaveLocalRealm();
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

    public RelayCounters counters() {
        return counters;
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
        status.put("calls_out", counters.callsOut.sum());
        status.put("calls_in", counters.callsIn.sum());
        status.put("events_out", counters.eventsOut.sum());
        status.put("events_in", counters.eventsIn.sum());
        status.put("dropped", counters.dropped.sum());
        return status;
    }
}
