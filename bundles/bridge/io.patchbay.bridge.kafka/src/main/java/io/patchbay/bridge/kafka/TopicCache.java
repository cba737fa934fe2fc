package io.patchbay.bridge.kafka;

import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The states of a sink's topics. A topic that works is looked up only once. Not thread-safe. */
final class TopicCache {
    private static final int MAX_TOPICS = 10_000;
    private static final int REFRESH_WAIT_MS = 200;

    /** The refusals in one batch after which a list of all topics replaces further lookups. */
    private static final int MAX_REFUSED_LOOKUPS = 8;

    private final KafkaClusterClient cluster;
    private final SequencedMap<String, TopicState> states = new LinkedHashMap<>();
    private final Set<String> refusedTopics = new HashSet<>();
    private CompletableFuture<List<TopicState>> refresh =
            CompletableFuture.completedFuture(List.of());

    private Optional<Set<String>> listedTopics = Optional.empty();
    private boolean hasListed;

    TopicCache(KafkaClusterClient cluster) {
        this.cluster = cluster;
    }

    /** Returns the state of a topic. Blocks if it is not cached. */
    TopicState get(String topic) {
        TopicState state = states.get(topic);
        if (state != null) {
            return state;
        }
        if (!Topic.isValid(topic)) {
            return TopicState.of(topic, new InvalidTopicException());
        }
        return isUnlisted(topic)
                ? new TopicState(topic, TopicState.Status.UNLISTED, 0, List.of(), true, null)
                : load(topic);
    }

    /** Publishers may choose the topics, so a batch can name thousands that do not exist. */
    private boolean isUnlisted(String topic) {
        if (!hasListed
                && refusedTopics.size() >= MAX_REFUSED_LOOKUPS
                && !cluster.autoCreatesTopics()) {
            hasListed = true;
            listedTopics = cluster.listTopics();
        }
        return listedTopics.filter(names -> !names.contains(topic)).isPresent();
    }

    /** Asks a broker for the state of a topic. Blocks. */
    TopicState load(String topic) {
        TopicState state = cluster.describeTopics(List.of(topic)).join().getFirst();
        put(state);
        return state;
    }

    private void put(TopicState state) {
        states.putLast(state.topic(), state);
        if (state.topicFault().isPresent()) {
            refusedTopics.add(state.topic());
        }
        if (states.size() > MAX_TOPICS) {
            states.pollFirstEntry();
        }
    }

    /**
     * Updates the given topics and those that lack a leader. The next call applies a late answer.
     */
    void refresh(Collection<String> suspects) {
        if (!applyRefresh()) {
            return;
        }
        var topics = new HashSet<>(suspects);
        states.values().stream()
                .filter(state -> !state.leaderless().isEmpty())
                .forEach(state -> topics.add(state.topic()));
        if (!topics.isEmpty()) {
            refresh = cluster.describeTopics(topics);
            refresh.copy()
                    .completeOnTimeout(List.of(), REFRESH_WAIT_MS, TimeUnit.MILLISECONDS)
                    .join();
            applyRefresh();
        }
    }

    private boolean applyRefresh() {
        if (!refresh.isDone()) {
            return false;
        }
        refresh.join().stream()
                .filter(state -> state.status() != TopicState.Status.UNKNOWN)
                .forEach(this::put);
        refresh = CompletableFuture.completedFuture(List.of());
        return true;
    }

    /**
     * Forgets the missing and forbidden topics, because an outdated refusal can make a dead letter.
     */
    void forgetRefusals() {
        refusedTopics.forEach(states::remove);
        refusedTopics.clear();
        listedTopics = Optional.empty();
        hasListed = false;
    }

    void clear() {
        states.clear();
    }
}
