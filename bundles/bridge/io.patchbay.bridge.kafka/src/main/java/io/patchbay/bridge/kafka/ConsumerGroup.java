package io.patchbay.bridge.kafka;

import static io.patchbay.bridge.kafka.OffsetReset.await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** Prepares the consumer group of a mapping. Only the broker expires offsets. Methods block. */
record ConsumerGroup(KafkaClusterClient cluster, Admin admin, ConsumerSettings settings) {

    /**
     * Adapts the committed offsets to the topics of the mapping, before its consumer joins.
     *
     * @param previous the settings with which this node last used the group, if it has
     * @return the start offsets that only a member can commit, because the group has members
     */
    Map<TopicPartition, Long> prepare(@Nullable ConsumerSettings previous) throws Exception {
        if (previous != null && previous.hasSameTopics(settings)) {
            return Map.of();
        }

        return settings.beginsAtEnd() ? commitEndOffsets(findUnreadTopics(previous)) : Map.of();
    }

    private Set<TopicPartition> committedPartitions() throws Exception {
        var offsets = admin.listConsumerGroupOffsets(settings.group());
        return new HashSet<>(await(offsets.partitionsToOffsetAndMetadata()).keySet());
    }

    /** Returns the topics that the mapping starts to read now. Only these begin at their end. */
    private List<String> findUnreadTopics(@Nullable ConsumerSettings previous) throws Exception {
        var started = new HashSet<String>();
        committedPartitions().forEach(partition -> started.add(partition.topic()));
        if (previous == null
                && settings.pattern() != null
                && started.stream().anyMatch(settings::selects)) {
            return List.of(); // the others were created after the mapping started on another node
        }
        return OffsetReset.selectedTopics(admin, settings).stream()
                .filter(topic -> !started.contains(topic))
                .filter(topic -> previous == null || !previous.selects(topic))
                .toList();
    }

    private Map<TopicPartition, Long> commitEndOffsets(Collection<String> topics) throws Exception {
        if (topics.isEmpty()) {
            return Map.of();
        }
        var request = new HashMap<TopicPartition, OffsetSpec>();
        // A partition whose end is unknown now is later read from its beginning, which loses
        // nothing.
        for (TopicState topic : cluster.awaitTopics(topics)) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                if (topic.mayRead() && topic.fault(partition).isEmpty()) {
                    request.put(new TopicPartition(topic.topic(), partition), OffsetSpec.latest());
                }
            }
        }
        if (request.isEmpty()) {
            return Map.of();
        }
        var ends = new HashMap<TopicPartition, Long>();
        var commits = new HashMap<TopicPartition, OffsetAndMetadata>();
        var options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
        await(admin.listOffsets(request, options).all())
                .forEach((partition, info) -> ends.put(partition, info.offset()));
        ends.forEach((partition, end) -> commits.put(partition, new OffsetAndMetadata(end)));
        try {
            await(admin.alterConsumerGroupOffsets(settings.group(), commits).all());
            return Map.of();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownMemberIdException) {
                return ends;
            }
            throw e;
        }
    }
}
