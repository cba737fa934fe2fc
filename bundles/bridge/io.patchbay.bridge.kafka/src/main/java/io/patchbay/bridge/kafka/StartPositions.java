package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.RecordHandler;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Positions the partitions that have no committed offset, or one outside of their log. It replaces
 * {@code auto.offset.reset}, which skips records without a trace. Confined to the polling thread.
 */
final class StartPositions {
    private static final Logger LOG = LoggerFactory.getLogger(StartPositions.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Consumer<?, ?> consumer;
    private final ConsumerSettings settings;
    private final TopicMonitor topics;
    private final RecordHandler handler;

    /** See {@link ConsumerGroup#prepare}. Each applies once. */
    private final Map<TopicPartition, Long> startOffsets;

    /** The partitions whose offset for the begin time could not be looked up yet. */
    private final Set<TopicPartition> deferred = new HashSet<>();

    StartPositions(
            Consumer<?, ?> consumer,
            TopicMonitor topics,
            ConsumerSettings settings,
            RecordHandler handler,
            Map<TopicPartition, Long> startOffsets) {
        this.consumer = consumer;
        this.topics = topics;
        this.settings = settings;
        this.handler = handler;
        this.startOffsets = new HashMap<>(startOffsets);
    }

    /**
     * Positions the partitions for which a poll has failed. If it throws, the next poll does too.
     */
    void seek(InvalidOffsetException failure) {
        Long beginMillis = settings.beginMillis();
        if (failure instanceof OffsetOutOfRangeException outOfRange) {
            seekIntoLog(outOfRange);
        } else if (beginMillis != null) {
            // One partition without a position would fail the polls for all others.
            deferred.addAll(failure.partitions());
            consumer.pause(failure.partitions());
            consumer.seekToBeginning(failure.partitions());
            seekDeferred();
        } else {
            failure.partitions().forEach(this::seekToStart);
        }
    }

    /** Returns whether the position is provisional, and must be neither read nor committed. */
    boolean isDeferred(TopicPartition partition) {
        return deferred.contains(partition);
    }

    /** Positions the deferred partitions that have become readable. The caller resumes them. */
    void seekDeferred() {
        Long beginMillis = settings.beginMillis();
        var readable = new HashSet<>(deferred);
        readable.removeIf(partition -> !topics.isReadable(partition));
        if (beginMillis != null && !readable.isEmpty()) {
            seekToTime(readable, beginMillis);
            deferred.removeAll(readable);
        }
    }

    void onPartitionsLost(Collection<TopicPartition> partitions) {
        partitions.forEach(deferred::remove);
    }

    private void seekToStart(TopicPartition partition) {
        Long offset = startOffsets.remove(partition);
        if (offset == null) {
            consumer.seekToBeginning(List.of(partition));
        } else {
            consumer.seek(partition, offset);
        }
    }

    private void seekToTime(Set<TopicPartition> partitions, long millis) {
        var times = new HashMap<TopicPartition, Long>();
        partitions.forEach(partition -> times.put(partition, millis));
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, TIMEOUT);
        Map<TopicPartition, OffsetAndTimestamp> found = consumer.offsetsForTimes(times, TIMEOUT);
        ends.forEach(
                (partition, end) -> {
                    OffsetAndTimestamp first = found.get(partition);
                    consumer.seek(partition, first == null ? end : first.offset());
                });
    }

    private void seekIntoLog(OffsetOutOfRangeException failure) {
        var targets = new HashMap<>(consumer.beginningOffsets(failure.partitions(), TIMEOUT));
        if (failure instanceof LogTruncationException truncation) {
            for (Map.Entry<TopicPartition, OffsetAndMetadata> divergence :
                    truncation.divergentOffsets().entrySet()) {
                targets.put(divergence.getKey(), divergence.getValue().offset());
            }
        }
        targets.forEach(
                (partition, target) -> {
                    consumer.seek(partition, target);
                    long position =
                            failure.offsetOutOfRangePartitions().getOrDefault(partition, target);
                    report(partition, position, target);
                });
    }

    private void report(TopicPartition partition, long position, long target) {
        if (target > position) {
            handler.reportLoss(
                    target - position,
                    "Kafka has deleted offsets %d to %d of partition %s"
                            .formatted(position, target - 1, partition));
        } else {
            LOG.warn(
                    "Mapping {}: Kafka partition {} was truncated or recreated; continuing at offset {} instead of {}",
                    settings.name(),
                    partition,
                    target,
                    position);
        }
    }
}
