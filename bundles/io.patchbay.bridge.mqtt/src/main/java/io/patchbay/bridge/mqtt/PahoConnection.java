package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Base class for version-specific connections backed by a Paho client.
 *
 * <p>An instance never reconnects: a late acknowledgement must not be sent on a new connection,
 * where its packet identifier may belong to a different message.
 */
abstract class PahoConnection implements MqttConnection {
    /** Maximum number of unacknowledged messages in each direction. */
    static final int MAX_IN_FLIGHT = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(PahoConnection.class);
    private static final int RESPONSE_TIMEOUT_S = 20;
    private static final int DISCONNECT_TIMEOUT_MS = 3000;
    private static final int CLOSE_TIMEOUT_S = 5;

    final SocketNetworkModule networkModule;
    private final Listener listener;
    private final Set<CompletableFuture<?>> pendingRequests = ConcurrentHashMap.newKeySet();
    private final Semaphore sendWindow = new Semaphore(0);
    private volatile CompletableFuture<Boolean> connectFuture =
            CompletableFuture.completedFuture(false);
    private volatile int sendWindowSize;
    private volatile @Nullable Throwable closeCause;

    /** An asynchronous Paho operation that reports its outcome through a future. */
    @FunctionalInterface
    interface Request<T> {
        void start(CompletableFuture<T> future) throws Exception;
    }

    PahoConnection(MqttBrokerSettings broker, Listener listener) {
        this.networkModule = new SocketNetworkModule(broker);
        this.listener = listener;
    }

    /** Sends DISCONNECT after all queued packets. */
    abstract void sendDisconnect(long timeoutMs) throws Exception;

    /**
     * Runs the connect request with a timeout, because Paho would wait indefinitely for an
     * unresponsive broker.
     */
    final CompletionStage<Boolean> open(Request<Boolean> request) {
        CompletableFuture<Boolean> future =
                submit(request).orTimeout(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS);
        connectFuture = future;
        return future.whenComplete(
                (sessionPresent, failure) -> {
                    if (failure == null) {
                        listener.onConnected();
                    } else {
                        disconnect();
                        listener.onConnectionLost(failure);
                    }
                });
    }

    /** Sets the number of outbound messages that may be in flight. */
    final void openSendWindow(int messages) {
        sendWindowSize = messages;
        sendWindow.release(messages);
    }

    /**
     * Publishes a message. Blocks while the send window is full, because Paho would fail instead of
     * waiting.
     *
     * @param isExclusive whether this must be the only message in flight
     */
    final CompletionStage<Void> send(boolean isExclusive, Request<Void> request) {
        int permits = isExclusive ? sendWindowSize : 1;
        try {
            if (!sendWindow.tryAcquire(permits)) {
                flush();
                if (!sendWindow.tryAcquire(permits, RESPONSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                    return CompletableFuture.failedStage(
                            new TimeoutException(
                                    "timed out waiting for acknowledgements from the MQTT broker"));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedStage(e);
        }
        return submit(permits, future -> publish(request, future));
    }

    @Override
    public final void flush() {
        networkModule.flush();
    }

    private void publish(Request<Void> request, CompletableFuture<Void> future) throws Exception {
        networkModule.expectMessage();
        try {
            request.start(future);
        } catch (Exception e) {
            networkModule.cancelExpectedMessage();
            throw e;
        }
    }

    /**
     * Starts a request. Its future fails when the connection closes, because Paho leaves some
     * requests incomplete.
     */
    final <T> CompletableFuture<T> submit(Request<T> request) {
        return submit(0, request);
    }

    /**
     * Starts a request that occupies part of the send window.
     *
     * @param permits the number of permits to release on completion
     */
    private <T> CompletableFuture<T> submit(int permits, Request<T> request) {
        var future = new CompletableFuture<T>();
        pendingRequests.add(future);
        future.whenComplete(
                (value, failure) -> {
                    pendingRequests.remove(future);
                    sendWindow.release(permits);
                });
        try {
            request.start(future);
        } catch (Exception e) {
            future.completeExceptionally(e);
        }
        Throwable cause = closeCause;
        if (cause != null) {
            future.completeExceptionally(cause);
        }
        return future;
    }

    final void notifyMessage(InboundMessage message) {
        listener.onMessage(message);
    }

    final void notifyConnectionLost(Throwable cause) {
        failPendingRequests(cause);
        listener.onConnectionLost(cause);
    }

    private void failPendingRequests(Throwable cause) {
        closeCause = cause;
        pendingRequests.forEach(future -> future.completeExceptionally(cause));
    }

    /**
     * Disconnects on a separate thread, because a Paho thread would deadlock waiting for itself.
     * Waits for a pending connect first, because Paho would otherwise leak threads.
     */
    @Override
    public final CompletionStage<?> disconnect() {
        return connectFuture
                .handle((sessionPresent, failure) -> failure == null)
                .thenAcceptAsync(this::closeConnection, task -> Thread.ofVirtual().start(task))
                .completeOnTimeout(null, CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
    }

    private void closeConnection(boolean isOpen) {
        try {
            if (isOpen) {
                flush();
                sendDisconnect(DISCONNECT_TIMEOUT_MS);
            }
        } catch (Exception e) {
            LOG.debug("Failed to send MQTT DISCONNECT: {}; closing the socket", e.getMessage());
        } finally {
            networkModule.stop();
            failPendingRequests(new IOException("disconnected"));
        }
    }
}
