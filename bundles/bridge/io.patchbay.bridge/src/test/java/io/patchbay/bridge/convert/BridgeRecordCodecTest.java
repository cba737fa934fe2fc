package io.patchbay.bridge.convert;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.List;

class BridgeRecordCodecTest {
    private static final byte[][] VALUES = {
        null, {}, {0, 0, 0, 1}, {0, 0, 0, -128}, {-1}, "é\uFFFD".getBytes(UTF_8)
    };

    @Test
    void preservesNullEmptyAndBinaryValues() throws Exception {
        for (byte[] value : VALUES) {
            var headers = List.of(new RecordHeader("a", value), RecordHeader.of("a", "second"));
            var record = new BridgeRecord("1", "t", value, headers, value, null, 5, Dict.EMPTY);

            BridgeRecord copy = BridgeRecordCodec.read(BridgeRecordCodec.write(record));

            assertThat(copy.key()).isEqualTo(value);
            assertThat(copy.payload()).isEqualTo(value);
            assertThat(copy.headers()).isEqualTo(headers);
            assertThat(RecordFields.toHeaders(RecordFields.toList(headers))).isEqualTo(headers);
        }
    }
}
