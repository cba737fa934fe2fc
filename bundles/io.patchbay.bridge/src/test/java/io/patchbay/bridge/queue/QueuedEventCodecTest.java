package io.patchbay.bridge.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

class QueuedEventCodecTest {
    @Test
    void skipsRecordWithOversizedFieldLength() throws IOException {
        byte[] record = ByteBuffer.allocate(20).putInt(16, Integer.MAX_VALUE).array();

        assertThat(new QueuedEventCodec(name -> Optional.empty()).read(record)).isEmpty();
    }
}
