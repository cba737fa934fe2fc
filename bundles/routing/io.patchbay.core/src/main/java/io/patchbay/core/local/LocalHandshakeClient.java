package io.patchbay.core.local;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.connection.Handshake;
import io.patchbay.core.connection.HandshakeClient;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.quota.SessionQuota;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientFeatures;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RouterHost;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The handshake callbacks of an in-process client, which is authenticated like a network client.
 * Confined to its session's event loop.
 */
final class LocalHandshakeClient implements HandshakeClient {
    private static final Logger LOG = LoggerFactory.getLogger(LocalHandshakeClient.class);

    private final RouterHost host;
    private final EventLoopExecutor loop;
    private final ConnectionInfo connection;
    private final String signature;
    private final CompletableFuture<LocalSession> joined = new CompletableFuture<>();
    private final CompletableFuture<Identity> authenticated = new CompletableFuture<>();

    /** The one of the two futures that the caller waits for. */
    private CompletableFuture<?> outcome = joined;

    private @Nullable Handshake handshake;
    private @Nullable LocalClient client;
    private boolean signatureSent;
    private boolean isDedicated;

    /**
     * @param signature the response to a CHALLENGE
     */
    LocalHandshakeClient(
            RouterHost host, EventLoopExecutor loop, ConnectionInfo connection, String signature) {
        this.host = host;
        this.loop = loop;
        this.connection = connection;
        this.signature = signature;
    }

    /** Starts a handshake that opens a session. Thread-safe. */
    CompletionStage<LocalSession> join(HandshakeService handshakeService, Message.Hello hello) {
        loop.execute(() -> start(handshakeService, hello));
        return joined;
    }

    /** Starts a handshake that opens no session. Thread-safe. */
    CompletionStage<Identity> authenticate(HandshakeService handshakeService, Message.Hello hello) {
        outcome = authenticated;
        loop.execute(() -> start(handshakeService, hello));
        return authenticated;
    }

    private void start(HandshakeService handshakeService, Message.Hello hello) {
        if (host.isDraining()) {
            abort(WampError.UNAVAILABLE, "the router is shutting down");
            return;
        }
        EventLoopExecutor.Timer deadline =
                loop.schedule(this::onTimeout, host.limits().helloTimeout());
        isDedicated = hello.details().bool(LocalSessions.DEDICATED, false);
        handshake = handshakeService.newHandshake(this, hello);
        outcome.whenComplete((result, failure) -> loop.execute(() -> cleanUp(deadline)));
        try {
            handshake.start();
        } catch (RuntimeException e) {
            onInternalError(e);
        }
    }

    private void cleanUp(EventLoopExecutor.Timer deadline) {
        deadline.cancel();
        if (handshake != null) {
            handshake.cancel();
        }
        if (client != null && joined.isCompletedExceptionally()) {
            client.close();
        }
    }

    private void onTimeout() {
        abort(WampError.UNAVAILABLE, "the handshake timed out");
    }

    @Override
    public EventLoopExecutor loop() {
        return loop;
    }

    @Override
    public ConnectionInfo info() {
        return connection;
    }

    @Override
    public boolean isEstablishing(Handshake candidate) {
        return handshake == candidate && !outcome.isDone();
    }

    /**
     * Responds to the first CHALLENGE. A second one fails authentication, because there is only one
     * signature.
     */
    @Override
    public void challenge(Message.Challenge challenge) {
        if (signatureSent || handshake == null) {
            abort(WampError.AUTHENTICATION_FAILED, "authentication failed");
        } else {
            signatureSent = true;
            handshake.authenticate(new Message.Authenticate(signature, Dict.EMPTY));
        }
    }

    @Override
    public void admit(Realm realm, ClientInfo admitted, SessionQuota quota) {
        var info =
                new ClientInfo(
                        admitted.id(),
                        admitted.identity(),
                        connection,
                        isDedicated ? ClientFeatures.DEDICATED : ClientFeatures.LOCAL,
                        admitted.attributes());
        client = new LocalClient(host, loop, realm, info);
        client.session.setQuota(quota);
        client.member.join();
    }

    @Override
    public boolean isInProcess() {
        return true;
    }

    @Override
    public boolean needsSession() {
        return outcome == joined;
    }

    @Override
    public void authenticated(Identity identity) {
        authenticated.complete(identity);
    }

    @Override
    public void welcome() {
        joined.complete(Objects.requireNonNull(client));
    }

    @Override
    public void abort(Uri reason, String text) {
        boolean isThrottled =
                JoinDecision.THROTTLED.equals(new JoinDecision.Rejected(reason, text));
        Uri error = isThrottled ? ManagementError.TOO_MANY_REQUESTS : reason;
        if (outcome.completeExceptionally(new WampException(error, Payload.of(text)))) {
            host.counters().aborted(reason);
        }
    }

    @Override
    public void onInternalError(Throwable cause) {
        host.counters().internalErrors.increment();
        PluginGuard.logFailure(
                LOG,
                "Internal error during the in-process handshake for client "
                        + connection.remote()
                        + "; rejecting the session",
                null,
                cause);
        outcome.completeExceptionally(cause);
    }
}
