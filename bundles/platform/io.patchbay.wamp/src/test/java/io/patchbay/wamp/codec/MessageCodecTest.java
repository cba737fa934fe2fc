package io.patchbay.wamp.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests the list codec with {@link PlainFormat}, specifying messages as lists of elements. */
class MessageCodecTest {
    private static final Map<String, Object> EMPTY_MAP = Map.of();
    private static final Uri URI = Uri.of("com.example.thing");
    private static final Dict DICT = Dict.of("key", "value");
    private static final Payload ARGS = Payload.of(1L, "two");
    private static final Payload ARGS_AND_KWARGS = Payload.of(List.of(1L), Map.of("key", 2.5));

    /** A sample of every message type, paired with its elements. */
    static final List<Arguments> MESSAGES =
            List.of(
                    sample(new Message.Hello(URI, DICT), 1, "com.example.thing", DICT.asMap()),
                    sample(new Message.Welcome(9, DICT), 2, 9, DICT.asMap()),
                    sample(
                            new Message.Abort(DICT, URI, Payload.EMPTY),
                            3,
                            DICT.asMap(),
                            "com.example.thing"),
                    sample(
                            new Message.Abort(Dict.EMPTY, URI, ARGS_AND_KWARGS),
                            3,
                            EMPTY_MAP,
                            "com.example.thing",
                            List.of(1),
                            Map.of("key", 2.5)),
                    sample(new Message.Challenge("ticket", DICT), 4, "ticket", DICT.asMap()),
                    sample(new Message.Authenticate("secret", DICT), 5, "secret", DICT.asMap()),
                    sample(new Message.Goodbye(DICT, URI), 6, DICT.asMap(), "com.example.thing"),
                    sample(
                            new Message.Error(48, 7, DICT, URI, ARGS),
                            8,
                            48,
                            7,
                            DICT.asMap(),
                            "com.example.thing",
                            List.of(1, "two")),
                    sample(
                            new Message.Publish(7, DICT, URI, ARGS_AND_KWARGS),
                            16,
                            7,
                            DICT.asMap(),
                            "com.example.thing",
                            List.of(1),
                            Map.of("key", 2.5)),
                    sample(new Message.Published(7, 8), 17, 7, 8),
                    sample(
                            new Message.Subscribe(7, DICT, URI),
                            32,
                            7,
                            DICT.asMap(),
                            "com.example.thing"),
                    sample(new Message.Subscribed(7, 8), 33, 7, 8),
                    sample(new Message.Unsubscribe(7, 8), 34, 7, 8),
                    sample(new Message.Unsubscribed(7, Dict.EMPTY), 35, 7),
                    sample(new Message.Unsubscribed(0, DICT), 35, 0, DICT.asMap()),
                    sample(
                            new Message.Event(7, 8, Dict.EMPTY, ARGS),
                            36,
                            7,
                            8,
                            EMPTY_MAP,
                            List.of(1, "two")),
                    sample(new Message.EventReceived(8), 37, 8),
                    sample(
                            new Message.Call(7, Dict.EMPTY, URI, Payload.EMPTY),
                            48,
                            7,
                            EMPTY_MAP,
                            "com.example.thing"),
                    sample(new Message.Cancel(7, DICT), 49, 7, DICT.asMap()),
                    sample(
                            new Message.Result(7, DICT, ARGS),
                            50,
                            7,
                            DICT.asMap(),
                            List.of(1, "two")),
                    sample(
                            new Message.Register(7, DICT, URI),
                            64,
                            7,
                            DICT.asMap(),
                            "com.example.thing"),
                    sample(new Message.Registered(7, 8), 65, 7, 8),
                    sample(new Message.Unregister(7, 8), 66, 7, 8),
                    sample(new Message.Unregistered(7, Dict.EMPTY), 67, 7),
                    sample(new Message.Unregistered(0, DICT), 67, 0, DICT.asMap()),
                    sample(
                            new Message.Invocation(7, 8, Dict.EMPTY, ARGS_AND_KWARGS),
                            68,
                            7,
                            8,
                            EMPTY_MAP,
                            List.of(1),
                            Map.of("key", 2.5)),
                    sample(new Message.Interrupt(7, DICT), 69, 7, DICT.asMap()),
                    sample(
                            new Message.Yield(7, Dict.EMPTY, ARGS),
                            70,
                            7,
                            EMPTY_MAP,
                            List.of(1, "two")));

