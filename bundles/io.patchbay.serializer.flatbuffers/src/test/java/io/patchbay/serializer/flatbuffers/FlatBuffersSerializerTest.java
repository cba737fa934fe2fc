package io.patchbay.serializer.flatbuffers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.flatbuffers.FlatBufferBuilder;

import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.testkit.SerializerContract;
import io.patchbay.testkit.WireText;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.ProtocolViolation;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** In the vectors, what is marked as another way to say the same was written by AutobahnPython. */
class FlatBuffersSerializerTest extends SerializerContract {
    private static final int SUBSCRIBE_TOPIC = 2;
    private static final int SUBSCRIBE_MATCH = 3;
    private static final int PUBLISH_EXCLUDE_AUTHID = 13;

    FlatBuffersSerializerTest() {
        super(new FlatBuffersSerializer(new CborSerializer()));
    }

    /** Ends a buffer of the official library whose message is the table that was begun. */
    private static byte[] message(FlatBufferBuilder builder, int type) {
        int table = builder.endTable();
        builder.startTable(2);
        builder.addOffset(MessageShape.MESSAGE, table, 0);
        builder.addByte(MessageShape.TYPE, (byte) type, 0);
        builder.finish(builder.endTable());
        return builder.sizedByteArray();
    }

    @Test
    void whatTheOfficialLibraryWritesIsRead() {
        var builder = new FlatBufferBuilder();
        int topic = builder.createString("com.example.tøpic");
        builder.startTable(5);
        builder.addLong(1, 7, 0);
        builder.addOffset(SUBSCRIBE_TOPIC, topic, 0);
        builder.addByte(SUBSCRIBE_MATCH, (byte) 2, 0);

        Message message = decode(message(builder, Message.SUBSCRIBE));

        assertThat(WireText.of(message))
                .isEqualTo("Subscribe 7 {\"match\": \"wildcard\"} \"com.example.tøpic\"");
    }

    @Test
    void theOfficialLibraryReadsWhatIsWritten() {
        Map<String, Object> details =
                Map.of("publisher", 1L << 40, "topic", "com.example.tøpic", "retained", true);
        Payload payload = Payload.of(List.of("text"), Map.of("key", 1L));

        OfficialTable event =
                OfficialTable.root(encode(new Message.Event(5, 6, Dict.of(details), payload)))
                        .table(MessageShape.MESSAGE);

        assertThat(event.number(1)).isEqualTo(5);
        assertThat(event.number(2)).isEqualTo(6);
        assertThat(event.bytes(3)).isEqualTo(write(List.of("text")));
        assertThat(event.bytes(4)).isEqualTo(write(Map.of("key", 1L)));
        assertThat(event.number(10)).isEqualTo(1L << 40);
        assertThat(event.text(13)).isEqualTo("com.example.tøpic");
        assertThat(event.flag(14)).isTrue();
        assertThat(event.text(15)).isNull();
    }

    @Test
    void optionsWithoutAPlaceInTheSchemaAreLeftOut() {
        Dict options = Dict.of("match", "prefix").with("disclose_caller", true).with("x_mine", 1L);

        Message read = decode(encode(new Message.Register(1, options, Uri.of("com.example"))));

        assertThat(read)
                .isEqualTo(
                        new Message.Register(1, Dict.of("match", "prefix"), Uri.of("com.example")));
    }

    @Test
    void otherNamesOfSchemesAndSerializersBecomeOpaque() {
        Dict options = Dict.of("ppt_scheme", "x_mine").with("ppt_serializer", "x_own");
        Payload payload = Payload.of((Object) new byte[] {1, 2});

        var read = (Message.Yield) decode(encode(new Message.Yield(1, options, payload)));

        assertThat(read.options())
                .isEqualTo(Dict.of("ppt_scheme", "opaque").with("ppt_serializer", "opaque"));
        assertThat(read.payload().args()).containsExactly(new byte[] {1, 2});
    }

    /** A megabyte could stand for a hundred gigabytes. */
    @Test
    void partsThatAreSharedMakeNoLargeMessage() {
        var builder = new FlatBufferBuilder();
        int[] texts = new int[100_000];
        Arrays.fill(texts, builder.createString("x".repeat(1_000_000)));
        int authids = builder.createVectorOfTables(texts);
        builder.startTable(21);
        builder.addLong(1, 7, 0);
        builder.addOffset(PUBLISH_EXCLUDE_AUTHID, authids, 0);
        byte[] message = message(builder, Message.PUBLISH);

        assertThatThrownBy(() -> decode(message))
                .isInstanceOf(ProtocolViolation.class)
                .hasMessageContaining("more than 65536 bytes before the payload");
    }

    @Override
    protected boolean encodesMessagesAsLists() {
        return false;
    }
}
