package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.RecordHandler;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The records that a consumer has returned, until their mapping has memory for them. Not
 * thread-safe.
 */
final class PolledRecords {
    private static final int RECORD_BYTES = 448;
    private static final int HEADER_BYTES = 64;

    /** How long memory stays reserved for a discarded record that does not arrive again. */
    private static final long RESERVATION_NS = TimeUnit.SECONDS.toNanos(3);

    private final Queue<ConsumerRecord<byte[], byte[]>> records = new ArrayDeque<>();
    private final RecordHandler handler;
    private final Runnable onAvailable;
    private long bytes;

    /** The size of the first discarded record, until the handler has room for it. */
    private long wantedBytes;

    private long reservedBytes;
    private long reservedNanos;

    PolledRecords(RecordHandler handler, Runnable onAvailable) {
        this.handler = handler;
        this.onAvailable = onAvailable;
    }

    void add(ConsumerRecord<byte[], byte[]> record) {
        records.add(record);
        bytes += sizeOf(record);
    }

    long bytes() {
        return bytes;
    }

    /** Removes the next record, or returns {@code null} if there is none or no memory for it. */
    @Nullable ConsumerRecord<byte[], byte[]> take() {
        if (records.isEmpty()) {
            return null;
        }
        long size = sizeOf(records.element());
        // Asking again would give up the turn.
        boolean isReserved = size <= reservedBytes || handler.tryReserve(size, onAvailable);
        reservedBytes = 0;
        if (!isReserved) {
            return null;
        }
        bytes -= size;
        return records.remove();
    }

    /** Returns whether the handler lacks the memory for a record that was already polled. */
    boolean isBlocked() {
        return !records.isEmpty() || wantedBytes > 0;
    }

    /** Reserves memory for a discarded record, so that it is not fetched again in vain. */
    void updateReservation(boolean isFetching) {
        long now = System.nanoTime();
        if (wantedBytes > 0 && handler.tryReserve(wantedBytes, onAvailable)) {
            reservedBytes = wantedBytes;
            wantedBytes = 0;
            reservedNanos = now;
        } else if (isFetching) {
            reservedNanos = now;
        } else if (reservedBytes > 0 && now - reservedNanos > RESERVATION_NS) {
            reservedBytes = 0;
            handler.tryReserve(0, onAvailable);
        }
    }

    /** Returns the offset of the first record of each partition. */
    Map<TopicPartition, Long> firstOffsets() {
        var offsets = new HashMap<TopicPartition, Long>();
        records.forEach(record -> offsets.putIfAbsent(partitionOf(record), record.offset()));
        return offsets;
    }

    /** Frees the records, and makes the consumer fetch them again. */
    void discard(Consumer<?, ?> consumer) {
        if (!records.isEmpty()) {
            Map<TopicPartition, Long> offsets = firstOffsets();
            offsets.keySet().retainAll(consumer.assignment());
            offsets.forEach(consumer::seek);
            wantedBytes = sizeOf(records.element());
            records.clear();
            bytes = 0;
        }
    }

    static TopicPartition partitionOf(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    private static long sizeOf(ConsumerRecord<?, ?> record) {
        long size = (long) RECORD_BYTES + record.serializedKeySize() + record.serializedValueSize();
        for (Header header : record.headers()) {
            byte[] value = header.value();
            size += HEADER_BYTES + header.key().length() + (value == null ? 0 : value.length);
        }
        return size;
    }
}
