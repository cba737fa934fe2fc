package io.patchbay.bridge.kafka;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.xerial.snappy.SnappyCodec;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Rejects the batches whose decompression would allocate too much before {@link
 * BoundedRecordIterator} can check a record. Thread-safe.
 */
final class CompressedBatchValidator {
    private static final ByteBuffer SNAPPY_MAGIC = ByteBuffer.wrap(SnappyCodec.getMagicHeader());

    /** A transaction marker has 78 bytes. The client reads it without a limit on its headers. */
    private static final int MAX_CONTROL_BATCH_BYTES = 4096;

    /** The estimated heap size of the objects of a record, which can take 26 bytes in a batch. */
    private static final int LEGACY_RECORD_BYTES = 128;

    private CompressedBatchValidator() {}

    /** Throws {@link InvalidRecordException} if a buffer would exceed the given size. */
    static void validate(RecordBatch batch, int maxBytes) {
        if (batch.isControlBatch()
                && (batch.isCompressed() || batch.sizeInBytes() > MAX_CONTROL_BATCH_BYTES)) {
            throw new InvalidRecordException("a control batch is compressed or too large");
        }
        if (!batch.isCompressed()) {
            return;
        }
        try {
            if (batch.compressionType() == CompressionType.SNAPPY) {
                validateSnappy(compressedBytes(batch), maxBytes);
            }
            if (!(batch instanceof DefaultRecordBatch)) {
                validateLegacy(batch, maxBytes);
            }
        } catch (IOException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | BufferUnderflowException e) {
            throw new InvalidRecordException("the compressed batch is malformed", e);
        }
    }

    private static ByteBuffer compressedBytes(RecordBatch batch) {
        if (batch instanceof Record legacy) {
            return legacy.hasValue() ? legacy.value() : ByteBuffer.allocate(0);
        }
        ByteBuffer copy = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(copy);
        return copy.flip().position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
    }

    /** Snappy allocates the declared size of each block. Data without a header is one block. */
    private static void validateSnappy(ByteBuffer data, int maxBytes) {
        if (!startsWithSnappyHeader(data)) {
            requireWithinLimit(ByteUtils.readUnsignedVarint(data), maxBytes);
            return;
        }
        while (data.hasRemaining()) {
            if (startsWithSnappyHeader(data)) {
                data.position(data.position() + SnappyCodec.headerSize());
            } else {
                int length = data.getInt();
                ByteBuffer block = data.slice(data.position(), length);
                requireWithinLimit(ByteUtils.readUnsignedVarint(block), maxBytes);
                data.position(data.position() + length);
            }
        }
    }

    private static boolean startsWithSnappyHeader(ByteBuffer data) {
        return data.remaining() >= SnappyCodec.headerSize()
                && data.slice(data.position(), SNAPPY_MAGIC.capacity()).equals(SNAPPY_MAGIC);
    }

    /** The client decompresses a batch that was written before Kafka 0.11 as a whole. */
    private static void validateLegacy(RecordBatch batch, int maxBytes) throws IOException {
        Compression codec = Compression.of(batch.compressionType()).build();
        try (InputStream input =
                codec.wrapForInput(
                        compressedBytes(batch), batch.magic(), BufferSupplier.NO_CACHING)) {
            var entries = new DataInputStream(input);
            long size = 0;
            while (entries.readNBytes(Long.BYTES).length == Long.BYTES) { // the record's offset
                int length = entries.readInt();
                size += LEGACY_RECORD_BYTES + Integer.toUnsignedLong(length);
                requireWithinLimit(size, maxBytes);
                entries.skipNBytes(length);
            }
        }
    }

    private static void requireWithinLimit(long size, int maxBytes) {
        if (size < 0 || size > maxBytes) {
            throw new InvalidRecordException(
                    "the batch expands to more than " + maxBytes + " bytes; see message_bytes_max");
        }
    }
}
