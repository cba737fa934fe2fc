package io.patchbay.bridge.mqtt;

import io.patchbay.support.concurrent.Backoff;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An MQTT connection that reconnects with exponential backoff. Each attempt uses a new underlying
 * connection. Thread-safe.
 */
final class ReconnectingConnection {
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(250), Duration.ofSeconds(8));

    /**
     * A connection that is lost sooner counts as a failed attempt, so the backoff keeps growing.
     */
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ConnectionOpener opener;
    private final Function<PahoConnection, CompletionStage<?>> initializer;
    private final Consumer<Throwable> onFailure;
    private volatile Optional<String> currentError = Optional.of("not connected yet");
    private @Nullable CompletableFuture<PahoConnection> current;
    private int failureCount;
    private boolean isClosed;

    /**
     * Creates a connection without connecting it.
     *
     * @param initializer prepares each new connection; if its stage fails, the attempt fails
     * @param onFailure is told of each lost connection and failed attempt
     */
    ReconnectingConnection(
            ConnectionOpener opener,
            Function<PahoConnection, CompletionStage<?>> initializer,
            Consumer<Throwable> onFailure) {
        this.opener = opener;
        this.initializer = initializer;
        this.onFailure = onFailure;
    }

    /** Makes a connection attempt. Further attempts follow a failure until {@link #disconnect}. */
    void connect() {
        CompletableFuture<PahoConnection> attempt;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            attempt = opener.open();
            current = attempt;
        }
        attempt.whenComplete(
                (connection, failure) -> {
                    if (failure == null) {
                        supervise(connection);
                    } else {
                        scheduleReconnect(failure, false);
                    }
                });
    }

    private void supervise(PahoConnection connection) {
        long connectedNanos = System.nanoTime();
        currentError = Optional.empty();
        connection
                .closed()
                .thenAccept(
                        cause ->
                                scheduleReconnect(
                                        cause, System.nanoTime() - connectedNanos > STABLE_NANOS));
        CompletableFuture.completedFuture(connection)
                .thenCompose(initializer::apply)
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                connection.abort(failure);
                            }
                        });
    }

    private void scheduleReconnect(Throwable cause, boolean wasStable) {
        long delay;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            failureCount = wasStable ? 1 : failureCount + 1;
            delay = BACKOFF.jitteredDelayNanos(failureCount);
        }
        currentError = Optional.of(MqttErrorClassifier.describe(cause));
        onFailure.accept(cause);
        CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS).execute(this::connect);
    }

    /** Returns why there is no connection, or empty if there is one. */
    Optional<String> currentError() {
        return currentError;
    }

    /** Sends pending acknowledgements, disconnects and stops reconnecting. */
    CompletionStage<?> disconnect() {
        CompletableFuture<PahoConnection> last;
        synchronized (this) {
            isClosed = true;
            last = current;
        }
        if (last != null) {
            last.cancel(false);
        }
        return last == null || last.isCompletedExceptionally()
                ? CompletableFuture.completedStage(null)
                : last.resultNow().disconnect();
    }
}
