package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.serializer.msgpack.MsgPackSerializer;
import io.patchbay.testkit.DiagnosticNotation;
import io.patchbay.testkit.SampleValues;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Tests transcoding between the bundled serializers, which are all available only on the core's
 * test class path.
 */
class TranscodingTest {
    private static final List<Format> FORMATS =
            List.of(new JsonSerializer(), new MsgPackSerializer(), new CborSerializer());
    private static final int LARGE = 4 << 20;

    private final CodecCache codecs = new CodecCache();

    @Test
    void preservesValuesBetweenAllFormatPairs() {
        for (Object value : SampleValues.all(300)) {
            var payload = Payload.of(Collections.singletonList(value), Map.of("k", List.of()));
            for (Format from : FORMATS) {
                for (Format to : FORMATS) {
                    Payload received = roundTrip(roundTrip(payload, from), to);

                    assertThat(DiagnosticNotation.of(received.args()))
                            .as("%s to %s", from.name(), to.name())
                            .isEqualTo(DiagnosticNotation.of(payload.args()));
                    assertThat(received.kwargs()).isEqualTo(payload.kwargs());
                }
            }
        }
    }

    @Test
    void preservesBytesAfterRoundTripThroughAllFormats() {
        for (Object value : SampleValues.all(100)) {
            for (Format format : FORMATS) {
                Payload first =
                        roundTrip(Payload.of(Collections.singletonList(value)), format).detach();
                Payload last = first;
                for (Format next : FORMATS) {
                    last = roundTrip(last, next).detach();
                }

                assertThat(roundTrip(last, format).detach().bytes()).isEqualTo(first.bytes());
            }
        }
    }

    @Test
    @Timeout(60)
    void transcodesManyUnsizedListsInLinearTime() {
        String list = "[" + "0,".repeat(29) + "0],";
        Payload payload = json("[" + list.repeat(LARGE / list.length()) + "[]]");

        for (Format to : FORMATS) {
            Payload received = roundTrip(payload, to);

            assertThat(received.decode(new DecodeBudget()).args())
                    .hasSize(LARGE / list.length() + 1);
        }
    }

    @Test
    void readsNonFiniteNumbersFromJsonButNeverWritesThem() {
        Payload payload = json("[NaN, {\"a\": [-Infinity]}, \"NaN\"], {\"b\": Infinity}");

        assertThat(encodeJson(new Message.Result(1, Dict.EMPTY, payload)))
                .isEqualTo("[50,1,{},[null,{\"a\":[null]},\"NaN\"],{\"b\":null}]");
        Payload binary = roundTrip(payload, FORMATS.get(1));
        assertThat(binary.args())
                .containsExactly(Double.NaN, Map.of("a", List.of(Double.NEGATIVE_INFINITY)), "NaN");
        assertThat(binary.kwargs()).containsEntry("b", Double.POSITIVE_INFINITY);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"[NaNa]", "[-NaN]", "[Inf]", "[NaN,]", "[NaN, 01]", "[], {NaN: 1}", "NaN"})
    void rejectsOtherInvalidJson(String payload) {
        assertThatThrownBy(() -> json(payload)).isInstanceOf(ProtocolViolationException.class);
    }

    @Test
    void preservesOpaquePayloadBetweenAllFormats() {
        String wire = "[70,1,{\"enc_algo\":\"cryptobox\"},\"\\u0000AAEC\"]";
        byte[] bytes = wire.getBytes(StandardCharsets.UTF_8);
        Message message = codecs.of(FORMATS.getFirst()).decode(bytes, 0, bytes.length);

        for (Format format : FORMATS) {
            codecs.of(format).encode(message);
            bytes = codecs.of(format).toBytes();
            message = codecs.of(format).decode(bytes, 0, bytes.length);

            assertThat(((Message.Yield) message).payload().args())
                    .containsExactly(new byte[] {0, 1, 2});
            assertThat(encodeJson(message)).isEqualTo(wire);
        }
    }

    @Test
    void rejectsBinaryInPlaceOfArgumentsWithoutEncryptionAlgorithm() {
        assertThatThrownBy(() -> json("\"\\u0000AAEC\""))
                .isInstanceOf(ProtocolViolationException.class);
    }

    private String encodeJson(Message message) {
        MessageCodec codec = codecs.of(FORMATS.getFirst());
        codec.encode(message);
        return new String(codec.toBytes(), StandardCharsets.UTF_8);
    }

    private Payload json(String args) {
        byte[] bytes = ("[70,1,{}," + args + "]").getBytes(StandardCharsets.UTF_8);
        return ((Message.Yield) codecs.of(FORMATS.getFirst()).decode(bytes, 0, bytes.length))
                .payload();
    }

    /** Returns the payload as received by a peer that uses the format. */
    private Payload roundTrip(Payload payload, Format format) {
        codecs.of(format).encode(new Message.Yield(1, Dict.EMPTY, payload));
        byte[] bytes = codecs.of(format).toBytes();
        return ((Message.Yield) codecs.of(format).decode(bytes, 0, bytes.length)).payload();
    }
}
