package io.patchbay.bridge.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.Source;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class InboundBufferTest {
    private final InboundBuffer buffer = new InboundBuffer();
    private final List<String> signals = new ArrayList<>();

    @Test
    void signalsSourceAtWaterMarksWithoutHoldingLock() {
        buffer.setSource(new RecordingSource());
        byte[] payload = new byte[(int) (InboundBuffer.MAX_BYTES / 3)];
        var third =
                new PendingRecord(
                        new BridgeRecord("1", "t", null, List.of(), payload, null, 0, Dict.EMPTY),
                        false,
                        0);

        for (int i = 0; i < 3; i++) {
            buffer.add(third);
        }
        buffer.remove(third);
        assertThat(signals).containsExactly("pause");
        buffer.remove(third);
        buffer.close();
        buffer.remove(third);

        assertThat(signals).containsExactly("pause", "resume", "pause");
        assertThat(buffer.add(third)).isFalse();
    }

    private final class RecordingSource implements Source {
        @Override
        public void pause() {
            signals.add(Thread.holdsLock(buffer) ? "locked" : "pause");
        }

        @Override
        public void resume() {
            signals.add(Thread.holdsLock(buffer) ? "locked" : "resume");
        }

        @Override
        public void close() {}
    }
}
