package io.patchbay.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

class MessageCursorTest {
    private final byte[] data = "before-@@mark-after".getBytes(StandardCharsets.US_ASCII);

    @Test
    void findsBytesWithinMessage() {
        MessageCursor cursor = new MessageCursor().wrap(data, 0, data.length);

        assertThat(cursor.indexAfter("@mark".getBytes(StandardCharsets.US_ASCII))).isEqualTo(13);
    }

    @Test
    void doesNotSearchPastEndOfMessage() {
        MessageCursor cursor = new MessageCursor().wrap(data, 0, 12);

        assertThat(cursor.indexAfter("@mark".getBytes(StandardCharsets.US_ASCII))).isEqualTo(-1);
    }

    @Test
    void showsUnprintableBytesAsDots() {
        byte[] message = {'a', 0, (byte) 0xff, 'b'};

        assertThat(new MessageCursor().wrap(message, 0, 4).preview()).isEqualTo("a..b");
    }
}
