package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.serializer.msgpack.MsgPackSerializer;
import io.patchbay.serializer.ubjson.UbjsonSerializer;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Tests every shipped serializer over WebSocket and RawSocket. */
class SerializersIT {
    private static final String REALM = "com.acme";
    private static final String PASSWORD = "correct horse";

    /** The private key for {@link #PUBLIC_KEY}: the bytes from 0 to 31. */
    private static final String KEY =
            "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";

    private static final String PUBLIC_KEY =
            "03a107bff3ce10be1d70dd18e74bc09967e4d6309ba50d5f1ddc8664125531b8";

    private static final String REALMS =
            """
            , {"uri": "com.acme", "authmethods": ["wampcra", "cryptosign", "ticket"],
              "password_opts": {"protocol": "cra",
                "params": {"kdf": "pbkdf2", "iterations": 10000}},
              "users": [{"username": "joe", "password": "correct horse",
                "authorized_keys": ["%s"]}],
              "sources": [
                {"usernames": "all", "authmethod": "wampcra", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "cryptosign", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": "all", "uri": "", "match": "prefix",
                "permissions": ["wamp.call", "bondy.issue"]}]}]
            """
                    .formatted(PUBLIC_KEY);

    @TempDir private static Path folder;

    private static RouterProcess router;

    @BeforeAll
    static void start() throws IOException {
        router = RouterProcess.in(folder).withFeature("ubjson", true);
        Path file = router.etc("realms.json");
        String shipped = Files.readString(file).strip();
        Files.writeString(file, shipped.substring(0, shipped.length() - 1) + REALMS);
        router.start();
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
    }

    static List<Serializer> serializers() {
        return List.of(
                new JsonSerializer(),
                new MsgPackSerializer(),
                new CborSerializer(),
                new UbjsonSerializer());
    }

    @Test
    void routesCallsAndEventsBetweenAllSerializers() throws IOException {
        var clients = new ArrayList<CodecClient>();
        try {
            for (Serializer serializer : serializers()) {
                clients.add(CodecClient.overWebSocket(router, serializer));
                if (serializer.rawSocketId() != 0) {
                    clients.add(CodecClient.overRawSocket(router, serializer));
                }
            }
            for (CodecClient client : clients) {
                client.hello("realm1", Dict.EMPTY);
                client.expect(Message.Welcome.class);
            }
            for (CodecClient receiver : clients) {
                receiver.register("com.example.procedure");
                receiver.subscribe("com.example.topic");
                for (CodecClient sender : clients) {
                    if (receiver != sender) {
                        assertCallAndPublish(receiver, sender);
                    }
                }
                receiver.send(new Message.Goodbye(Dict.EMPTY, Uri.of("wamp.close.close_realm")));
                assertThat(receiver.expect(Message.Goodbye.class).reason())
                        .isEqualTo(Uri.of("wamp.close.goodbye_and_out"));
                receiver.hello("realm1", Dict.EMPTY);
                receiver.expect(Message.Welcome.class);
            }
        } finally {
            for (CodecClient client : clients) {
                client.close();
            }
        }
    }

    private static void assertCallAndPublish(CodecClient receiver, CodecClient sender)
            throws IOException {
        Payload payload =
                Payload.of(
                        List.of("tøxt", -7L, 1.5, true, Map.of("a", List.of())),
                        Map.of("key", "value"));

        sender.call("com.example.procedure", payload);
        var invocation = receiver.expect(Message.Invocation.class);
        assertThat(invocation.payload()).isEqualTo(payload);
        receiver.send(new Message.Yield(invocation.request(), Dict.EMPTY, payload));
        assertThat(sender.expect(Message.Result.class).payload()).isEqualTo(payload);

        sender.call("com.example.procedure", Payload.EMPTY);
        long request = receiver.expect(Message.Invocation.class).request();
        Uri reason = Uri.of("com.example.error");
        receiver.send(new Message.Error(Message.INVOCATION, request, Dict.EMPTY, reason, payload));
        var error = sender.expect(Message.Error.class);
        assertThat(error.error()).isEqualTo(reason);
        assertThat(error.payload()).isEqualTo(payload);

        sender.publish("com.example.topic", payload);
        assertThat(receiver.expect(Message.Event.class).payload()).isEqualTo(payload);
    }

    @ParameterizedTest
    @MethodSource("serializers")
    void authenticatesWithEachSerializer(Serializer serializer) throws Exception {
        try (CodecClient client = CodecClient.overWebSocket(router, serializer)) {
            client.hello(
                    REALM,
                    helloDetails("cryptosign").with("authextra", Map.of("pubkey", PUBLIC_KEY)));
            String challenge =
                    client.expect(Message.Challenge.class).extra().string("challenge", "");
            authenticate(client, sign(challenge) + challenge);
        }
        String ticket;
        try (CodecClient client = CodecClient.overWebSocket(router, serializer)) {
            client.hello(REALM, helloDetails("wampcra"));
            authenticate(client, craSignature(client.expect(Message.Challenge.class).extra()));
            client.call("bondy.ticket.issue", Payload.of(List.of(), Map.of("device_id", "it")));
            Map<?, ?> issued =
                    (Map<?, ?>) client.expect(Message.Result.class).payload().args().getFirst();
            ticket = (String) issued.get("ticket");
        }
        try (CodecClient client = CodecClient.overWebSocket(router, serializer)) {
            client.hello(REALM, helloDetails("ticket"));
            client.expect(Message.Challenge.class);
            authenticate(client, ticket);
        }
    }

    private static Dict helloDetails(String method) {
        return Dict.of("authid", "joe").with("authmethods", List.of(method));
    }

    private static void authenticate(CodecClient client, String signature) throws IOException {
        client.send(new Message.Authenticate(signature, Dict.EMPTY));
        assertThat(client.expect(Message.Welcome.class).details().string("authid"))
                .isEqualTo("joe");
    }

    private static String sign(String challenge) throws GeneralSecurityException {
        PrivateKey key =
                KeyFactory.getInstance("Ed25519")
                        .generatePrivate(
                                new EdECPrivateKeySpec(
                                        NamedParameterSpec.ED25519, HexFormat.of().parseHex(KEY)));
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(key);
        signature.update(HexFormat.of().parseHex(challenge));
        return HexFormat.of().formatHex(signature.sign());
    }

    private static String craSignature(Dict extra) throws GeneralSecurityException {
        byte[] salt = extra.string("salt", "").getBytes(StandardCharsets.UTF_8);
        int iterations = Integer.parseInt(extra.get("iterations").toString());
        int bits = Byte.SIZE * Integer.parseInt(extra.get("keylen").toString());
        byte[] key =
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                        .generateSecret(
                                new PBEKeySpec(PASSWORD.toCharArray(), salt, iterations, bits))
                        .getEncoded();
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Base64.getEncoder().encode(key), "HmacSHA256"));
        String challenge = extra.string("challenge", "");
        return Base64.getEncoder()
                .encodeToString(mac.doFinal(challenge.getBytes(StandardCharsets.UTF_8)));
    }
}
