package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

class BoundedRecordIteratorTest {
    private static BoundedRecordIterator iterate(
            MemoryRecords records, long firstOffset, FetchLimits limits) {
        var batch = (DefaultRecordBatch) records.batches().iterator().next();
        return new BoundedRecordIterator(batch, BufferSupplier.NO_CACHING, firstOffset, limits);
    }

    private static MemoryRecords compressed(int... sizes) {
        var records = new SimpleRecord[sizes.length];
        for (int i = 0; i < sizes.length; i++) {
            records[i] = new SimpleRecord(100 + i, new byte[sizes[i]]);
        }
        return MemoryRecords.withRecords(Compression.gzip().build(), records);
    }

    @Test
    void endsPollAtItsLimitAndContinuesInTheNext() {
        var limits = new FetchLimits(1000, 1500, true);
        try (var records = iterate(compressed(900, 900, 900, 900), 1, limits)) {
            records.next(); // precedes the fetch position, so the consumer discards it
            assertThat(records.next().key()).isNull();
            assertThat(records.next().key()).isNull();
            Record deferred = records.next();
            assertThatThrownBy(deferred::key).isInstanceOf(SerializationException.class);

            limits.endPoll();

            assertThat(deferred.key()).isNull();
            assertThat(deferred.value().remaining()).isEqualTo(900);
            assertThat(deferred.timestamp()).isEqualTo(103);
            assertThat(records.hasNext()).isFalse();
        }
    }

    @Test
    void failsOnOversizedRecordIfItMustNotBeSkipped() {
        try (var records =
                iterate(compressed(2000, 1, 2000), 1, new FetchLimits(1000, 9000, false))) {
            records.next();
            assertThat(records.next().offset()).isEqualTo(1);
            assertThatThrownBy(records::next)
                    .isInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("message_bytes_max");
        }
    }

    @Test
    void rejectsRecordWithMalformedHeaderNameAndKeepsItsBytes() {
        Header[] headers = {
            new RecordHeader("\uFFFD", null), new RecordHeader("name", new byte[] {7})
        };
        MemoryRecords batch =
                MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(0, new byte[] {1}, new byte[] {2}, headers));
        ByteBuffer bytes = batch.buffer();
        bytes.put(ISO_8859_1.decode(batch.buffer()).toString().indexOf("name"), (byte) 0xff);

        try (var records = iterate(batch, 0, new FetchLimits(1000, 1000, true))) {
            Record record = records.next();

            assertThat(record.value()).isEqualTo(ByteBuffer.wrap(new byte[] {2}));
            assertThat(record.headers())
                    .hasSize(3)
                    .startsWith(headers[0], new RecordHeader("base64:/2FtZQ==", new byte[] {7}));
            assertThat(record.headers()[2]).isInstanceOf(BoundedRecordIterator.Rejection.class);
        }
    }
}
