package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.HexFormat;

class CompressedBatchValidatorTest {
    private static MemoryRecords records(byte magic, String codec) {
        return MemoryRecords.withRecords(
                magic, Compression.of(codec).build(), new SimpleRecord(0, new byte[100_000]));
    }

    @ParameterizedTest
    @CsvSource({"2, snappy", "1, snappy", "1, gzip", "1, lz4", "0, gzip"})
    void limitsWhatIsDecompressedAsWhole(byte magic, String codec) {
        RecordBatch batch = records(magic, codec).batches().iterator().next();

        CompressedBatchValidator.validate(batch, 101_000);

        assertThatThrownBy(() -> CompressedBatchValidator.validate(batch, 1000))
                .isInstanceOf(InvalidRecordException.class);
    }

    @Test
    void countsTheObjectsOfLegacyRecords() {
        var empty = new SimpleRecord[1000];
        Arrays.fill(empty, new SimpleRecord(0, new byte[0]));
        RecordBatch batch =
                MemoryRecords.withRecords((byte) 1, Compression.gzip().build(), empty).firstBatch();

        assertThatThrownBy(() -> CompressedBatchValidator.validate(batch, 50_000))
                .isInstanceOf(InvalidRecordException.class);
    }

    @Test
    void rejectsLargeControlBatch() {
        MemoryRecords records = records(RecordBatch.CURRENT_MAGIC_VALUE, "none");
        records.buffer().putShort(DefaultRecordBatch.CRC_OFFSET + Integer.BYTES, (short) 0x20);

        assertThatThrownBy(() -> CompressedBatchValidator.validate(records.firstBatch(), 1 << 20))
                .hasMessageContaining("control batch");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ffffffff07", // a single block of 2 GiB
                "82534e4150505900 00000001 00000001 1fffffff", // a compressed length of 512 MiB
                "82534e4150505900 00000001 00000001 00000005 ffffffff07"
            })
    void rejectsDeclaredSnappySizes(String hex) {
        MemoryRecords records = records(RecordBatch.CURRENT_MAGIC_VALUE, "snappy");
        records.buffer()
                .put(
                        DefaultRecordBatch.RECORD_BATCH_OVERHEAD,
                        HexFormat.of().parseHex(hex.replace(" ", "")));
        RecordBatch batch = records.batches().iterator().next();

        assertThatThrownBy(() -> CompressedBatchValidator.validate(batch, 1 << 20))
                .isInstanceOf(InvalidRecordException.class);
    }
}
