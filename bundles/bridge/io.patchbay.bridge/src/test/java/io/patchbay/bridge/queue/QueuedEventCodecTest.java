package io.patchbay.bridge.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.ByteSink;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class QueuedEventCodecTest {
    @Test
    void skipsRecordWithOversizedFieldLength() throws IOException {
        byte[] record = ByteBuffer.allocate(20).putInt(16, Integer.MAX_VALUE).array();

        assertThat(new QueuedEventCodec(name -> Optional.empty()).read(record)).isEmpty();
    }

    @Test
    void distinguishesTextWithLeadingZeroFromBinary() throws IOException {
        var codec = new QueuedEventCodec(name -> Optional.empty());
        List<Object> args =
                Arrays.asList(
                        "\0\0\0\1",
                        "\0AAAA",
                        new byte[] {0, 0, 0},
                        null,
                        Double.NaN,
                        BigInteger.TEN.pow(30),
                        Map.of("", List.of(true)));
        ByteSink bytes =
                codec.write(
                        new QueuedEvent(
                                "t", 1, 2, Dict.of("x_a", "\0!"), Payload.of(args, Map.of())));

        QueuedEvent event = codec.read(Arrays.copyOf(bytes.array(), bytes.length())).orElseThrow();

        assertThat(event.payload().args().toArray()).isEqualTo(args.toArray());
        assertThat(event.details()).isEqualTo(Dict.of("x_a", "\0!"));
    }
}
