package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