    private final CodecCache codecs = new CodecCache();
    private final Format format = new PlainFormat();

    private static Arguments sample(Message message, Object... elements) {
        return Arguments.of(message, List.of(elements));
    }

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void decodes(Message message, List<Object> elements) {
        assertThat(decodeBytes(bytes(elements))).isEqualTo(message);
    }

    @Test
    void acceptsDraftEventReceivedTypeCode() {
        assertThat(decodeBytes(bytes(List.of(337, 8)))).isEqualTo(new Message.EventReceived(8));
    }

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void encodes(Message message, List<Object> elements) {
        assertThat(encode(message)).isEqualTo(bytes(elements));
    }

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void passesThePayloadThrough(Message message, List<Object> elements) {
        byte[] bytes = bytes(elements);

        assertThat(encode(codecs.of(format).decode(bytes, 0, bytes.length))).isEqualTo(bytes);
        assertThat(codecs.of(format).tail().count())
                .isEqualTo(message instanceof Message.WithPayload m ? m.payload().count() : 0);
    }

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void decodesAtNonZeroOffset(Message message, List<Object> elements) {
        byte[] bytes = bytes(elements);
        byte[] larger = new byte[bytes.length + 20];
        System.arraycopy(bytes, 0, larger, 10, bytes.length);

        assertThat(codecs.of(format).decode(larger, 10, bytes.length)).isEqualTo(message);
    }

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void rejectsMissingElements(Message message, List<Object> elements) {
        for (int size = 0;
                size < elements.size() - presentOptionalElements(message).size();
                size++) {
            assertViolation(elements.subList(0, size), "is missing");
        }
    }

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void rejectsExtraElement(Message message, List<Object> elements) {
        List<Object> tooMany = new ArrayList<>(elements);
        tooMany.addAll(absentOptionalElements(message));
        tooMany.add(EMPTY_MAP);

        assertViolation(tooMany, "");
    }

    /** Returns placeholders for the optional elements that the message has. */
    private static List<Object> presentOptionalElements(Message message) {
        return switch (message) {
            case Message.WithPayload m -> Collections.nCopies(m.payload().count(), EMPTY_MAP);
            case Message.Unsubscribed m when !m.details().isEmpty() -> List.of(EMPTY_MAP);
            case Message.Unregistered m when !m.details().isEmpty() -> List.of(EMPTY_MAP);
            default -> List.of();
        };
    }

    /** Returns placeholders for the optional elements that the message omits. */
    private static List<Object> absentOptionalElements(Message message) {
        return switch (message) {
            case Message.WithPayload m ->
                    List.<Object>of(List.of(), EMPTY_MAP).subList(m.payload().count(), 2);
            case Message.Unsubscribed m when m.details().isEmpty() -> List.of(EMPTY_MAP);
            case Message.Unregistered m when m.details().isEmpty() -> List.of(EMPTY_MAP);
            default -> List.of();
        };
    }

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void rejectsElementOfWrongType(Message message, List<Object> elements) {
        for (int i = 0; i < elements.size(); i++) {
            List<Object> invalid = new ArrayList<>(elements);
            invalid.set(i, true);

            assertViolation(invalid, "");
        }
    }

    @Nested
    class IdValidation {
        @ParameterizedTest
        @ValueSource(longs = {1, 2, 1L << 32, Ids.MAX})
        void acceptsIdInRange(long id) {
            assertThat(decode(34, id, id)).isEqualTo(new Message.Unsubscribe(id, id));
        }

        @Test
        void rejectsZero() {
            assertViolation(List.of(34, 0, 1), "id 0");
            assertViolation(List.of(34, 1, 0), "id 0");
        }

        @ParameterizedTest
        @ValueSource(longs = {Ids.MAX + 1, Long.MAX_VALUE})
        void rejectsIdAboveMaximum(long id) {
            assertViolation(List.of(34, id, 1), "outside [1, 2^53]");
        }

