package io.patchbay.bridge.kafka;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tracks which topics and partitions of a source cannot be read. Confined to the polling thread.
 */
final class TopicMonitor {
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final Function<Set<String>, CompletableFuture<List<TopicState>>> lookup;
    private final ConsumerSettings settings;
    private final Map<String, TopicState> states = new TreeMap<>();

    /** The topics for which a broker has refused the consumer. */
    private final Set<String> deniedTopics = new HashSet<>();

    private @Nullable CompletableFuture<List<TopicState>> check;
    private long nextCheck = System.nanoTime();

    TopicMonitor(
            ConsumerSettings settings,
            List<TopicState> initialStates,
            Function<Set<String>, CompletableFuture<List<TopicState>>> lookup) {
        this.lookup = lookup;
        this.settings = settings;
        initialStates.forEach(this::apply);
    }

    /** Starts a check if one is due, and returns whether one has completed. Does not block. */
    boolean update(Supplier<Set<TopicPartition>> assignment) {
        if (check == null && System.nanoTime() - nextCheck >= 0) {
            var topics = new HashSet<>(states.keySet());
            topics.addAll(deniedTopics);
            assignment.get().forEach(partition -> topics.add(partition.topic()));
            check = lookup.apply(topics);
        }
        if (check == null || !check.isDone()) {
            return false;
        }
        check.join().forEach(this::apply);
        check = null;
        nextCheck = System.nanoTime() + CHECK_INTERVAL_NS;
        return true;
    }

    private void apply(TopicState state) {
        if (state.status() == TopicState.Status.UNKNOWN) {
            return;
        }
        if (state.mayRead()) {
            deniedTopics.remove(state.topic());
        }
        if (settings.pattern() != null && state.status() == TopicState.Status.MISSING) {
            states.remove(state.topic()); // a pattern does not require any particular topic
        } else {
            states.put(state.topic(), state);
        }
    }

    /** Notes a refusal of the consumer, and returns whether it is new. */
    boolean deny(Set<String> topics) {
        return deniedTopics.addAll(topics);
    }

    /** Returns the listed topics that a consumer can subscribe to without failing its polls. */
    List<String> usableTopics() {
        return settings.topics().stream().filter(this::isVisible).toList();
    }

    private boolean isVisible(String topic) {
        TopicState state = states.get(topic);
        return state == null || state.topicFault().isEmpty();
    }

    /** Returns whether the broker would accept a commit, which needs no leader. */
    boolean isCommittable(TopicPartition partition) {
        return isVisible(partition.topic()) && !deniedTopics.contains(partition.topic());
    }

    boolean isReadable(TopicPartition partition) {
        TopicState state = states.get(partition.topic());
        return isCommittable(partition)
                && (state == null || !state.leaderless().contains(partition.partition()));
    }

    /** Returns the number of readable partitions, including those of other group members. */
    int readablePartitions() {
        return states.values().stream()
                .filter(state -> !deniedTopics.contains(state.topic()))
                .mapToInt(state -> state.partitions() - state.leaderless().size())
                .sum();
    }

    /** Describes each topic and partition that cannot be read. */
    List<String> faults() {
        var faults = new ArrayList<String>();
        for (TopicState state : states.values()) {
            state.topicFault().ifPresent(fault -> faults.add(fault.cause()));
            if (isVisible(state.topic()) && deniedTopics.contains(state.topic())) {
                faults.add("not authorized to read topic " + state.topic());
            }
            state.leaderless()
                    .forEach(partition -> faults.add(state.fault(partition).orElseThrow().cause()));
        }
        return faults;
    }
}
