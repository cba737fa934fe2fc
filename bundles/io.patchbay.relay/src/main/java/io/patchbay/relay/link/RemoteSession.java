package io.patchbay.relay.link;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A WAMP client session on the remote router. Confined to the link's event loop. */
final class RemoteSession implements ConnectionHandler, RelayClient.MessageSender {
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
    private final RealmLink link;
    private boolean isEstablished;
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
            RealmLink link) {
        this.connection = connection;
        this.codec = new CodecCache().of(serializer);
        this.signer = signer;
        this.link = link;
    }

    private static Map<String, Object> features(List<String> common, String... specific) {
        var features = new LinkedHashMap<String, Object>();
        Stream.concat(common.stream(), Stream.of(specific))
                .forEach(name -> features.put(name, true));
        return Map.of("features", features);
    }

    void sendHello(RealmSpec realm, String agent) {
        var details = new LinkedHashMap<String, Object>();
        details.put("roles", ROLES);
        details.put("agent", agent);
        details.put("x_close_reason", true); // a relay reconnects after GOODBYE and ABORT too
        realm.authid().ifPresent(authid -> details.put("authid", authid));
        if (realm.cryptosign().isPresent()) {
            details.put("authmethods", List.of("cryptosign"));
            details.put("authextra", Map.of("pubkey", realm.cryptosign().get().pubkey()));
        }
        send(new Message.Hello(realm.uri(), Dict.of(details)));
    }

    @Override
    public boolean send(Message.ToRouter message) {
        if (!codec.tryEncode(message, connection.maxMessageBytes())) {
            return false;
        }
        Payload tail = codec.tail();
        connection.send(
                codec.head(), codec.headLength(), tail.bytes(), tail.offset(), tail.length());
        return true;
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
            Message message = codec.decode(data, offset, length);
            if (message instanceof Message.Goodbye goodbye) {
                closeReason = "the remote router sent GOODBYE: " + goodbye.reason();
                send(new Message.Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));
                connection.close(CloseReason.NORMAL);
            } else if (isEstablished) {
                link.onRemoteMessage(message);
            } else {
                handleHandshake(message);
            }
        } catch (RuntimeException e) {
            LOG.debug("Failed to process a message from the remote router", e);
            abort("failed to process a message from the remote router: " + e.getMessage());
        }
    }

    private void handleHandshake(Message message) {
        switch (message) {
            case Message.Challenge m when signer != null && m.method().equals("cryptosign") ->
                    send(new Message.Authenticate(signer.signChallenge(m.extra()), Dict.EMPTY));
            case Message.Welcome m -> {
                isEstablished = true;
                link.onRemoteJoined(this, m.session(), m.details());
            }
            case Message.Abort m -> {
                String detail = m.reason() + " " + m.details().string("message", "");
                closeReason = "the remote router rejected the session: " + detail;
                connection.close(CloseReason.NORMAL);
            }
            default -> abort("received message type " + message.type() + " before WELCOME");
        }
    }

    private void abort(String reason) {
        closeReason = reason;
        Dict details = Dict.of("message", "the relay received an invalid message");
        send(new Message.Abort(details, WampError.PROTOCOL_VIOLATION, Payload.EMPTY));
        connection.close(CloseReason.PROTOCOL_VIOLATION);
    }

    /** Sends GOODBYE if the session is established and closes the connection. */
    void close() {
        if (isEstablished) {
            send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        }
        connection.close(CloseReason.NORMAL);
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
        link.onRemoteClosed(this, closeReason);
    }
}
