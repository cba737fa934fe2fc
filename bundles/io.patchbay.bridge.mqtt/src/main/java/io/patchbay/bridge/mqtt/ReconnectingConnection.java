package io.patchbay.bridge.mqtt;

import io.patchbay.support.retry.Backoff;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * An MQTT connection that reconnects with exponential backoff. Each attempt uses a new underlying
 * connection and resubscribes if the broker has lost the session. Thread-safe.
 */
final class ReconnectingConnection {
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(250), Duration.ofSeconds(8));

    private final Function<MqttListener, PahoConnection> connectionFactory;
    private final MqttSessionOptions session;
    private final MqttListener listener;
    private final AtomicInteger failureCount = new AtomicInteger();
    private volatile @Nullable PahoConnection current;
    private volatile @Nullable Subscription subscription;
    private boolean isClosed;

    private record Subscription(List<String> filters, int qos) {}

    ReconnectingConnection(
            MqttBrokerSettings broker,
            String name,
            MqttSessionOptions session,
            MqttListener listener) {
        this.connectionFactory = attempt -> PahoConnection.of(broker, name, attempt);
        this.session = session;
        this.listener = listener;
    }

    /** Makes a connection attempt. Further attempts follow a failure until {@link #disconnect}. */
    synchronized CompletionStage<?> connect() {
        if (isClosed) {
            return CompletableFuture.failedStage(new IOException("the MQTT connection is closed"));
        }
        var attempt = new AttemptListener();
        PahoConnection next = connectionFactory.apply(attempt);
        current = next;
        return next.connect(session).thenAccept(isPresent -> resubscribe(next, attempt, isPresent));
    }

    private void resubscribe(
            PahoConnection next, AttemptListener attempt, boolean isSessionPresent) {
        Subscription previous = subscription;
        if (previous != null && !isSessionPresent) {
            CompletionStage<Void> subscribed = next.subscribe(previous.filters(), previous.qos());
            subscribed.exceptionally(
                    failure -> {
                        next.disconnect();
                        attempt.onConnectionLost(failure);
                        return null;
                    });
        }
    }

    /** Listens to one underlying connection and schedules the reconnect. */
    private final class AttemptListener implements MqttListener {
        private final AtomicBoolean isLost = new AtomicBoolean();

        @Override
        public void onMessage(InboundMessage message) {
            listener.onMessage(message);
        }

        @Override
        public void onConnected() {
            failureCount.set(0);
            listener.onConnected();
        }

        @Override
        public void onConnectionLost(Throwable cause) {
            if (isLost.compareAndSet(false, true)) {
                listener.onConnectionLost(cause);
                long delay = BACKOFF.jitteredDelayNanos(failureCount.incrementAndGet());
                CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS)
                        .execute(ReconnectingConnection.this::connect);
            }
        }
    }

    /** Subscribes now and whenever the broker has lost the session. */
    CompletionStage<?> subscribe(List<String> filters, int qos) {
        subscription = new Subscription(filters, qos);
        return current().subscribe(filters, qos);
    }

    CompletionStage<?> unsubscribe(List<String> filters) {
        return current().unsubscribe(filters);
    }

    private PahoConnection current() {
        return Objects.requireNonNull(current, "not connected yet");
    }

    /** Sends pending acknowledgements, disconnects and stops reconnecting. */
    synchronized CompletionStage<?> disconnect() {
        isClosed = true;
        PahoConnection last = current;
        return last == null ? CompletableFuture.completedStage(null) : last.disconnect();
    }
}
