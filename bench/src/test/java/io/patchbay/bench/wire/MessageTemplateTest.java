package io.patchbay.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;

class MessageTemplateTest {
    @ParameterizedTest
    @EnumSource
    void matchesDirectlyEncodedMessage(Format format) {
        MessageTemplate call = MessageTemplate.of(format, 48, Map.of(), "com.echo", List.of("x"));

        for (long id : new long[] {1, 200, 70_000, 1L << 53}) {
            assertThat(written(call, id))
                    .isEqualTo(format.encode(48, id, Map.of(), "com.echo", List.of("x")));
            assertThat(call.size(id)).isEqualTo(written(call, id).length);
        }
    }

    @ParameterizedTest
    @EnumSource
    void buildsFromSharedParts(Format format) {
        byte[] arguments = MessageTemplate.elements(format, List.of("x"));
        byte[] topic = MessageTemplate.elements(format, Map.of(), "com.topic");

        MessageTemplate publish =
                MessageTemplate.fromParts(
                        format, 16, 3, topic, arguments, MessageTemplate.trailer(format));

        assertThat(written(publish, 5))
                .isEqualTo(format.encode(16, 5, Map.of(), "com.topic", List.of("x")));
    }

    @Test
    void encodesYieldAsMessagePack() {
        MessageTemplate yield = MessageTemplate.of(Format.MSGPACK, 70, Map.of(), List.of("x"));

        assertThat(written(yield, 300)).isEqualTo(Hex.bytes("94 46 cd 012c 80 91 a1 78"));
    }

    private static byte[] written(MessageTemplate template, long id) {
        ByteArrayBuilder out = new ByteArrayBuilder();
        template.write(out, id);
        return out.toArray();
    }
}
