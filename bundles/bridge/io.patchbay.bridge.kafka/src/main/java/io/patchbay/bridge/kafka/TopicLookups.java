package io.patchbay.bridge.kafka;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Combines the topic lookups that are requested while another is running. The admin client sends
 * one request to a broker at a time, so those of hundreds of mappings would time out in its queue.
 * An answer is never older than its question. Thread-safe.
 */
final class TopicLookups {
    private final Function<Set<String>, CompletableFuture<List<TopicState>>> request;
    private Map<String, CompletableFuture<TopicState>> waiting = new HashMap<>();
    private boolean isRunning;

    /** The function must not block, and its future must complete with a state for each topic. */
    TopicLookups(Function<Set<String>, CompletableFuture<List<TopicState>>> request) {
        this.request = request;
    }

    synchronized CompletableFuture<TopicState> lookUp(String topic) {
        CompletableFuture<TopicState> state =
                waiting.computeIfAbsent(topic, key -> new CompletableFuture<>());
        if (!isRunning) {
            sendWaiting();
        }
        return state.copy();
    }

    private synchronized void sendWaiting() {
        isRunning = false;
        if (waiting.isEmpty()) {
            return;
        }
        Map<String, CompletableFuture<TopicState>> asked = waiting;
        waiting = new HashMap<>();
        CompletionStage<List<TopicState>> answer = request.apply(asked.keySet());
        isRunning = true;
        answer.thenAccept(
                states -> {
                    states.forEach(
                            state ->
                                    Objects.requireNonNull(asked.get(state.topic()))
                                            .complete(state));
                    sendWaiting();
                });
    }
}
