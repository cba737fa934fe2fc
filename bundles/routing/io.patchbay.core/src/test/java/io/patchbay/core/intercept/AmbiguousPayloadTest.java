package io.patchbay.core.intercept;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.core.RouterKit;
import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.serializer.ubjson.UbjsonSerializer;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Tests the encodings of each serializer. {@code SerializerContract} has the common rules. */
class AmbiguousPayloadTest {
    private static final String CHECKED = "app.checked";
    private static final Map<String, Serializer> SERIALIZERS =
            Map.of(
                    "json",
                    RouterKit.JSON,
                    "msgpack",
                    RouterKit.MSGPACK,
                    "cbor",
                    new CborSerializer(),
                    "ubjson",
                    new UbjsonSerializer());

    private final RouterKit router = new RouterKit();

    @BeforeEach
    void install() {
        Selector selector = Selector.of(MatchPolicy.EXACT, CHECKED, MessageKind.values());
        router.interceptorRegistry()
                .add(TestInterceptor.of("check", 0, selector, message -> Verdict.accept()), "acme");
    }

    @AfterEach
    void close() {
        router.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cbor|82d81c20d81d00|tag 28
                    cbor|d901008100|tag 256
                    cbor|81c482200f|tag 4
                    cbor|81c100|tag 1
                    cbor|81d81cc24101|tag 28
                    cbor|81c2c34101|tag 2
                    cbor|81c25f4101ff|tag 2
                    cbor|81d84001|tag 64
                    cbor|81a1d81c616100|tag 28
                    cbor|81f7|undefined
                    cbor|81a10100|not a string
                    cbor|81a26161007f6161ff01|repeated key
                    cbor|81f97e00|not finite
                    cbor|813bffffffffffffffff|64 bits
                    msgpack|91d6ff00000001|extension
                    msgpack|91c70005|extension
                    msgpack|91d40000|extension
                    msgpack|9181c4016100|not a string
                    ubjson|5b48690631652d3430305d|double
                    ubjson|5b48690531653430305d|not finite
                    json|[{"a": 1, "\\u0061": 2}]|repeated key
                    json|["\\ud800"]|surrogate
                    json|[{"\\udc00": 1}]|surrogate
                    json|["\\u0000YQ ="]|NUL
                    json|["\\ufeffa"]|byte order mark
                    cbor|8164efbbbf61|byte order mark
                    msgpack|91a3efbbbf|byte order mark
                    json|[100.00000000000000000001]|double
                    json|[-1e-400]|double
                    json|[1e400]|not finite
                    json|[NaN]|not finite
                    json|[18446744073709551616]|64 bits
                    """)
    void rejectsOnlyOnInterceptedUri(String format, String args, String cause) {
        Payload payload = payload(format, args);
        TestClient client = router.join(0, SERIALIZERS.get(format));
        TestClient peer = router.join(0, SERIALIZERS.get(format));
        peer.register(CHECKED);
        peer.subscribe(CHECKED);
        peer.subscribe("app.other");

        client.publish(CHECKED, Dict.of("acknowledge", true), payload);
        expectError(client, "wamp.error.invalid_argument", cause);
        client.call(CHECKED, payload);
        expectError(client, "wamp.error.invalid_argument", cause);
        assertThat(peer.received()).isEmpty();

        client.call(CHECKED);
        peer.send(
                new Message.Yield(
                        peer.next(Message.Invocation.class).request(), Dict.EMPTY, payload));
        expectError(client, "bondy.error.invalid_result", cause);
        client.call(CHECKED);
        long invocation = peer.next(Message.Invocation.class).request();
        peer.send(
                new Message.Error(
                        Message.INVOCATION, invocation, Dict.EMPTY, Uri.of("app.error"), payload));
        expectError(client, "bondy.error.invalid_result", cause);

        client.publish("app.other", Dict.EMPTY, payload);
        peer.next(Message.Event.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cbor|9fbf7f6161fff93c00ffff
                    cbor|83c24101d84041011bffffffffffffffff
                    msgpack|93c40100ca3f800000cfffffffffffffffff
                    ubjson|5b486903312e3543615b2455236901007b6901485a7d5d
                    json|["\\ud83d\\ude00\\ufffd", "\\\\ud800", "\\u0000YQ==", ""]
                    json|[0.10000000000000001, 1.50000000000000000000, -0.0e-7, 5e-324]
                    """)
    void forwardsUnambiguousEncodingUnchanged(String format, String args) {
        Payload payload = payload(format, args);
        TestClient peer = router.join(0, SERIALIZERS.get(format));
        peer.subscribe(CHECKED);

        router.join(0, SERIALIZERS.get(format)).publish(CHECKED, Dict.EMPTY, payload);

        assertThat(peer.nextBytes()).endsWith(payload.bytes());
    }

    @Test
    void rejectsDecodedValuesThatEncodingWouldChange() {
        TestClient peer = router.join();
        peer.subscribe(CHECKED);

        for (Object value :
                List.of(
                        "\ud800",
                        Map.of("\ud800", 1),
                        "\0YQ==",
                        Double.NaN,
                        new BigDecimal("1e-400"),
                        new BigDecimal("1e400"),
                        "plain")) {
            router.local(Identity.TRUSTED).publish(Uri.of(CHECKED), Dict.EMPTY, Payload.of(value));
        }

        assertThat(peer.received(Message.Event.class))
                .extracting(Message.Event::payload)
                .containsExactly(Payload.of("plain"));
    }

    private static Payload payload(String format, String args) {
        Serializer serializer = SERIALIZERS.get(format);
        byte[] bytes =
                serializer.isText() ? (args + "]").getBytes(UTF_8) : HexFormat.of().parseHex(args);
        return Payload.encoded(serializer, bytes, 0, bytes.length, 1);
    }

    private static void expectError(TestClient client, String uri, String cause) {
        Message.Error error = client.next(Message.Error.class);
        assertThat(error.error()).hasToString(uri);
        assertThat(error.payload().args().getFirst()).asString().contains(cause);
    }
}
