package io.patchbay.serializer.msgpack;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.SerializerContract;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.codec.CodecCache;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;

class MsgPackSerializerTest extends SerializerContract {
    MsgPackSerializerTest() {
        super(new MsgPackSerializer());
    }

    @Test
    void acceptsEmptyStringAfterMessage() {
        byte[] call = HexFormat.of().parseHex("94300180a161" + "a0");

        Message message = new CodecCache().of(new MsgPackSerializer()).decode(call, 0, call.length);

        assertThat(((Message.Call) message).payload().args()).isEmpty();
    }
}
