package io.patchbay.bridge.kafka;

import io.patchbay.wamp.format.Utf8;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * Reads the records of a batch within {@link FetchLimits}. A record that cannot be delivered
 * unchanged gets a {@link Rejection} as its last header. Not thread-safe.
 *
 * @see <a href="https://kafka.apache.org/documentation/#record">The record format</a>
 */
final class BoundedRecordIterator implements CloseableIterator<Record> {
    private static final int MAX_HEADERS = 4096;

    /** The estimated heap size of a header, which takes as little as two bytes in a record. */
    private static final int HEADER_BYTES = 256;

    /** The maximum size of a record's attributes, timestamp delta and offset delta. */
    private static final int MAX_PREFIX_BYTES = 16;

    /** The encoding of a null key, a null value and no headers. */
    private static final byte[] NO_CONTENT = {1, 1, 0};

    private final DefaultRecordBatch batch;
    private final InputStream input;
    private final long firstOffset;
    private final FetchLimits limits;
    private int remaining;

    /** Marks a record as a dead letter. Its key is the cause. */
    record Rejection(String key) implements Header {
        @Override
        public byte @Nullable [] value() {
            return null;
        }
    }

    /**
     * Opens a batch.
     *
     * @param firstOffset the fetch position; the consumer discards earlier records
     */
    BoundedRecordIterator(
            DefaultRecordBatch batch,
            BufferSupplier buffers,
            long firstOffset,
            FetchLimits limits) {
        this.batch = batch;
        this.firstOffset = firstOffset;
        this.limits = limits;
        this.remaining = Objects.requireNonNullElse(batch.countOrNull(), 0);
        // Compaction can leave an empty batch, which has no compressed stream.
        this.input =
                remaining > 0 ? batch.recordInputStream(buffers) : InputStream.nullInputStream();
    }

    @Override
    public boolean hasNext() {
        return remaining > 0;
    }

    @Override
    public Record next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        remaining--;
        Record record;
        boolean isDeferred = limits.isPollFull();
        try {
            record = read();
        } catch (IOException e) {
            throw new KafkaException("failed to decompress the record", e);
        } catch (IllegalArgumentException
                | IndexOutOfBoundsException
                | BufferUnderflowException e) {
            throw new InvalidRecordException("the record is malformed", e);
        }
        return isDeferred ? limits.defer(record) : record;
    }

    private Record read() throws IOException {
        int size = ByteUtils.readVarint(input);
        if (size > limits.maxRecordBytes()) {
            ByteBuffer prefix = readBody(Math.min(size, MAX_PREFIX_BYTES));
            input.skipNBytes(size - (long) prefix.remaining());
            return withoutContent(
                    prefix,
                    "the record has %d bytes, more than message_bytes_max (%d)"
                            .formatted(size, limits.maxRecordBytes()));
        }
        ByteBuffer body = readBody(size);
        int start = body.position();
        skipPrefix(body);
        skipField(body); // key
        skipField(body); // value
        int headerCount = ByteUtils.readVarint(body);
        if (headerCount > MAX_HEADERS) {
            return withoutContent(
                    body.position(start),
                    "the record has %d headers, more than %d".formatted(headerCount, MAX_HEADERS));
        }
        Record record = parse(ByteBuffer.wrap(body.array()));
        if (record.offset() >= firstOffset) {
            limits.addToPoll(size + (long) headerCount * HEADER_BYTES);
        }
        return checkHeaderNames(record, body);
    }

    /** Returns a buffer that begins with the encoded size, and is positioned after it. */
    private ByteBuffer readBody(int size) throws IOException {
        limits.awaitMemory(size);
        ByteBuffer buffer = allocate(size);
        if (input.readNBytes(buffer.array(), buffer.position(), size) < size) {
            throw new EOFException("the batch ends within a record");
        }
        return buffer;
    }

    private static ByteBuffer allocate(int size) {
        if (size < 0) {
            throw new InvalidRecordException("the record has a negative size");
        }
        ByteBuffer buffer = ByteBuffer.allocate(ByteUtils.sizeOfVarint(size) + size);
        ByteUtils.writeVarint(size, buffer);
        return buffer;
    }

    private static void skipPrefix(ByteBuffer body) {
        body.get(); // attributes
        ByteUtils.readVarlong(body); // timestamp delta
        ByteUtils.readVarint(body); // offset delta
    }

    /** Skips a field with a length prefix, and returns the index of its content. */
    private static int skipField(ByteBuffer body) {
        int length = ByteUtils.readVarint(body);
        int start = body.position();
        body.position(start + Math.max(0, length));
        return start;
    }

    private Record parse(ByteBuffer encoded) {
        Long appendTime =
                batch.timestampType() == TimestampType.LOG_APPEND_TIME
                        ? batch.maxTimestamp()
                        : null;
        return DefaultRecord.readFrom(
                encoded,
                batch.baseOffset(),
                batch.baseTimestamp(),
                batch.baseSequence(),
                appendTime);
    }

    /** Returns a rejected record that has only the offset and timestamp of the original. */
    private Record withoutContent(ByteBuffer body, String cause) {
        int start = body.position();
        skipPrefix(body);
        int length = body.position() - start;
        Record record =
                parse(
                        allocate(length + NO_CONTENT.length)
                                .put(body.array(), start, length)
                                .put(NO_CONTENT)
                                .flip());
        if (!limits.skipsOversizedRecords() && record.offset() >= firstOffset) {
            throw new InvalidRecordException(cause);
        }
        return reject(record, record.headers(), cause);
    }

    /** Rejects a record with a header name that the client would decode with substitutions. */
    private static Record checkHeaderNames(Record record, ByteBuffer encodedHeaders) {
        Header[] headers = record.headers();
        boolean isValid = true;
        for (int i = 0; i < headers.length; i++) {
            int start = skipField(encodedHeaders);
            int end = encodedHeaders.position();
            skipField(encodedHeaders);
            if (Utf8.firstInvalid(encodedHeaders.array(), start, end) >= 0) {
                byte[] name = Arrays.copyOfRange(encodedHeaders.array(), start, end);
                headers[i] =
                        new RecordHeader(
                                "base64:" + Base64.getEncoder().encodeToString(name),
                                headers[i].value());
                isValid = false;
            }
        }
        return isValid ? record : reject(record, headers, "a header name is not valid UTF-8");
    }

    private static Record reject(Record record, Header[] headers, String cause) {
        Header[] marked = Arrays.copyOf(headers, headers.length + 1);
        marked[headers.length] = new Rejection(cause);
        return MethodOverride.of(Record.class, record, "headers", arguments -> marked);
    }

    @Override
    public void close() {
        try {
            input.close();
        } catch (IOException e) {
            throw new KafkaException("failed to close the record stream", e);
        }
    }
}
