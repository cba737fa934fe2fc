package io.patchbay.bridge.kafka;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Counts the records from the oldest unfinished one of each partition to its end. The offsets
 * outlive a loss of group membership. Confined to the polling thread, except for {@link #get}.
 */
final class ConsumerLag {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final Consumer<?, ?> consumer;
    private final Map<TopicPartition, Long> unfinishedOffsets = new HashMap<>();
    private final Map<TopicPartition, Long> endOffsets = new HashMap<>();
    private volatile long lag;

    ConsumerLag(Consumer<?, ?> consumer) {
        this.consumer = consumer;
    }

    long get() {
        return lag;
    }

    /** Notes the offsets of an assigned partition. */
    void track(TopicPartition partition, long oldestUnfinished, long position) {
        unfinishedOffsets.put(partition, oldestUnfinished);
        consumer.currentLag(partition)
                .ifPresent(unread -> endOffsets.put(partition, position + unread));
    }

    /** Forgets the partitions that are no longer assigned. */
    void retainAssigned() {
        unfinishedOffsets.keySet().retainAll(consumer.assignment());
        endOffsets.keySet().retainAll(consumer.assignment());
    }

    /** Updates the lag. A partition that cannot be asked keeps its last known end. */
    void update(boolean isFetching, Predicate<TopicPartition> isReadable) {
        // Without fetches, the consumer does not learn that the log has grown.
        Set<TopicPartition> paused = consumer.paused();
        var outdated = new HashSet<>(unfinishedOffsets.keySet());
        outdated.removeIf(
                partition ->
                        !isReadable.test(partition)
                                || (isFetching
                                        && !paused.contains(partition)
                                        && endOffsets.containsKey(partition)));
        try {
            if (!outdated.isEmpty()) {
                endOffsets.putAll(consumer.endOffsets(outdated, TIMEOUT));
            }
        } finally {
            lag =
                    unfinishedOffsets.entrySet().stream()
                            .mapToLong(
                                    entry ->
                                            Math.max(
                                                    0,
                                                    endOffsets.getOrDefault(entry.getKey(), 0L)
                                                            - entry.getValue()))
                            .sum();
        }
    }
}