        @ParameterizedTest
        @ValueSource(longs = {-1, Long.MIN_VALUE})
        void rejectsNegativeId(long id) {
            assertViolation(List.of(34, id, 1), "negative");
        }

        @Test
        void rejectsIdAbove64Bits() {
            assertViolation(List.of(34, BigInteger.ONE.shiftLeft(64), 1), "expected an integer");
        }

        @ParameterizedTest
        @ValueSource(doubles = {1, 4294967296.0, 9007199254740992.0})
        void acceptsIntegralFloat(double id) {
            assertThat(decode(34, id, 1)).isEqualTo(new Message.Unsubscribe((long) id, 1));
        }

        @ParameterizedTest
        @ValueSource(doubles = {0, -1, 1.5, 9007199254740994.0, Double.NaN, 1 / 0.0, -1 / 0.0})
        void rejectsFractionalOrOutOfRangeFloat(double id) {
            assertViolation(List.of(34, id, 1), "");
        }

        @Test
        void rejectsString() {
            assertViolation(List.of(34, "1", 1), "is STRING, expected an integer");
        }
    }

    @Nested
    class TypeValidation {
        @ParameterizedTest
        @ValueSource(longs = {0, 7, 9, 38, 63, 71, 255, 256, 1L << 32 | 48, Long.MAX_VALUE})
        void rejectsUnknownType(long type) {
            assertViolation(
                    List.of(type, 1, EMPTY_MAP, "com.example"), "unknown message type " + type);
        }

        @Test
        void rejectsNegativeType() {
            assertViolation(List.of(-48, 1, EMPTY_MAP, "com.example"), "negative");
        }

        @Test
        void rejectsInvalidRequestTypeInError() {
            assertViolation(List.of(8, 71, 1, EMPTY_MAP, "com.example"), "request type 71");
            assertViolation(List.of(8, -1, 1, EMPTY_MAP, "com.example"), "negative");
        }
    }

    @Nested
    class PayloadHandling {
        @Test
        void requiresListForArgs() {
            assertViolation(
                    List.of(70, 1, EMPTY_MAP, EMPTY_MAP), "Arguments is MAP, expected LIST");
            assertViolation(
                    List.of(70, 1, EMPTY_MAP, "text"), "Arguments is STRING, expected LIST");
        }

        @Test
        void requiresMapForKwargs() {
            assertViolation(List.of(70, 1, EMPTY_MAP, List.of(), List.of()), "ArgumentsKw is LIST");
        }

        @Test
        void rejectsElementsAfterKwargs() {
            assertViolation(
                    List.of(70, 1, EMPTY_MAP, List.of(), EMPTY_MAP, 1),
                    "the message has unexpected elements after ArgumentsKw");
        }

        @Test
        void borrowsInputBuffer() {
            byte[] bytes = bytes(List.of(70, 1, EMPTY_MAP, List.of("text")));

            var message = (Message.Yield) codecs.of(format).decode(bytes, 0, bytes.length);

            assertThat(message.payload().bytes()).isSameAs(bytes);
            assertThat(message.payload().count()).isEqualTo(1);
        }

        @Test
        void forwardsTailWithoutReencoding() {
            byte[] bytes = bytes(List.of(70, 1, EMPTY_MAP, List.of("text")));
            var message = (Message.Yield) codecs.of(format).decode(bytes, 0, bytes.length);
            MessageCodec codec = codecs.of(format);

            codec.encode(new Message.Result(2, Dict.EMPTY, message.payload()));

            assertThat(codec.tail()).isSameAs(message.payload());
            assertThat(Arrays.copyOf(codec.head(), codec.headLength()))
                    .isEqualTo(Arrays.copyOf(codec.toBytes(), codec.headLength()));
            assertThat(codec.toBytes())
                    .isEqualTo(bytes(List.of(50, 2, EMPTY_MAP, List.of("text"))));
        }
    }

    @Test
    void rejectsNonListMessage() {
        assertThatThrownBy(() -> decodeBytes(bytes("text")))
                .isInstanceOf(ProtocolViolationException.class)
                .hasMessage("a message is STRING, expected LIST");
    }

    @Test
    void rejectsEmptyInputAndEmptyList() {
        assertThatThrownBy(() -> decodeBytes(new byte[0]))
                .isInstanceOf(ProtocolViolationException.class);
        assertViolation(List.of(), "the message type is missing");
    }

