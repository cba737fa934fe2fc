package io.patchbay.bridge.mqtt;

import io.patchbay.api.session.WampException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Subscribes to each filter of a source separately, and retries those that the broker refuses.
 * Thread-safe.
 */
final class Subscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);
    private static final int RETRY_DELAY_S = 3;

    private final String mapping;
    private final SourceOptions options;
    private final Map<String, String> refusalsByFilter = new ConcurrentSkipListMap<>();

    Subscriptions(String mapping, SourceOptions options) {
        this.mapping = mapping;
        this.options = options;
    }

    /** Subscribes to all filters. The stage does not fail because of a refusal. */
    CompletionStage<Void> subscribeAll(PahoConnection connection) {
        return subscribe(connection, options.filters());
    }

    /** Subscribes to the filters that the session lacks. */
    CompletionStage<Void> subscribeRefused(PahoConnection connection) {
        return subscribe(connection, List.copyOf(refusalsByFilter.keySet()));
    }

    private CompletionStage<Void> subscribe(PahoConnection connection, List<String> filters) {
        CompletableFuture<?>[] answers =
                filters.stream()
                        .map(filter -> subscribe(connection, filter).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers).thenRun(() -> scheduleRetry(connection));
    }

    private CompletionStage<Void> subscribe(PahoConnection connection, String filter) {
        return connection
                .subscribe(List.of(filter), options.qos())
                .thenRun(() -> refusalsByFilter.remove(filter))
                .exceptionallyCompose(failure -> onFailure(filter, failure));
    }

    private CompletionStage<Void> onFailure(String filter, Throwable failure) {
        if (!(WampException.unwrap(failure) instanceof MqttRejectedException refusal)) {
            return CompletableFuture.failedStage(failure);
        }
        String text = "cannot subscribe to " + filter + ": " + refusal.getMessage();
        if (refusalsByFilter.put(filter, text) == null) {
            LOG.warn("Mapping {}: {}; retrying", mapping, text);
        }
        return CompletableFuture.completedStage(null);
    }

    /** The retries end with the connection, whose requests then fail. */
    private void scheduleRetry(PahoConnection connection) {
        if (!refusalsByFilter.isEmpty()) {
            CompletableFuture.delayedExecutor(RETRY_DELAY_S, TimeUnit.SECONDS)
                    .execute(() -> subscribeRefused(connection));
        }
    }

    /** Describes the refused filters, if there are any. */
    Optional<String> error() {
        return Optional.of(String.join("; ", refusalsByFilter.values()))
                .filter(text -> !text.isEmpty());
    }

    boolean areAllRefused() {
        return refusalsByFilter.size() == options.topics().size();
    }
}
