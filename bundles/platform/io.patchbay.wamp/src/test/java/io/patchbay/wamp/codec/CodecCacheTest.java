package io.patchbay.wamp.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.Format;

import org.junit.jupiter.api.Test;

class CodecCacheTest {
    private final CodecCache codecs = new CodecCache();
    private final Format format = new PlainFormat();
    private final Format otherFormat = new PlainFormat();

    @Test
    void cachesOneCodecPerFormat() {
        assertThat(codecs.of(format))
                .isSameAs(codecs.of(format))
                .isNotSameAs(codecs.of(otherFormat));
        assertThat(codecs.of(format).format()).isSameAs(format);
    }

    @Test
    void createsNewCodecAfterEviction() {
        MessageCodec before = codecs.of(format);

        codecs.evict(format);

        assertThat(codecs.of(format)).isNotSameAs(before);
    }

    @Test
    void payloadOfAnotherFormatIsTranscoded() {
        codecs.of(format).encode(new Message.Yield(7, Dict.EMPTY, Payload.of("text", 1L)));
        byte[] bytes = codecs.of(format).toBytes();
        var received = (Message.Yield) codecs.of(format).decode(bytes, 0, bytes.length);

        codecs.of(otherFormat).encode(new Message.Result(8, Dict.EMPTY, received.payload()));
        byte[] transcoded = codecs.of(otherFormat).toBytes();

        assertThat(codecs.of(otherFormat).tail()).isSameAs(Payload.EMPTY);
        assertThat(codecs.of(otherFormat).decode(transcoded, 0, transcoded.length))
                .isEqualTo(new Message.Result(8, Dict.EMPTY, Payload.of("text", 1L)));
    }
}