    @Test
    void rejectsTrailingData() {
        byte[] bytes = bytes(List.of(37, 8));

        assertThatThrownBy(() -> decodeBytes(Arrays.copyOf(bytes, bytes.length + 1)))
                .isInstanceOf(ProtocolViolationException.class)
                .hasMessageStartingWith("malformed plain: unexpected trailing data");
    }

    @Test
    void treatsNullOptionAsAbsent() {
        byte[] bytes = bytes(List.of(49, 7, singleton("mode", null)));

        var message = (Message.Cancel) decodeBytes(bytes);

        assertThat(message.options().has("mode")).isFalse();
        assertThat(message.options().string("mode", "skip")).isEqualTo("skip");
    }

    @Test
    void valuesInOptionsAreDecoded() {
        Map<String, Object> options =
                Map.of("list", List.of(1, "a", List.of()), "map", Map.of("x", Map.of("y", 1.5)));

        var message = (Message.Cancel) decode(49, 7, options);

        assertThat(message.options().asMap().get("list")).isEqualTo(List.of(1L, "a", List.of()));
        assertThat(message.options().dict("map").dict("x").get("y")).isEqualTo(1.5);
    }

    @Test
    void rejectsOversizedOptions() {
        List<Object> many = Collections.nCopies(MessageCodec.MAX_DICT_BYTES / 2, Map.of());

        assertViolation(List.of(49, 7, Map.of("list", many)), "larger than 65536 bytes");
        assertViolation(List.of(49, 7, Map.of("map", Map.of("x", many))), "larger than 65536");
        assertViolation(List.of(49, 7, Map.of("text", "x".repeat(65_536))), "larger than 65536");
    }

    @Test
    void excludesPayloadFromOptionsLimit() {
        List<Object> many = Collections.nCopies(MessageCodec.MAX_DICT_BYTES, 7L);
        Map<String, Object> options = Map.of("list", List.of(1L), "text", "x".repeat(60_000));

        var message = (Message.Publish) decode(16, 7, options, "com.example.thing", many);

        assertThat(message.options().asMap()).isEqualTo(options);
        assertThat(message.payload().args()).isEqualTo(many);
    }

    @Test
    void internsUris() {
        var first = (Message.Register) decode(64, 1, EMPTY_MAP, "com.example.thing");
        var second = (Message.Register) decode(64, 2, EMPTY_MAP, "com.example.thing");

        assertThat(second.procedure()).isSameAs(first.procedure());
    }

    @Test
    void doesNotValidateUris() {
        var message = (Message.Register) decode(64, 1, EMPTY_MAP, "not a uri");

        assertThat(message.procedure()).hasToString("not a uri");
    }

    private void assertViolation(List<?> elements, String expectedMessage) {
        byte[] bytes = bytes(elements);

        assertThatThrownBy(() -> decodeBytes(bytes))
                .as("%s", elements)
                .isInstanceOf(ProtocolViolationException.class)
                .hasMessageContaining(expectedMessage);
    }

    private Message decode(Object... elements) {
        return decodeBytes(bytes(List.of(elements)));
    }

    private Message decodeBytes(byte[] bytes) {
        return codecs.of(format).decode(bytes, 0, bytes.length);
    }

    private byte[] encode(Message message) {
        codecs.of(format).encode(message);
        return codecs.of(format).toBytes();
    }

    private byte[] bytes(Object value) {
        ValueWriter writer = format.newWriter();
        writer.write(value);
        return Arrays.copyOf(writer.buffer(), writer.length());
    }

    private static Map<String, @Nullable Object> singleton(String key, @Nullable Object value) {
        Map<String, @Nullable Object> map = new HashMap<>();
        map.put(key, value);
        return map;
    }

    @Test
    void rejectsAnOversizedHead() {
        String text = "x".repeat(MessageCodec.MAX_HEAD_BYTES);

        assertViolation(List.of(8, 68, 7, EMPTY_MAP, text), "larger than 262144 bytes");
        assertViolation(List.of(70, 7, Map.of(text, 1)), "larger than 262144 bytes");
    }
}
