package io.patchbay.relay.link;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.Peer;
import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.Codecs;
import io.patchbay.wamp.codec.MessageCodec;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A session in a realm of the distant router, from the client's side. On the link's loop. */
final class Remote implements Peer, Side.Wire {
    private static final Logger LOG = LoggerFactory.getLogger(Remote.class);

    /** What a relay can do, in whichever realm. */
    static final Map<String, Object> ROLES =
            Map.of(
                    "publisher",
                            features(
                                    "publisher_identification",
                                    "publisher_exclusion",
                                    "payload_passthru_mode"),
                    "subscriber",
                            features(
                                    "publisher_identification",
                                    "pattern_based_subscription",
                                    "subscription_revocation",
                                    "payload_passthru_mode"),
                    "caller",
                            features(
                                    "progressive_call_results",
                                    "progressive_call_invocations",
                                    "call_canceling",
                                    "caller_identification",
                                    "payload_passthru_mode"),
                    "callee",
                            features(
                                    "progressive_call_results",
                                    "progressive_call_invocations",
                                    "call_canceling",
                                    "caller_identification",
                                    "pattern_based_registration",
                                    "shared_registration",
                                    "registration_revocation",
                                    "payload_passthru_mode"));

    private final Connection connection;
    private final MessageCodec codec;
    private final RealmSpec realm;
    private final @Nullable Signer signer;
    private final Host host;
    private boolean isEstablished;
    private String trouble = "the connection broke";

    /** Whose session it is. */
    interface Host {
        /**
         * The session is there.
         *
         * @param welcome {@code WELCOME.Details}
         */
        void joined(Remote remote, long session, Dict welcome);

        void received(Message message);

        void drained();

        /** The session and its connection are gone. */
        void left(Remote remote, String why);
    }

    /**
     * @param signer null for an anonymous client
     */
    Remote(
            Connection connection,
            Serializer serializer,
            RealmSpec realm,
            @Nullable Signer signer,
            Host host) {
        this.connection = connection;
        this.codec = serializer.codec(new Codecs());
        this.realm = realm;
        this.signer = signer;
        this.host = host;
    }

    private static Map<String, Object> features(String... names) {
        var features = new LinkedHashMap<String, Object>();
        for (String name : names) {
            features.put(name, true);
        }
        return Map.of("features", features);
    }

    void greet(String agent) {
        var details = new LinkedHashMap<String, Object>();
        details.put("roles", ROLES);
        details.put("agent", agent);
        realm.authid().ifPresent(authid -> details.put("authid", authid));
        realm.key()
                .ifPresent(
                        key -> {
                            details.put("authmethods", List.of("cryptosign"));
                            details.put("authextra", Map.of("pubkey", key.publicKey()));
                        });
        send(new Message.Hello(realm.uri(), Dict.of(details)));
    }

    @Override
    public boolean send(Message.ToRouter message) {
        codec.encode(message);
        Payload tail = codec.tail();
        if (codec.headLength() + tail.length() > connection.maxMessageBytes()) {
            return false;
        }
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

    void setReading(boolean on) {
        connection.setReading(on);
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        try {
            Message message = codec.decode(data, offset, length);
            if (message instanceof Message.Goodbye goodbye) {
                trouble = "the other router said " + goodbye.reason();
                send(new Message.Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));
                connection.close(CloseReason.NORMAL);
            } else if (isEstablished) {
                host.received(message);
            } else {
                establish(message);
            }
        } catch (RuntimeException e) {
            LOG.debug("details", e);
            giveUp("what the other router sent is of no use: " + e.getMessage());
        }
    }

    private void establish(Message message) {
        switch (message) {
            case Message.Challenge m when signer != null && m.method().equals("cryptosign") ->
                    send(new Message.Authenticate(signer.answer(m.extra()), Dict.EMPTY));
            case Message.Welcome m -> {
                isEstablished = true;
                host.joined(this, m.session(), m.details());
            }
            case Message.Abort m -> {
                trouble =
                        "the other router refuses: "
                                + m.reason()
                                + " "
                                + m.details().string("message", "");
                connection.close(CloseReason.NORMAL);
            }
            default -> giveUp("the other router sent " + message.type() + " before WELCOME");
        }
    }

    private void giveUp(String why) {
        trouble = why;
        send(
                new Message.Abort(
                        Dict.of("message", "a relay ends"),
                        WampError.PROTOCOL_VIOLATION,
                        Payload.EMPTY));
        connection.close(CloseReason.PROTOCOL_VIOLATION);
    }

    /** Says GOODBYE and hangs up. */
    void close() {
        if (isEstablished) {
            send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        }
        connection.close(CloseReason.NORMAL);
    }

    @Override
    public void violated(String what) {
        giveUp(what);
    }

    @Override
    public void drained() {
        host.drained();
    }

    @Override
    public void shutDown(Uri reason) {
        close();
    }

    @Override
    public void closed() {
        host.left(this, trouble);
    }
}
