package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryPolicy;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.internals.CompletedFetch;
import org.apache.kafka.clients.consumer.internals.Fetcher;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/**
 * Limits the decompressed size of one record and of one poll. Confined to the polling thread once
 * installed.
 *
 * <p>The Kafka consumer limits only compressed sizes, and allocates whatever size a record
 * declares. It has no extension point before that allocation, so this class uses reflection to make
 * it read batches through a {@link BoundedRecordIterator}. The client is embedded in this bundle,
 * and the tests fail if an upgrade changes these fields.
 */
final class FetchLimits {
    private static final int ABORTED_TRANSACTION_BYTES = 48;

    private static final int SMALL_POLL_BYTES = 16 << 10;

    /**
     * Limits the polls that decompress at once, because any response may hold the largest record.
     */
    private static final Semaphore LARGE_POLLS =
            new Semaphore(
                    (int)
                            Math.max(
                                    1,
                                    MemoryPolicy.BRIDGES.bytes()
                                            / MemoryPolicy.KAFKA_RECORD.bytes()
                                            / 2),
                    true);

    private final int maxRecordBytes;
    private final long maxPollBytes;
    private final boolean skipsOversizedRecords;
    private final FetchQueue fetches = new FetchQueue();
    private long pollBytes;
    private boolean isLargePoll;
    private @Nullable Fetcher<?, ?> fetcher;

    /**
     * Creates the limits.
     *
     * @param skipsOversizedRecords whether an oversized record is rejected instead of failing the
     *     poll
     */
    FetchLimits(int maxRecordBytes, long maxPollBytes, boolean skipsOversizedRecords) {
        this.maxRecordBytes = maxRecordBytes;
        this.maxPollBytes = maxPollBytes;
        this.skipsOversizedRecords = skipsOversizedRecords;
    }

    int maxRecordBytes() {
        return maxRecordBytes;
    }

    boolean skipsOversizedRecords() {
        return skipsOversizedRecords;
    }

    /** Waits until the poll may allocate a record. */
    void awaitMemory(long bytes) {
        if (!isLargePoll && pollBytes + bytes > SMALL_POLL_BYTES) {
            LARGE_POLLS.acquireUninterruptibly();
            isLargePoll = true;
        }
    }

    /** Must follow each poll, once its records are charged or freed. */
    void endPoll() {
        pollBytes = 0;
        if (isLargePoll) {
            isLargePoll = false;
            LARGE_POLLS.release();
        }
    }

    void addToPoll(long bytes) {
        pollBytes += bytes;
    }

    boolean isPollFull() {
        return pollBytes >= maxPollBytes;
    }

    /**
     * Ends the poll before the record. After a {@link SerializationException}, the consumer returns
     * the records that it has, and parses this one again in the next poll.
     */
    Record defer(Record record) {
        return MethodOverride.of(
                Record.class,
                record,
                "key",
                arguments -> {
                    if (isPollFull()) {
                        throw new SerializationException("the poll has reached its size limit");
                    }
                    return record.key();
                });
    }

    /** Returns the memory that the fetches in the consumer's buffer hold. Thread-safe. */
    long bufferedBytes() {
        return sizeOf(fetches);
    }

    /**
     * Like {@link #bufferedBytes}, with the fetch that is being read. Frees it if it has been read,
     * which the consumer would leave until the next one.
     */
    long retainedBytes() {
        Object buffer = get(Objects.requireNonNull(fetcher), "fetchBuffer");
        var retained = new ArrayList<>(fetches);
        if (get(buffer, "nextInLineFetch") instanceof CompletedFetch current) {
            if (current.isConsumed()) {
                set(buffer, "nextInLineFetch", null);
            } else {
                retained.add(current);
            }
        }
        long bytes = sizeOf(retained);
        for (CompletedFetch fetch : retained) {
            if (get(fetch, "lastRecord") instanceof Record record) {
                bytes += record.sizeInBytes();
            }
        }
        return bytes;
    }

