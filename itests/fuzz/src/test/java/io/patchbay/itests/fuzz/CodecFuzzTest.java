package io.patchbay.itests.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.serializer.msgpack.MsgPackSerializer;
import io.patchbay.serializer.ubjson.UbjsonSerializer;
import io.patchbay.testkit.DiagnosticNotation;
import io.patchbay.testkit.SampleValues;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Fuzzes the WAMP codecs; the first byte selects the serializer. Whatever one codec accepts, every
 * codec must be able to send, because a failure there would affect the receiver and not the sender.
 */
class CodecFuzzTest extends FuzzTarget {
    private static final List<Serializer> SERIALIZERS =
            List.of(
                    new JsonSerializer(),
                    new MsgPackSerializer(),
                    new CborSerializer(),
                    new UbjsonSerializer());

    /** Shared between inputs, as it is between the sessions of an event loop. */
    private final CodecCache codecs = new CodecCache();

    @Override
    protected List<byte[]> seeds() {
        Uri uri = Uri.of("com.example.a");
        Dict options = Dict.of("acknowledge", true).with("exclude", List.of(1L, 2L));
        Payload payload =
                Payload.of(
                        List.of("é\n", -7L, 1.5, true, new byte[] {0, 1}, SampleValues.HUGE),
                        Map.of("a", Map.of("b", List.of())));
        List<Message> messages =
                List.of(
                        new Message.Hello(uri, Dict.of("roles", Map.of("caller", Map.of()))),
                        new Message.Authenticate("secret", Dict.EMPTY),
                        new Message.Publish(1, options, uri, payload),
                        new Message.Call(2, Dict.of("enc_algo", "cryptobox"), uri, Payload.of("a")),
                        new Message.Error(Message.INVOCATION, 3, Dict.EMPTY, uri, payload));
        var seeds = new ArrayList<byte[]>();
        for (byte index = 0; index < SERIALIZERS.size(); index++) {
            for (Message message : messages) {
                byte[] bytes = encode(SERIALIZERS.get(index), message);
                seeds.add(ByteBuffer.allocate(1 + bytes.length).put(index).put(bytes).array());
            }
        }
        return seeds;
    }

    @Override
    protected void run(byte[] input) {
        if (input.length == 0) {
            return;
        }
        Serializer sender = SERIALIZERS.get(Math.floorMod(input[0], SERIALIZERS.size()));
        Message message;
        try {
            message = codecs.of(sender).decode(input, 1, input.length - 1);
        } catch (ProtocolViolationException expected) {
            return;
        }
        // In-process callees decode the payload, as this does.
        String sent = DiagnosticNotation.of(message);
        for (Serializer receiver : SERIALIZERS) {
            byte[] bytes = encode(receiver, message);
            Message received = codecs.of(receiver).decodeTrusted(bytes, 0, bytes.length);
            if (receiver == sender) {
                assertThat(DiagnosticNotation.of(received)).isEqualTo(sent);
            } else {
                assertThat(received.type()).isEqualTo(message.type());
            }
        }
    }

    private byte[] encode(Serializer serializer, Message message) {
        MessageCodec codec = codecs.of(serializer);
        codec.encode(message);
        return codec.toBytes();
    }
}
