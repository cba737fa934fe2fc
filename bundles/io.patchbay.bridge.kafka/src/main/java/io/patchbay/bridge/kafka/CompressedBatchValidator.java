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

    private CompressedBatchValidator() {}

    /** Throws {@link InvalidRecordException} if a buffer would exceed the given size. */
    static void validate(RecordBatch batch, int maxBytes) {
        if (!batch.isCompressed()) {
            return;
        }
        if (batch.isControlBatch()) {
            throw new InvalidRecordException("a control batch is compressed");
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
            var buffer = new byte[8192];
            int size = 0;
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                size += count;
                requireWithinLimit(size, maxBytes);
            }
        }
    }

    private static void requireWithinLimit(int size, int maxBytes) {
        if (size < 0 || size > maxBytes) {
            throw new InvalidRecordException(
                    "the batch expands to more than " + maxBytes + " bytes; see message_bytes_max");
        }
    }
}
