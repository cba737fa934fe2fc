package io.patchbay.bridge.kafka;

import io.patchbay.api.bridge.SendResult;

import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a broker has said about a topic. Producers and consumers wait silently for a missing topic
 * or leader.
 *
 * @param leaderless the partitions without a leader
 * @param mayRead {@code false} if the broker has listed the permitted operations, and reading is
 *     not among them
 * @param failure why the request has failed, if it has
 */
record TopicState(
        String topic,
        Status status,
        int partitions,
        List<Integer> leaderless,
        boolean mayRead,
        @Nullable Throwable failure) {
    enum Status {
        PRESENT,
        MISSING,
        FORBIDDEN,
        /** Missing or forbidden. */
        UNLISTED,
        INVALID,
        /** No broker has answered. */
        UNKNOWN
    }

    static TopicState of(TopicDescription topic) {
        Set<AclOperation> permitted = topic.authorizedOperations();
        return new TopicState(
                topic.name(),
                Status.PRESENT,
                topic.partitions().size(),
                topic.partitions().stream()
                        .filter(info -> info.leader() == null || info.leader().isEmpty())
                        .map(TopicPartitionInfo::partition)
                        .toList(),
                permitted == null || permitted.isEmpty() || permitted.contains(AclOperation.READ),
                null);
    }

    static TopicState of(String topic, Throwable failure) {
        return new TopicState(
                topic, toStatus(KafkaErrorClassifier.unwrap(failure)), 0, List.of(), true, failure);
    }

    private static Status toStatus(Throwable cause) {
        if (cause instanceof UnknownTopicOrPartitionException) {
            return Status.MISSING;
        }
        if (cause instanceof TopicAuthorizationException) {
            return Status.FORBIDDEN;
        }
        return cause instanceof InvalidTopicException ? Status.INVALID : Status.UNKNOWN;
    }

    /** Returns why the whole topic cannot be used, regardless of its leaders. */
    Optional<SendResult.Failure> topicFault() {
        return switch (status) {
            case MISSING -> Optional.of(SendResult.refused("topic " + topic + " does not exist"));
            case FORBIDDEN ->
                    Optional.of(SendResult.refused("not authorized to access topic " + topic));
            case UNLISTED ->
                    Optional.of(
                            SendResult.refused(
                                    "topic " + topic + " does not exist or is not permitted"));
            case INVALID ->
                    Optional.of(SendResult.invalid("the name of topic " + topic + " is invalid"));
            case PRESENT, UNKNOWN -> Optional.empty();
        };
    }

    /** Returns why a partition cannot be used, or for a negative number, why some cannot. */
    Optional<SendResult.Failure> fault(int partition) {
        if (partition < 0 ? leaderless.isEmpty() : !leaderless.contains(partition)) {
            return topicFault();
        }
        return Optional.of(
                SendResult.unavailable(
                        name(topic, partition < 0 ? leaderless.getFirst() : partition)
                                + " has no leader"));
    }

    boolean hasLeader() {
        return leaderless.size() < partitions;
    }

    /** Names a partition for operators, or the topic if the number is negative. */
    static String name(String topic, int partition) {
        return (partition < 0 ? "" : "partition " + partition + " of ") + "topic " + topic;
    }
}
