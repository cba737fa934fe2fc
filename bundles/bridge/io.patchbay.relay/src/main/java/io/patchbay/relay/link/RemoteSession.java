package io.patchbay.relay.link;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.client.WampClient;
import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.AttributeLimitException;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;
import io.patchbay.wamp.format.DecodeBudget.Account;
import io.patchbay.wamp.format.EncodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Connects a {@link RelayClient} to the remote router for one session. Confined to the link's event
 * loop.
 */
final class RemoteSession implements ConnectionHandler, WampClient.SessionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteSession.class);

    private static final List<String> PUBSUB =
            List.of("publisher_identification", "payload_passthru_mode");
    private static final List<String> RPC =
            List.of(
                    "progressive_call_results",
                    "progressive_call_invocations",
                    "call_canceling",
                    "caller_identification",
                    "payload_passthru_mode");

    /** The roles and features that a relay announces in both realms. */
    static final Map<String, Object> ROLES =
            Map.of(
                    "publisher", features(PUBSUB, "publisher_exclusion"),
                    "subscriber",
                            features(
                                    PUBSUB,
                                    "pattern_based_subscription",
                                    "subscription_revocation"),
                    "caller", features(RPC),
                    "callee",
                            features(
                                    RPC,
                                    "pattern_based_registration",
                                    "shared_registration",
                                    "registration_revocation"));

    private final Connection connection;
    private final MessageCodec codec;

    private final @Nullable CryptosignSigner signer;
    private final RelayClient client;
    private final RealmLink link;

    /** Whether the client, which is reused for the next connection, belongs to this one. */
    private Account encoding = EncodeBudget.UNLIMITED;

    private boolean isAttached;

    private String closeReason = "the connection was lost";

    /**
     * Creates a session on an open connection.
     *
     * @param signer the cryptosign signer, or {@code null} for anonymous authentication
     */
    RemoteSession(
            Connection connection,
            Serializer serializer,
            @Nullable CryptosignSigner signer,
            RelayClient client,
            RealmLink link) {
        this.connection = connection;
        this.codec = new CodecCache().of(serializer);

        this.signer = signer;
        this.client = client;
        this.link = link;
    }

    private static Map<String, Object> features(List<String> common, String... specific) {
        return WampClient.role(Stream.concat(common.stream(), Stream.of(specific)).toList());
    }

    void join(RealmSpec realm, String agent) {
        var details = new LinkedHashMap<String, Object>();
        details.put("roles", ROLES);
        details.put("agent", agent);
        details.put("x_close_reason", true); // a relay reconnects after GOODBYE and ABORT too
        details.put(RelayOptions.REQUEST, true);
        realm.authid().ifPresent(authid -> details.put("authid", authid));
        if (realm.cryptosign().isPresent()) {
            details.put("authmethods", List.of("cryptosign"));
            details.put("authextra", Map.of("pubkey", realm.cryptosign().get().pubkey()));
        }
        encoding = NodeMemory.SHARED.realm(realm.uri()).encoding();
        isAttached = true;
        client.join(new Message.Hello(realm.uri(), Dict.of(details)), this::send, this);
    }

    private boolean send(Message.ToRouter message) {
        try {
            if (!codec.tryEncode(message, connection.maxMessageBytes(), encoding)) {
                return false;
            }
            Payload tail = codec.tail();
            connection.send(
                    codec.head(), codec.headLength(), tail.bytes(), tail.offset(), tail.length());
            return true;
        } finally {
            codec.release();
        }
    }

    long pendingBytes() {
        return connection.pendingBytes();
    }

    long writtenBytes() {
        return connection.writtenBytes();
    }

    void setReading(boolean enabled) {
        connection.setReading(enabled);
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        try {
            if (isAttached) {
                decodeAndDispatch(data, offset, length);
            }
        } catch (RuntimeException e) {
            LOG.debug("Failed to process a message from the remote router", e);
            abort("failed to process a message from the remote router: " + e.getMessage());
        }
    }

    private void decodeAndDispatch(byte[] data, int offset, int length) {
        try {
            client.receive(codec.decode(data, offset, length));
        } catch (AttributeLimitException e) {
            refuse(e);
        }
    }

    /** Keeps the link, because any client of the remote router can cause oversized details. */
    private void refuse(AttributeLimitException cause) {
        link.counters().dropped.increment();
        switch (cause.refused()) {
            case Message.Event m -> {}
            case Message.Invocation m -> refuseInvocation(m);
            case Message.Result m -> abortCall(m.request(), cause);
            case Message.Error m -> abortCall(m.request(), cause);
            default -> throw cause;
        }
    }

    private void refuseInvocation(Message.Invocation invocation) {
        long id = invocation.request();
        if (client.findInvocation(id) instanceof ForwardedCall call) {
            call.abort(WampError.PAYLOAD_SIZE_EXCEEDED, AttributeLimitException.TEXT);
        } else if (!client.ignoresChunksOf(id)) {
            client.ignoreChunksOf(id);
            client.send(
                    Message.Error.of(
                            Message.INVOCATION,
                            id,
                            WampError.PAYLOAD_SIZE_EXCEEDED,
                            AttributeLimitException.TEXT));
        }
    }

    private void abortCall(long request, AttributeLimitException cause) {
        switch (client.findRequest(request)) {
            case ForwardedCall call ->
                    call.abort(WampError.PAYLOAD_SIZE_EXCEEDED, AttributeLimitException.TEXT);
            case null -> {}
            default -> throw cause;
        }
    }

    @Override
    public String onChallenge(Message.Challenge challenge) {
        if (signer == null || !challenge.method().equals("cryptosign")) {
            throw new ProtocolViolationException("received a CHALLENGE for a method not offered");
        }
        return signer.signChallenge(challenge.extra());
    }

    @Override
    public void onWelcome(Message.Welcome welcome) {
        link.onRemoteJoined(welcome.details());
    }

    @Override
    public void onAbort(Message.Abort abort) {
        String detail = abort.reason() + " " + abort.details().string("message", "");
        closeReason = "the remote router rejected the session: " + detail;
        disconnect(CloseReason.NORMAL);
    }

    @Override
    public void onGoodbye(Message.Goodbye goodbye) {
        closeReason = "the remote router sent GOODBYE: " + goodbye.reason();
        disconnect(CloseReason.NORMAL);
    }

    private void abort(String reason) {
        closeReason = reason;
        Dict details = Dict.of("message", "the relay received an invalid message");
        send(new Message.Abort(details, WampError.PROTOCOL_VIOLATION, Payload.EMPTY));
        disconnect(CloseReason.PROTOCOL_VIOLATION);
    }

    /** Sends GOODBYE if the session is established and closes the connection. */
    void close() {
        if (isAttached) {
            client.leave(WampError.CLOSE_REALM);
        }
        disconnect(CloseReason.NORMAL);
    }

    private void disconnect(CloseReason reason) {
        isAttached = false;
        connection.close(reason);
    }

    @Override
    public void onProtocolViolation(String reason) {
        abort(reason);
    }

    @Override
    public void drained() {
        link.onRemoteDrained();
    }

    @Override
    public void shutDown(Uri reason) {
        close();
    }

    @Override
    public void closed() {
        isAttached = false;
        link.onRemoteClosed(this, closeReason);
    }
}
