package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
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
 * An MQTT connection that reconnects with exponential backoff if its listener requests it. Each
 * attempt uses a new underlying connection and resubscribes if the broker has lost the session.
 */
final class ReconnectingConnection implements MqttConnection {
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(250), Duration.ofSeconds(8));

    private final Function<Listener, MqttConnection> connectionFactory;
    private final Listener listener;
    private final AtomicInteger failureCount = new AtomicInteger();
    private volatile @Nullable MqttConnection current;
    private volatile @Nullable Subscription subscription;
    private boolean isClosed;

    private record Subscription(List<String> filters, int qos) {}

    ReconnectingConnection(
            Function<Listener, MqttConnection> connectionFactory, Listener listener) {
        this.connectionFactory = connectionFactory;
        this.listener = listener;
    }

    @Override
    public synchronized CompletionStage<Boolean> connect(SessionOptions session) {
        if (isClosed) {
            return CompletableFuture.failedStage(new IOException("closed"));
        }
        var attempt = new AttemptListener(session);
        MqttConnection next = connectionFactory.apply(attempt);
        current = next;
        return next.connect(session)
                .whenComplete(
                        (sessionPresent, failure) -> {
                            if (failure == null && !sessionPresent) {
                                resubscribe(next, attempt);
                            }
                        });
    }

    private void resubscribe(MqttConnection next, AttemptListener attempt) {
        Subscription previous = subscription;
        if (previous != null) {
            next.subscribe(previous.filters(), previous.qos())
                    .whenComplete(
                            (done, failure) -> {
                                if (failure != null) {
                                    next.disconnect();
                                    attempt.onConnectionLost(failure);
                                }
                            });
        }
    }

    /** Listens to one underlying connection and schedules the reconnect. */
    private final class AttemptListener implements Listener {
        private final SessionOptions session;
        private final AtomicBoolean isLost = new AtomicBoolean();

        AttemptListener(SessionOptions session) {
            this.session = session;
        }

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
        public boolean onConnectionLost(Throwable cause) {
            boolean shouldReconnect =
                    isLost.compareAndSet(false, true) && listener.onConnectionLost(cause);
            if (shouldReconnect) {
                CompletableFuture.delayedExecutor(
                                BACKOFF.jitteredDelayNanos(failureCount.incrementAndGet()),
                                TimeUnit.NANOSECONDS)
                        .execute(() -> connect(session));
            }
            return shouldReconnect;
        }
    }

    @Override
    public CompletionStage<?> publish(BridgeRecord record, int qos, boolean retain) {
        return current().publish(record, qos, retain);
    }

    @Override
    public void flush() {
        current().flush();
    }

    /**
     * Subscribes with at most QoS 1. Paho acknowledges a QoS 2 message on receipt, before the
     * router has processed it, whereas the broker holds a QoS 1 message until it is acknowledged
     * explicitly.
     */
    @Override
    public CompletionStage<?> subscribe(List<String> filters, int qos) {
        var requested = new Subscription(filters, Math.min(qos, 1));
        subscription = requested;
        return current().subscribe(requested.filters(), requested.qos());
    }

    @Override
    public CompletionStage<?> unsubscribe(List<String> filters) {
        return current().unsubscribe(filters);
    }

    private MqttConnection current() {
        return Objects.requireNonNull(current, "not connected yet");
    }

    @Override
    public synchronized CompletionStage<?> disconnect() {
        isClosed = true;
        MqttConnection last = current;
        return last == null ? CompletableFuture.completedStage(null) : last.disconnect();
    }
}
