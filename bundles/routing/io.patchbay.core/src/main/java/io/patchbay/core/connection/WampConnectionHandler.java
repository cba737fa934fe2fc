package io.patchbay.core.connection;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.quota.SessionQuota;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.runtime.ErrorTextLimit;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionContext;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Abort;
import io.patchbay.wamp.Message.Goodbye;
import io.patchbay.wamp.Message.Hello;
import io.patchbay.wamp.Message.Welcome;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.AttributeLimitException;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The router-side WAMP state machine of a connection. A connection can carry several sessions in
 * sequence.
 *
 * <p>Client libraries such as AutobahnJS and Wampy treat GOODBYE and ABORT as final, but reconnect
 * after a lost connection. For a temporary condition, this class therefore closes only the
 * transport; see {@link #closeIfTemporary}.
 *
 * <p>Specification: Basic Profile, "Sessions".
 */
public final class WampConnectionHandler implements ConnectionHandler, HandshakeClient {
    private static final Logger LOG = LoggerFactory.getLogger(WampConnectionHandler.class);

    /** The HELLO detail with which a client asks for GOODBYE or ABORT in every case. */
    private static final String WANTS_CLOSE_REASON = "x_close_reason";

    /** The reasons after which a client should reconnect. */
    private static final Map<Uri, CloseReason> TEMPORARY_REASONS =
            Map.of(
                    WampError.SYSTEM_SHUTDOWN, CloseReason.RESTARTING,
                    WampError.UNAVAILABLE, CloseReason.TRY_AGAIN_LATER,
                    // The callee lost a registration when a partition healed.
                    WampError.PROCEDURE_ALREADY_EXISTS, CloseReason.TRY_AGAIN_LATER);

    private enum State {
        /** No session; waiting for HELLO. */
        CLOSED,
        /** HELLO was received and the handshake is in progress. */
        ESTABLISHING,
        ESTABLISHED,
        /** The router is waiting for the reply to GOODBYE, or for the transport to close. */
        SHUTTING_DOWN,
        /** The connection is closed; no messages are sent or handled. */
        DISCONNECTED
    }

    private final Connection connection;
    private final MessageCodec codec;
    private final LoopState loopState;
    private final SessionContext context;
    private final HandshakeService handshakeService;
    private final BooleanSupplier sendsGoodbyeOnShutdown;
    private final Consumer<WampConnectionHandler> onClose;
    private final ConnectionOutput output;
    private State state = State.CLOSED;
    private boolean wantsCloseReason;
    private @Nullable Handshake handshake;
    private @Nullable RealmSession member;
    private EventLoopExecutor.@Nullable Timer deadline;

    /**
     * @param onClose called once when the connection closes
     */
    public WampConnectionHandler(
            Connection connection,
            Serializer serializer,
            LoopState loopState,
            SessionContext context,
            HandshakeService handshakeService,
            BooleanSupplier sendsGoodbyeOnShutdown,
            Consumer<WampConnectionHandler> onClose) {
        this.connection = connection;
        this.codec = loopState.codecs().of(serializer);
        this.loopState = loopState;
        this.context = context;
        this.handshakeService = handshakeService;
        this.sendsGoodbyeOnShutdown = sendsGoodbyeOnShutdown;
        this.onClose = onClose;
        this.output = new ConnectionOutput(this, connection, codec, loopState);
        setDeadline(context.limits().helloTimeout(), this::onHandshakeTimeout);
    }

    public Format format() {
        return codec.format();
    }

    @Override
    public EventLoopExecutor loop() {
        return loopState.loginExecutor();
    }

    public LoopState loopState() {
        return loopState;
    }

    @Override
    public ConnectionInfo info() {
        return connection.info();
    }

    /** Closes the connection after message handling threw an exception. */
    void failed(Throwable e) {
        if (e instanceof ProtocolViolationException) {
            reportAndAbort(WampError.PROTOCOL_VIOLATION, String.valueOf(e.getMessage()));
        } else {
            onInternalError(e);
        }
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        if (state == State.DISCONNECTED) {
            return;
        }
        try {
            decodeAndHandle(data, offset, length);
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    private void decodeAndHandle(byte[] data, int offset, int length) {
        Message message;
        try {
            message = codec.decode(data, offset, length);
        } catch (AttributeLimitException e) {
            if (member == null || state != State.ESTABLISHED) {
                throw e;
            }
            RealmSession established = member;
            count(e.refused(), length);
            established.refuseOversized(e.refused());
            established.session().queue().pauseInputIfCongested();
            return;
        }
        count(message, length);
        handle(message);
    }

    private void count(Message message, int length) {
        loopState.received(message.type());
        if (member != null) {
            member.session().traffic().received(length);
            member.throttle(message, length);
        }
    }

    private void handle(Message message) {
        RealmSession established = member;
        if (established != null && state == State.ESTABLISHED) {
            handle(established, message);
        } else if (message instanceof Abort abort) {
            reportEnd("the client sent ABORT with " + abort.reason());
            finish(CloseReason.NORMAL);
        } else {
            switch (state) {
                case CLOSED -> open(message);
                case ESTABLISHING -> authenticate(message);
                case SHUTTING_DOWN -> awaitGoodbye(message);
                default -> {}
            }
        }
    }

    private void handle(RealmSession established, Message message) {
        switch (message) {
            case Goodbye m -> established.whenHandled(m, () -> onGoodbye(m.reason()));
            case Abort m -> {
                established.flush();
                reportEnd("the client sent ABORT with " + m.reason());
                finish(CloseReason.NORMAL);
            }
            default -> {
                established.handle(message);
                established.session().queue().pauseInputIfCongested();
            }
        }
    }

    private void open(Message message) {
        if (!(message instanceof Hello hello)) {
            throw unexpected(message, "before a session was established");
        }
        Map<String, ?> details = hello.details().asMap();
        wantsCloseReason =
                Boolean.TRUE.equals(details.get(WANTS_CLOSE_REASON)) || isAutobahnPython(details);
        if (!reserveMemory(hello)) {
            return;
        }
        state = State.ESTABLISHING;
        handshake = handshakeService.newHandshake(this, hello);
        handshake.start();
    }

    /**
     * Recognizes AutobahnPython, which names no agent, by its own feature. It retries after GOODBYE
     * and ABORT. On Twisted, it exits after a clean close before WELCOME.
     */
    private static boolean isAutobahnPython(Map<String, ?> details) {
        return details.get("roles") instanceof Map<?, ?> roles
                && roles.get("caller") instanceof Map<?, ?> caller
                && caller.get("features") instanceof Map<?, ?> features
                && features.containsKey("payload_encryption_cryptobox");
    }

    private void authenticate(Message message) {
        if (!(message instanceof Message.Authenticate response) || handshake == null) {
            throw unexpected(message, "while the session was being established");
        }
        Handshake current = handshake;
        if (reserveMemory(response)) {
            current.authenticate(response);
        }
    }

    private static ProtocolViolationException unexpected(Message message, String when) {
        return new ProtocolViolationException(
                "received " + RouterCounters.messageName(message.type()) + " " + when);
    }

    @Override
    public boolean reserveMemory(HeapSized data) {
        boolean reserved = connection.reserveMemory(data.heapSize());
        if (!reserved) {
            reportAndAbort(
                    WampError.UNAVAILABLE,
                    "the memory budget for unauthenticated clients is exhausted");
        }
        return reserved;
    }

    @Override
    public Runnable retainMemory() {
        return connection.retainMemory();
    }

    private void awaitGoodbye(Message message) {
        if (message instanceof Goodbye) {
            finish(CloseReason.GOING_AWAY);
        }
    }

    /** Replies to the client's GOODBYE and leaves the connection open for another session. */
    private void onGoodbye(Uri reason) {
        sendQueuedEvents();
        reportEnd(ClientFailure.Kind.GOODBYE, "the client sent GOODBYE with " + reason);
        output.send(new Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));
        endSession();
        state = State.CLOSED;
        connection.markUnauthenticated();
        setDeadline(context.limits().helloTimeout(), this::onRejoinTimeout);
    }

    /** Sends a CHALLENGE. */
    @Override
    public void challenge(Message.Challenge challenge) {
        output.send(challenge);
    }

    @Override
    public void admit(Realm realm, ClientInfo client, SessionQuota quota) {
        var joined = new RouterSession(client, realm.policy(), context, loopState, output);
        joined.setQuota(quota);
        output.onJoined(joined.traffic(), realm.policy().memory());
        member = new RealmSession(realm, joined);
        member.join();
        quota.throttleJoin(joined);
        joined.memory()
                .account()
                .reserve(connection.overheadBytes() + cookieBytes() + info().headers().sizeBytes());
    }

    private long cookieBytes() {
        return info().cookies().isEmpty() ? 0 : DecodeBudget.sizeOf(info().cookies());
    }

    @Override
    public void welcome() {
        RouterSession joined = Objects.requireNonNull(member).session();
        connection.chargeTo(joined.realm(), joined.id());
        connection.markAuthenticated();
        Objects.requireNonNull(handshake).enableRenewal(member);
        Dict details = handshakeService.welcomeDetails(joined, Objects.requireNonNull(handshake));
        if (output.send(new Welcome(joined.id(), details))) {
            cancelDeadline();
            handshake = null;
            state = State.ESTABLISHED;
        } else {
            reportAndAbort(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "WELCOME exceeds the client's maximum message size");
        }
    }

    @Override
    public boolean isEstablishing(Handshake candidate) {
        return state == State.ESTABLISHING && handshake == candidate;
    }

    private void onRejoinTimeout() {
        if (state == State.CLOSED) {
            finish(CloseReason.NORMAL);
        } else {
            onHandshakeTimeout();
        }
    }

    private void onHandshakeTimeout() {
        if (handshake != null && handshake.waitsForRealms()) {
            reportAndAbort(WampError.UNAVAILABLE, "this node has not loaded its realms yet");
            return;
        }
        boolean isRouterLate = handshake != null && !handshake.isClientLate();
        long millis = context.limits().helloTimeout().toMillis();
        reportAndAbort(
                isRouterLate ? WampError.UNAVAILABLE : WampError.PROTOCOL_VIOLATION,
                "no session was established within " + millis + " ms");
    }

    /** Aborts for a reason that the handshake has not reported itself. */
    private void reportAndAbort(Uri reason, String text) {
        if (state == State.CLOSED) {
            ClientFailure.ofConnection(info().remote(), info().transport(), reason + ": " + text)
                    .report();
        }
        reportEnd(reason + ": " + text);
        abort(reason, text);
    }

    private void reportEnd(String reason) {
        reportEnd(ClientFailure.Kind.DISCONNECT, reason);
    }

    /** Tells operators why the session or login is about to end, if there is one. */
    private void reportEnd(ClientFailure.Kind kind, String reason) {
        if (member != null) {
            ClientFailure.ofEnd(kind, member.session(), reason).report();
            RequestTrace.of(member.session(), 0, 0, null).step(TraceStep.Kind.LEFT, reason);
        } else if (handshake != null) {
            handshake.reportUnfinished(reason);
        }
    }

    /** Closes the connection, after an ABORT unless the reason is temporary. */
    @Override
    public void abort(Uri reason, String text) {
        abort(reason, text, reason);
    }

    /** Counts the error under a fixed label, because applications can use any number of URIs. */
    @Override
    public void abortWithApplicationError(Uri reason, String text) {
        abort(reason, text, WampError.AUTHENTICATION_FAILED);
    }

    private void abort(Uri reason, String text, Uri category) {
        if (state == State.DISCONNECTED) {
            return;
        }
        String message = ErrorTextLimit.truncate(text);
        boolean isViolation = category.equals(WampError.PROTOCOL_VIOLATION);
        context.counters().aborted(category);
        if (isViolation) {
            context.counters().protocolViolations.log(info().remote(), message);
        }
        LOG.debug("Aborting connection from {} with {}: {}", info().remote(), reason, message);
        if (!closeIfTemporary(category, message)) {
            output.send(new Abort(Dict.of("message", message), reason, Payload.EMPTY));
        }
        finish(isViolation ? CloseReason.PROTOCOL_VIOLATION : CloseReason.REFUSED);
    }

    /**
     * Closes the transport without a WAMP message if the client should reconnect.
     *
     * @return {@code false} if the client must be sent GOODBYE or ABORT instead
     */
    private boolean closeIfTemporary(Uri reason, String message) {
        CloseReason closeReason = TEMPORARY_REASONS.get(reason);
        boolean isGoodbyeConfigured =
                closeReason == CloseReason.RESTARTING && sendsGoodbyeOnShutdown.getAsBoolean();
        if (closeReason == null || wantsCloseReason || isGoodbyeConfigured) {
            return false;
        }
        connection.close(
                closeReason, message.isEmpty() ? reason.toString() : reason + ": " + message);
        return true;
    }

    /** Logs an unexpected exception and closes only this connection. */
    @Override
    public void onInternalError(Throwable cause) {
        context.counters().internalErrors.increment();
        PluginGuard.logFailure(
                LOG,
                "Closing session %s from %s after an internal error"
                        .formatted(
                                member == null ? "(none)" : member.session().id(),
                                connection.info().remote()),
                null,
                cause);
        reportEnd("an internal error occurred; see the log");
        finish(CloseReason.INTERNAL_ERROR);
    }

    /** Frees the connection's memory. A client that has read its messages is told the reason. */
    void shed() {
        if (connection.pendingBytes() == 0) {
            shutDown(WampError.UNAVAILABLE, Dict.of("message", SessionMemory.EXHAUSTED));
        } else {
            reportEnd(slowConsumer() + ", and " + SessionMemory.EXHAUSTED);
            finish(CloseReason.TOO_SLOW);
            connection.abort();
        }
    }

    void closeSlowConsumer() {
        reportEnd(slowConsumer());
        finish(CloseReason.TOO_SLOW);
    }

    private String slowConsumer() {
        return "slow consumer: the client had not read " + connection.pendingBytes() + " bytes";
    }

    @Override
    public void onProtocolViolation(String description) {
        reportAndAbort(WampError.PROTOCOL_VIOLATION, description);
    }

    @Override
    public void drained() {
        if (member != null) {
            member.session().queue().onDrained();
        }
    }

    @Override
    public void shutDown(Uri reason) {
        shutDown(reason, Dict.EMPTY);
    }

    /**
     * Closes the connection, after a GOODBYE unless the reason is temporary.
     *
     * @param details the GOODBYE details
     */
    void shutDown(Uri reason, Dict details) {
        switch (state) {
            case ESTABLISHED -> {
                beginShutdown(reason, details);
                if (!closeIfTemporary(reason, details.string("message", ""))) {
                    output.send(new Goodbye(details, reason));
                }
            }
            case ESTABLISHING -> abort(reason, "the router is closing this connection");
            case CLOSED -> finish(TEMPORARY_REASONS.getOrDefault(reason, CloseReason.GOING_AWAY));
            default -> {}
        }
    }

    /** Like {@link #shutDown(Uri)}, after the messages that wait for the turn of the realm. */
    public void shutDownInTurn(Uri reason) {
        if (member == null) {
            shutDown(reason);
        } else {
            loopState.runOrQueue(member.session().realm(), () -> shutDown(reason));
        }
    }

    /** Sends GOODBYE whatever the reason is, because an administrator has chosen it. */
    void kill(Uri reason, Dict details) {
        if (state == State.ESTABLISHED) {
            beginShutdown(reason, details);
            output.send(new Goodbye(details, reason));
        } else {
            shutDown(reason, details);
        }
    }

    /** Ends the session and gives the client time to read its remaining messages. */
    private void beginShutdown(Uri reason, Dict details) {
        sendQueuedEvents();
        String message = details.string("message", "");
        reportEnd(
                "the router closed the session with "
                        + reason
                        + (message.isEmpty() ? "" : ": " + message));
        endSession();
        state = State.SHUTTING_DOWN;
        setDeadline(context.limits().goodbyeTimeout(), () -> finish(CloseReason.GOING_AWAY));
    }

    @Override
    public void onInputDiscarded(int messages) {
        if (member != null) {
            context.counters().eventsDropped.add(messages);
        }
    }

    @Override
    public void closed() {
        if (member != null) {
            member.flush();
        }
        String cause = connection.closeCause();
        reportEnd(
                "the connection was closed without GOODBYE"
                        + (cause.isEmpty() ? "" : ": " + cause));
        finish(CloseReason.NORMAL);
    }

    private void finish(CloseReason reason) {
        if (state == State.DISCONNECTED) {
            return;
        }
        state = State.DISCONNECTED;
        cancelDeadline();
        if (handshake != null) {
            handshake.cancel();
            handshake = null;
        }
        try {
            endSession();
        } finally {
            connection.close(reason);
            onClose.accept(this);
        }
    }

    private void sendQueuedEvents() {
        if (member != null) {
            member.session().queue().catchUp();
        }
    }

    private void endSession() {
        if (member != null) {
            member.end();
            member = null;
        }
    }

    private void setDeadline(Duration delay, Runnable task) {
        cancelDeadline();
        deadline = loop().schedule(task, delay);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel();
            deadline = null;
        }
    }
}
