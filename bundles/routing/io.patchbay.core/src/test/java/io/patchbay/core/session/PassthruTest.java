package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.core.RouterKit;
import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.serializer.ubjson.UbjsonSerializer;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class PassthruTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final String TOPIC = "com.example.topic";
    private static final Dict OPAQUE = Dict.of("ppt_scheme", "x_mine");
    private static final Payload BYTES = Payload.of((Object) new byte[] {1, 2, 3});

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    /** Joins a client that announces passthru mode in the given roles. */
    private TestClient join(Serializer serializer, ClientRole... roles) {
        TestClient client = kit.connect(1, serializer);
        var announced = new HashMap<String, Object>();
        for (ClientRole role : ClientRole.values()) {
            String name = role.wireName();
            Dict features = TestClient.ALL_ROLES.dict("roles").dict(name).dict("features");
            boolean supported = List.of(roles).contains(role);
            announced.put(
                    name,
                    Map.of("features", features.with("payload_passthru_mode", supported).asMap()));
        }
        client.join(RouterKit.REALM, Dict.of("roles", announced));
        return client;
    }

    private TestClient join() {
        return join(RouterKit.MSGPACK, ClientRole.values());
    }

    private static Stream<Serializer> serializers() {
        return Stream.of(
                RouterKit.JSON, RouterKit.MSGPACK, new CborSerializer(), new UbjsonSerializer());
    }

    @ParameterizedTest
    @MethodSource("serializers")
    void forwardsEncryptedPayloadsBetweenAllSerializers(Serializer serializer) {
        ClientRole[] all = ClientRole.values();
        for (Serializer other : serializers().toList()) {
            TestClient alice = join(serializer, all);
            TestClient bob = join(other, all);
            exchangeEncrypted(alice, new PayloadCipher(), bob, new PayloadCipher());
            alice.disconnect();
            bob.disconnect();
        }
    }

    private static void exchangeEncrypted(
            TestClient alice, PayloadCipher aliceCipher, TestClient bob, PayloadCipher bobCipher) {
        bob.register(PROCEDURE);
        long subscription = bob.subscribe(TOPIC);
        Map<String, Object> plain = Map.of("args", List.of("due", 7L), "kwargs", Map.of("of", 9L));
        Payload request =
                aliceCipher.encrypt(bobCipher.key(), List.of("due", 7L), Map.of("of", 9L));

        long call = alice.call(PROCEDURE, aliceCipher.options(), request);
        var invocation = bob.next(Message.Invocation.class);
        assertThat(invocation.details()).isEqualTo(aliceCipher.options());
        assertThat(bobCipher.decrypt(aliceCipher.key(), invocation.payload())).isEqualTo(plain);

        Payload response = bobCipher.encrypt(aliceCipher.key(), List.of("paid"), Map.of());
        bob.send(new Message.Yield(invocation.request(), bobCipher.options(), response));
        var result = alice.next(Message.Result.class);
        assertThat(result.request()).isEqualTo(call);
        assertThat(result.details()).isEqualTo(bobCipher.options());
        assertThat(aliceCipher.decrypt(bobCipher.key(), result.payload()))
                .isEqualTo(Map.of("args", List.of("paid"), "kwargs", Map.of()));

        alice.call(PROCEDURE, aliceCipher.options(), request);
        long second = bob.next(Message.Invocation.class).request();
        Uri reason = Uri.of("com.example.error.broke");
        bob.send(
                new Message.Error(
                        Message.INVOCATION, second, bobCipher.options(), reason, response));
        var error = alice.next(Message.Error.class);
        assertThat(error.details()).isEqualTo(bobCipher.options());
        assertThat(aliceCipher.decrypt(bobCipher.key(), error.payload()))
                .containsEntry("args", List.of("paid"));

        alice.publish(TOPIC, aliceCipher.options(), request);
        var event = bob.next(Message.Event.class);
        assertThat(event.subscription()).isEqualTo(subscription);
        assertThat(event.details()).isEqualTo(aliceCipher.options());
        assertThat(bobCipher.decrypt(aliceCipher.key(), event.payload())).isEqualTo(plain);
    }

    @Test
    void failsCallIfCalleeLacksFeature() {
        TestClient callee = join(RouterKit.MSGPACK, ClientRole.CALLER);
        callee.register(PROCEDURE);
        TestClient caller = join();

        caller.call(PROCEDURE, OPAQUE, BYTES);

        assertThat(caller.next(Message.Error.class).error())
                .isEqualTo(WampError.FEATURE_NOT_SUPPORTED);
        assertThat(callee.received()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failsBothSidesIfCallerLacksFeature(boolean isProgress) {
        TestClient callee = join();
        callee.register(PROCEDURE);
        TestClient caller = join(RouterKit.MSGPACK, ClientRole.CALLEE);
        long call = caller.call(PROCEDURE, Dict.of("receive_progress", true), Payload.EMPTY);
        long invocation = callee.next(Message.Invocation.class).request();

        callee.send(new Message.Yield(invocation, OPAQUE.with("progress", isProgress), BYTES));

        var calleeError = callee.next(Message.Error.class);
        assertThat(calleeError.requestType()).isEqualTo(Message.YIELD);
        assertThat(calleeError.request()).isEqualTo(invocation);
        assertThat(calleeError.error()).isEqualTo(WampError.FEATURE_NOT_SUPPORTED);
        var failure = caller.next(Message.Error.class);
        assertThat(failure.request()).isEqualTo(call);
        assertThat(failure.error()).isEqualTo(WampError.FEATURE_NOT_SUPPORTED);
        callee.yield(invocation, "too late");
        assertThat(callee.received()).isEmpty();
        assertThat(caller.received()).isEmpty();
    }

    @Test
    void supportsProgressiveCallsAndResults() {
        TestClient callee = join();
        callee.register(PROCEDURE);
        TestClient caller = join();

        caller.call(PROCEDURE, OPAQUE.with("progress", true).with("receive_progress", true), BYTES);
        var invocation = callee.next(Message.Invocation.class);
        callee.send(new Message.Yield(invocation.request(), OPAQUE.with("progress", true), BYTES));
        callee.send(new Message.Yield(invocation.request(), OPAQUE, BYTES));

        assertThat(invocation.details().string("ppt_scheme")).isEqualTo("x_mine");
        assertThat(caller.received(Message.Result.class))
                .extracting(Message.Result::details)
                .containsExactly(OPAQUE.with("progress", true), OPAQUE);
    }

    @Test
    void abortsSenderThatDidNotAnnounceFeature() {
        TestClient callee = join(RouterKit.MSGPACK);
        callee.register(PROCEDURE);
        TestClient caller = join(RouterKit.MSGPACK);
        caller.call(PROCEDURE);
        TestClient publisher =
                join(
                        RouterKit.MSGPACK,
                        ClientRole.CALLER,
                        ClientRole.CALLEE,
                        ClientRole.SUBSCRIBER);

        long invocation = callee.next(Message.Invocation.class).request();
        callee.send(new Message.Yield(invocation, OPAQUE, BYTES));
        assertThat(caller.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        join().register(PROCEDURE);
        caller.call(PROCEDURE, OPAQUE, BYTES);
        publisher.publish(TOPIC, OPAQUE, BYTES);

        assertThat(List.of(callee, caller, publisher))
                .allSatisfy(
                        client ->
                                assertThat(client.next(Message.Abort.class).reason())
                                        .isEqualTo(WampError.PROTOCOL_VIOLATION));
    }

    @Test
    void abortsSenderIfFeatureIsDisabled() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"",
                        "\"disabled_features\": [\"payload_passthru_mode\"], \"authmethods\""));
        TestClient publisher = join();

        publisher.publish(TOPIC, OPAQUE, BYTES);

        assertThat(publisher.next(Message.Abort.class).reason())
                .isEqualTo(WampError.PROTOCOL_VIOLATION);
    }

    @Test
    void rejectsInconsistentOptions() {
        TestClient client = join();
        client.register(PROCEDURE);

        client.call(PROCEDURE, Dict.of("ppt_cipher", "aes256gcm"), BYTES);
        client.call(PROCEDURE, OPAQUE.with("ppt_keyid", 7L), BYTES);
        client.call(PROCEDURE, OPAQUE, Payload.of(BYTES.args(), Map.of("plain", "text")));
        client.publish(TOPIC, Dict.of("ppt_scheme", "").with("acknowledge", true), BYTES);

        assertThat(client.received(Message.Error.class))
                .hasSize(4)
                .allSatisfy(
                        error -> assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT));
    }
}