    /** Frees all fetches. The positions stay, so the consumer fetches their records again. */
    void discardFetches() {
        Objects.requireNonNull(fetcher).clearBufferedDataForUnassignedPartitions(Set.of());
    }

    private static long sizeOf(Collection<CompletedFetch> fetches) {
        Set<byte[]> responses = Collections.newSetFromMap(new IdentityHashMap<>());
        long bytes = 0;
        for (CompletedFetch fetch : fetches) {
            var data = (FetchResponseData.PartitionData) get(fetch, "partitionData");
            // The records of a partition are a view that keeps the whole response in memory.
            if (data.records() instanceof MemoryRecords records
                    && responses.add(records.buffer().array())) {
                bytes += records.buffer().array().length;
            }
            if (data.abortedTransactions() != null) {
                bytes += (long) data.abortedTransactions().size() * ABORTED_TRANSACTION_BYTES;
            }
        }
        return bytes;
    }

    /** Applies the limits to a consumer that has not subscribed yet. */
    void install(KafkaConsumer<?, ?> consumer) {
        fetcher = (Fetcher<?, ?>) get(get(consumer, "delegate"), "fetcher");
        set(get(fetcher, "fetchBuffer"), "completedFetches", fetches);
    }

    /** Intercepts each fetch response before the consumer reads it. */
    @SuppressWarnings("serial") // never serialized
    private final class FetchQueue extends ConcurrentLinkedQueue<CompletedFetch> {
        @Override
        public boolean addAll(Collection<? extends CompletedFetch> added) {
            added.forEach(this::add);
            return !added.isEmpty();
        }

        @Override
        public boolean add(CompletedFetch fetch) {
            // The fetches of paused partitions are added repeatedly.
            Iterator<?> batches = (Iterator<?>) get(fetch, "batches");
            if (!(batches instanceof BatchIterator)) {
                set(
                        fetch,
                        "batches",
                        new BatchIterator(batches, (Long) get(fetch, "nextFetchOffset")));
            }
            return super.add(fetch);
        }
    }

    private final class BatchIterator implements Iterator<RecordBatch> {
        private final Iterator<?> batches;
        private final long firstOffset;

        BatchIterator(Iterator<?> batches, long firstOffset) {
            this.batches = batches;
            this.firstOffset = firstOffset;
        }

        @Override
        public boolean hasNext() {
            return batches.hasNext();
        }

        @Override
        public RecordBatch next() {
            var batch = (RecordBatch) batches.next();
            CompressedBatchValidator.validate(batch, ClientMemory.batchBytes(maxRecordBytes));
            return batch.isControlBatch()
                    ? batch
                    : MethodOverride.of(
                            RecordBatch.class,
                            batch,
                            "streamingIterator",
                            arguments -> records(batch, (BufferSupplier) arguments[0]));
        }

        private Object records(RecordBatch batch, BufferSupplier buffers) {
            if (!(batch instanceof DefaultRecordBatch)) {
                awaitMemory(maxRecordBytes);
            }
            return batch instanceof DefaultRecordBatch current
                    ? new BoundedRecordIterator(current, buffers, firstOffset, FetchLimits.this)
                    : legacyRecords(batch.streamingIterator(buffers, maxRecordBytes));
        }

        /** Applies the limit of a poll to records that were written before Kafka 0.11. */
        private Object legacyRecords(CloseableIterator<Record> records) {
            return MethodOverride.of(
                    CloseableIterator.class,
                    records,
                    "next",
                    arguments -> {
                        Record record = records.next();
                        boolean isDeferred = isPollFull();
                        addToPoll(record.offset() < firstOffset ? 0 : record.sizeInBytes());
                        return isDeferred ? defer(record) : record;
                    });
        }
    }

    private static Object get(Object target, String name) {
        try {
            return field(target.getClass(), name).get(target);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of the Kafka client", e);
        }
    }

    private static void set(Object target, String name, @Nullable Object value) {
        try {
            field(target.getClass(), name).set(target, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of the Kafka client", e);
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            Class<?> parent = type.getSuperclass();
            if (parent == null) {
                throw e;
            }
            return field(parent, name);
        }
    }
}
