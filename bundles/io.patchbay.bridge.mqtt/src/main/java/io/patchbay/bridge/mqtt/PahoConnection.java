package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A connection to an MQTT broker. Subclasses adapt the Paho client of one protocol version.
 * Thread-safe.
 *
 * <p>An instance never reconnects: a late acknowledgement must not be sent on a new connection,
 * where its packet identifier may belong to a different message.
 */
abstract class PahoConnection {
    /** Maximum number of unacknowledged messages in each direction. */
    static final int MAX_IN_FLIGHT = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(PahoConnection.class);
    private static final int RESPONSE_TIMEOUT_S = 20;
    private static final int DISCONNECT_TIMEOUT_MS = 3000;
    private static final int CLOSE_TIMEOUT_S = 5;

    final MqttBrokerSettings broker;
    final SocketNetworkModule networkModule;
    final MqttListener listener;
    private final Set<CompletableFuture<?>> pendingRequests = ConcurrentHashMap.newKeySet();
    private final Semaphore sendWindow = new Semaphore(0);
    private volatile CompletableFuture<Boolean> connectFuture =
            CompletableFuture.completedFuture(false);
    private volatile int sendWindowSize;
    private volatile @Nullable Throwable closeCause;

    /** An asynchronous Paho operation that reports its outcome through a future. */
    @FunctionalInterface
    private interface Request<T> {
        void start(CompletableFuture<T> future) throws Exception;
    }

    PahoConnection(MqttBrokerSettings broker, MqttListener listener) {
        this.broker = broker;
        this.networkModule = new SocketNetworkModule(broker);
        this.listener = listener;
    }

    /** Creates a connection without connecting it. The name is appended to the client ID. */
    static PahoConnection of(MqttBrokerSettings broker, String name, MqttListener listener) {
        try {
            return broker.isMqtt5()
                    ? new Mqtt5Connection(broker, name, listener)
                    : new Mqtt3Connection(broker, name, listener);
        } catch (Exception e) {
            throw new IllegalStateException("failed to create MQTT client " + name + ": " + e, e);
        }
    }

    // Each of these methods starts a Paho operation and completes the future with its outcome.

    abstract void sendConnect(MqttSessionOptions session, CompletableFuture<Boolean> future)
            throws Exception;

    abstract void sendPublish(
            BridgeRecord record, int qos, boolean retain, CompletableFuture<Void> future)
            throws Exception;

    abstract void sendSubscribe(String[] filters, int qos, CompletableFuture<Void> future)
            throws Exception;

    abstract void sendUnsubscribe(String[] filters, CompletableFuture<Void> future)
            throws Exception;

    abstract void sendAcknowledgement(int messageId, int qos) throws Exception;

    /** Sends DISCONNECT after all queued packets. */
    abstract void sendDisconnect(long timeoutMs) throws Exception;

    /**
     * Connects with a timeout, because Paho would wait indefinitely for an unresponsive broker.
     *
     * @return a stage with the Session Present flag, which indicates that the broker still has the
     *     session and its subscriptions
     */
    final CompletionStage<Boolean> connect(MqttSessionOptions session) {
        CompletableFuture<Boolean> connected = submit(0, future -> sendConnect(session, future));
        connectFuture = connected.orTimeout(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS);
        return connected.whenComplete(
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
     * Publishes a record. Blocks while the send window is full, because Paho would fail instead of
     * waiting. The stage completes when the message is acknowledged as required by its QoS.
     *
     * <p>MQTT 5 messages with QoS 2 are sent one at a time: if the broker rejects one, Paho closes
     * the connection and fails all in-flight messages without identifying the rejected one.
     */
    CompletionStage<Void> publish(BridgeRecord record, int qos, boolean retain) {
        int permits = qos == 2 && broker.isMqtt5() ? sendWindowSize : 1;
        try {
            if (!sendWindow.tryAcquire(permits)) {
                flush();
                if (!sendWindow.tryAcquire(permits, RESPONSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                    String message = "timed out waiting for acknowledgements from the MQTT broker";
                    return CompletableFuture.failedStage(new TimeoutException(message));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedStage(e);
        }
        return submit(permits, future -> addToBatch(record, qos, retain, future));
    }

    private void addToBatch(
            BridgeRecord record, int qos, boolean retain, CompletableFuture<Void> future)
            throws Exception {
        networkModule.output.expectMessage();
        try {
            sendPublish(record, qos, retain, future);
        } catch (Exception e) {
            networkModule.output.cancelExpectedMessage();
            throw e;
        }
    }

    /** Sends batched messages. Must be called before waiting for their acknowledgements. */
    final void flush() {
        networkModule.output.endBatch();
    }

    /**
     * Subscribes with at most QoS 1. Paho acknowledges a QoS 2 message on receipt, before the
     * router has processed it, whereas the broker holds a QoS 1 message until it is acknowledged
     * explicitly. The stage fails if the broker rejects any filter.
     */
    final CompletionStage<Void> subscribe(List<String> filters, int qos) {
        String[] array = filters.toArray(String[]::new);
        return submit(0, future -> sendSubscribe(array, Math.min(qos, 1), future));
    }

    final CompletionStage<Void> unsubscribe(List<String> filters) {
        return submit(0, future -> sendUnsubscribe(filters.toArray(String[]::new), future));
    }

    /**
     * Starts a request. Its future fails when the connection closes, because Paho leaves some
     * requests incomplete.
     *
     * @param permits the number of send window permits to release on completion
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

    final void acknowledge(int messageId, int qos) {
        try {
            sendAcknowledgement(messageId, qos);
        } catch (Exception e) {
            LOG.debug("Failed to acknowledge an MQTT message; the broker will redeliver it", e);
        }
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
    final CompletionStage<?> disconnect() {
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
            failPendingRequests(new IOException("the MQTT connection was closed"));
        }
    }
}
