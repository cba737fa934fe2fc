package io.patchbay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;

class SequenceMarkerTest {
    @ParameterizedTest
    @EnumSource
    void findsMarkerInEveryFormat(Format format) {
        byte[] message = format.encode(36, 1, 2, List.of(SequenceMarker.text(16)));

        new SequenceMarker(message).write(0xcafe_0123L);

        assertThat(SequenceMarker.read(cursor(message))).isEqualTo(0xcafe_0123L);
    }

    @ParameterizedTest
    @EnumSource
    void doesNotMistakeIdForMarker(Format format) {
        long id = 0x10_4040_4040_4040L;

        byte[] message = format.encode(36, id, id, List.of(SequenceMarker.text(16)));

        assertThat(SequenceMarker.read(cursor(message))).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void ignoresIncompleteMarker(Format format) {
        assertThat(SequenceMarker.read(cursor(format.encode(36, 1, "@@@@@@@12")))).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"0, 15", "15, 15", "16, 16", "1024, 1024"})
    void padsMarkerToRequestedLength(int requested, int length) {
        assertThat(SequenceMarker.text(requested)).hasSize(length);
    }

    private static MessageCursor cursor(byte[] message) {
        return new MessageCursor().wrap(message, 0, message.length);
    }
}
