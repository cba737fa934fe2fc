package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Sets the committed offsets of a mapping's consumer group, which must have no members. */
final class OffsetReset {
    private static final String TO = "to";
    private static final long EMPTY_GROUP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long RETRY_DELAY_MS = 200;
    private static final long REQUEST_TIMEOUT_S = 10;

    private final Admin admin;
    private final ConsumerSettings settings;
    private final ConfigReader position;

    /**
     * Prepares a reset.
     *
     * @param position {@code to} and optionally {@code topic} and {@code partition}
     */
    OffsetReset(Admin admin, ConsumerSettings settings, ConfigReader position) {
        this.admin = admin;
        this.settings = settings;
        this.position = position;
    }

    /** Returns the topic, partition and new offset of each selected partition. Blocks. */
    List<Map<String, Object>> run() throws Exception {
        position.rejectUnknownKeys(List.of(TO, "topic", "partition"));
        Map<TopicPartition, Long> offsets = resolve(selectPartitions());
        commit(offsets);
        return offsets.keySet().stream()
                .sorted(
                        Comparator.comparing(TopicPartition::topic)
                                .thenComparing(TopicPartition::partition))
                .map(
                        key ->
                                Map.<String, Object>of(
                                        "topic",
                                        key.topic(),
                                        "partition",
                                        (long) key.partition(),
                                        "offset",
                                        Objects.requireNonNull(offsets.get(key))))
                .toList();
    }

    /** Returns the topics that the mapping reads at present. */
    static List<String> selectedTopics(Admin admin, ConsumerSettings settings) throws Exception {
        return settings.pattern() == null
                ? settings.topics()
                : await(admin.listTopics().names()).stream().filter(settings::selects).toList();
    }

    private List<TopicPartition> selectPartitions() throws Exception {
        List<String> topics = selectedTopics(admin, settings);
        if (position.has("topic")) {
            if (!topics.contains(position.getString("topic"))) {
                throw position.invalid("topic", "a topic of the mapping");
            }
            topics = List.of(position.getString("topic"));
        }
        int selected =
                position.has("partition") ? position.getInt("partition", 0, Integer.MAX_VALUE) : -1;
        var partitions = new ArrayList<TopicPartition>();
        for (TopicDescription topic :
                await(admin.describeTopics(topics).allTopicNames()).values()) {
            topic.partitions().stream()
                    .filter(info -> selected < 0 || info.partition() == selected)
                    .forEach(
                            info ->
                                    partitions.add(
                                            new TopicPartition(topic.name(), info.partition())));
        }
        if (partitions.isEmpty()) {
            throw position.error("no partition matches");
        }
        return partitions;
    }

    private Map<TopicPartition, Long> resolve(List<TopicPartition> partitions) throws Exception {
        Map<TopicPartition, Long> latest = list(partitions, OffsetSpec.latest());
        if (position.value(TO) instanceof Number) {
            long offset = position.getLong(TO, 0, Long.MAX_VALUE);
            Map<TopicPartition, Long> offsets = list(partitions, OffsetSpec.earliest());
            // Outside of the log, the consumer would continue at its beginning.
            offsets.replaceAll(
                    (key, start) ->
                            Math.clamp(
                                    offset,
                                    Math.min(start, latest.getOrDefault(key, start)),
                                    latest.getOrDefault(key, start)));
            return offsets;
        }
        OffsetSpec spec =
                switch (position.getString(TO)) {
                    case "earliest" -> OffsetSpec.earliest();
                    case "latest" -> OffsetSpec.latest();
                    default ->
                            OffsetSpec.forTimestamp(
                                    ConsumerSettings.readTime(
                                            position, TO, "earliest, latest, an offset"));
                };
        Map<TopicPartition, Long> offsets = list(partitions, spec);
        // The offset is negative if the partition has no record at or after the time.
        offsets.replaceAll((key, offset) -> offset < 0 ? latest.getOrDefault(key, 0L) : offset);
        return offsets;
    }

    private Map<TopicPartition, Long> list(List<TopicPartition> partitions, OffsetSpec spec)
            throws Exception {
        var request = new HashMap<TopicPartition, OffsetSpec>();
        partitions.forEach(partition -> request.put(partition, spec));
        var offsets = new HashMap<TopicPartition, Long>();
        await(admin.listOffsets(request).all())
                .forEach((key, info) -> offsets.put(key, info.offset()));
        return offsets;
    }

    /**
     * Commits the offsets, and waits for the consumers of the paused mapping to leave the group.
     */
    private void commit(Map<TopicPartition, Long> offsets) throws Exception {
        var request = new HashMap<TopicPartition, OffsetAndMetadata>();
        offsets.forEach((key, offset) -> request.put(key, new OffsetAndMetadata(offset)));
        long deadline = System.nanoTime() + EMPTY_GROUP_TIMEOUT_NS;
        while (true) {
            try {
                await(admin.alterConsumerGroupOffsets(settings.group(), request).all());
                return;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownMemberIdException)) {
                    throw e;
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            "consumer group " + settings.group() + " still has members", e);
                }
                Thread.sleep(RETRY_DELAY_MS);
            }
        }
    }

    static <T> T await(Future<T> result) throws Exception {
        return result.get(REQUEST_TIMEOUT_S, TimeUnit.SECONDS);
    }
}
