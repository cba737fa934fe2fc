package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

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
    private static final int MAX_RETAINED_BYTES = 8 << 10;

    /** The time without any acknowledgement, in keep-alive periods, that ends a connection. */
    private static final int STALL_PERIODS = 3;

    /**
     * The DISCONNECT reason codes that no single message causes: server busy, shutting down,
     * keep-alive timeout, session taken over, Receive Maximum exceeded, rate too high, quota
     * exceeded, administrative action, use another server, server moved, connection rate exceeded
     * and maximum connect time.
     */
    private static final Set<Integer> BROKER_CONDITIONS =
            Set.of(0x89, 0x8B, 0x8D, 0x8E, 0x93, 0x96, 0x97, 0x98, 0x9C, 0x9D, 0x9F, 0xA0);

    final MqttBrokerSettings broker;
    final MqttSessionOptions session;
    final MqttEndpoint endpoint;
    final MqttNetworkModule networkModule;
    private final CompletableFuture<Throwable> closed = new CompletableFuture<>();
    private final AtomicBoolean isStallCheckScheduled = new AtomicBoolean();
    private final AtomicLong completedRequests = new AtomicLong();
    private final Set<CompletableFuture<?>> pendingRequests = ConcurrentHashMap.newKeySet();
    private final Semaphore sendWindow = new Semaphore(0);
    private volatile CompletableFuture<Boolean> connectFuture =
            CompletableFuture.completedFuture(false);
    private volatile int sendWindowSize;
    private volatile boolean isSessionPresent;
    private volatile boolean isAborted;
    private volatile @Nullable CompletableFuture<?> stallTimer;

    /** An asynchronous Paho operation that reports its outcome through a future. */
    @FunctionalInterface
    private interface Request<T> {
        void start(CompletableFuture<T> future) throws Exception;
    }

    PahoConnection(ConnectionOpener opener, MqttEndpoint endpoint) {
        this.broker = opener.broker();
        this.session = opener.session();
        this.endpoint = endpoint;
        MqttListener listener = opener.listener();
        var input =
                new InboundPacketStream(
                        broker.isMqtt5(),
                        session.maxInboundBytes(),
                        listener,
                        message -> listener.onMessage(this, message));
        this.networkModule = new MqttNetworkModule(broker, endpoint, input, this::onThreadFailure);
    }

    /** Returns a URI for Paho, which only validates it because the network module is ours. */
    final String serverUri() {
        return "tcp://" + endpoint.uri().getHost() + ":" + endpoint.port();
    }

    /** Returns whether live messages have the retain flag with which they were published. */
    abstract boolean preservesRetainFlag();

    /** Stops Paho's threads without sending DISCONNECT. */
    abstract void shutDown(Throwable cause);

    // Each of these methods starts a Paho operation and completes the future with its outcome.

    /** Completes the future with the Session Present flag. */
    abstract void sendConnect(CompletableFuture<Boolean> future) throws Exception;

    abstract void sendPublish(OutboundMessage message, CompletableFuture<Void> future)
            throws Exception;

    abstract void sendSubscribe(String[] filters, int qos, CompletableFuture<Void> future)
            throws Exception;

    abstract void sendUnsubscribe(String[] filters, CompletableFuture<Void> future)
            throws Exception;

    abstract void sendAcknowledgement(int packetId) throws Exception;

    /** Sends DISCONNECT after all queued packets. */
    abstract void sendDisconnect(long timeoutMs) throws Exception;

    /** Connects with a timeout, because Paho would wait indefinitely for an unresponsive broker. */
    final CompletionStage<?> connect() {
        CompletableFuture<Boolean> connected = submit(0, this::sendConnect);
        Duration timeout =
                broker.connection().timeout().orElse(Duration.ofSeconds(RESPONSE_TIMEOUT_S));
        connectFuture = connected.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return connected.whenComplete(
                (sessionPresent, failure) -> {
                    if (failure == null) {
                        isSessionPresent = sessionPresent;
                    } else {
                        disconnect();
                    }
                });
    }

    /** Returns whether the broker still had the session and its subscriptions. */
    final boolean isSessionPresent() {
        return isSessionPresent;
    }

    final boolean hasReachedBroker() {
        return networkModule.hasConnected();
    }

    /** Returns a stage that yields the cause once the connection is lost or closed. */
    final CompletionStage<Throwable> closed() {
        return closed;
    }

    /** Returns whether a failed publish may mean that the broker disconnected to refuse it. */
    final boolean mayBeRefusal(Throwable failure) {
        return !isAborted
                && !(failure instanceof TimeoutException
                        || failure instanceof InterruptedException
                        || failure instanceof IllegalArgumentException
                        || failure instanceof MqttRejectedException)
                && !BROKER_CONDITIONS.contains(networkModule.input.disconnectReason());
    }

    /**
     * Rejects a packet that the broker would answer by closing the connection.
     *
     * @throws IllegalArgumentException if the size exceeds the limit
     */
    static void checkSize(long packetBytes, long maxBytes) {
        if (packetBytes > maxBytes) {
            throw new IllegalArgumentException(
                    "the message exceeds the broker's maximum packet size of %d bytes"
                            .formatted(maxBytes));
        }
    }

    /** Sets the number of outbound messages that may be in flight. */
    final void openSendWindow(int messages) {
        sendWindowSize = messages;
        sendWindow.release(messages);
    }

    /**
     * Publishes a message. Blocks while the send window is full, because Paho would fail instead of
     * waiting. The stage completes when the message is acknowledged as required by its QoS.
     *
     * <p>MQTT 5 messages with QoS 2 are sent one at a time: if the broker rejects one, Paho closes
     * the connection and fails all in-flight messages without identifying the rejected one.
     */
    CompletionStage<Void> publish(OutboundMessage message) {
        int permits = message.qos() == 2 && broker.isMqtt5() ? sendWindowSize : 1;
        try {
            if (!sendWindow.tryAcquire(permits)) {
                flush();
                if (!sendWindow.tryAcquire(permits, RESPONSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                    String reason = "timed out waiting for acknowledgements from the MQTT broker";
                    return CompletableFuture.failedStage(new TimeoutException(reason));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedStage(e);
        }
        CompletableFuture<Void> sent = submit(permits, future -> addToBatch(message, future));
        if (message.payload().length > MAX_RETAINED_BYTES) {
            sent.whenComplete((done, failure) -> releaseLastPacket());
        }
        return sent;
    }

    /** Paho's writer thread references its last packet until it gets another, so give it one. */
    private void releaseLastPacket() {
        try {
            networkModule.output.expectDummyAck();
            sendAcknowledgement(BatchingOutputStream.DUMMY_ID);
        } catch (Exception e) {
            LOG.debug("The MQTT connection has closed, which releases its last packet", e);
        }
    }

    private void addToBatch(OutboundMessage message, CompletableFuture<Void> future)
            throws Exception {
        MqttStringValidator.validate("topic", message.topic());
        if (!TopicFilters.isValidName(message.topic())) {
            throw new IllegalArgumentException("the topic is empty or contains a wildcard");
        }
        networkModule.output.expectMessage();
        try {
            sendPublish(message, future);
        } catch (Exception e) {
            networkModule.output.cancelExpectedMessage();
            throw e;
        }
    }

    /** Sends batched messages. Must be called before waiting for their acknowledgements. */
    final void flush() {
        networkModule.output.endBatch();
        scheduleStallCheck();
    }

    /** Ends the connection if the broker answers pings but stops acknowledging requests. */
    private void scheduleStallCheck() {
        if (pendingRequests.isEmpty() || !isStallCheckScheduled.compareAndSet(false, true)) {
            return;
        }
        long completedBefore = completedRequests.get();
        int period =
                broker.keepAliveSeconds() == 0 ? RESPONSE_TIMEOUT_S : broker.keepAliveSeconds();
        CompletableFuture<Throwable> timer = new CompletableFuture<>();
        stallTimer = timer;
        timer.completeOnTimeout(
                        new TimeoutException(
                                "timed out waiting for acknowledgements from the MQTT broker"),
                        (long) STALL_PERIODS * period,
                        TimeUnit.SECONDS)
                .thenAccept(
                        timeout -> {
                            isStallCheckScheduled.set(false);
                            if (completedRequests.get() == completedBefore
                                    && !pendingRequests.isEmpty()
                                    && !networkModule.input.isSuspended()) {
                                abort(timeout);
                            } else {
                                scheduleStallCheck();
                            }
                        });
    }

    /**
     * Subscribes with at most QoS 1. Paho acknowledges a QoS 2 message on receipt, before the
     * router has processed it, whereas the broker holds a QoS 1 message until it is acknowledged
     * explicitly. The stage fails if the broker rejects any filter.
     */
    final CompletionStage<Void> subscribe(List<String> filters, int qos) {
        String[] array = filters.toArray(String[]::new);
        CompletionStage<Void> subscribed =
                submit(0, future -> sendSubscribe(array, Math.min(qos, 1), future));
        scheduleStallCheck();
        return subscribed;
    }

    final CompletionStage<Void> unsubscribe(List<String> filters) {
        return filters.isEmpty()
                ? CompletableFuture.completedStage(null)
                : submit(0, future -> sendUnsubscribe(filters.toArray(String[]::new), future));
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
                    completedRequests.incrementAndGet();
                    pendingRequests.remove(future);
                    sendWindow.release(permits);
                });
        try {
            request.start(future);
        } catch (Exception e) {
            future.completeExceptionally(e);
        }
        Throwable cause = closed.getNow(null);
        if (cause != null) {
            future.completeExceptionally(cause);
        }
        return future;
    }

    final void acknowledge(InboundMessage message) {
        try {
            if (message.qos() == 1) {
                sendAcknowledgement(message.packetId());
            }
        } catch (Exception e) {
            LOG.debug("Failed to acknowledge an MQTT message; the broker will redeliver it", e);
        }
    }

    private void onThreadFailure(Throwable cause) {
        LOG.error(
                "A thread of MQTT client {} failed; closing its connection",
                session.clientId(),
                cause);
        abort(new IOException("a thread of the MQTT client failed: " + cause));
    }

    /** Ends the connection as if it were lost. Does not block. */
    final void abort(Throwable cause) {
        isAborted = true;
        onClosed(cause);
        Thread.ofVirtual()
                .start(
                        () -> {
                            networkModule.stop();
                            shutDown(cause);
                        });
    }

    final void onClosed(Throwable cause) {
        closed.complete(cause);
        pendingRequests.forEach(future -> future.completeExceptionally(cause));
        CompletableFuture<?> timer = stallTimer;
        if (timer != null) {
            timer.cancel(false); // releases the timer's reference to this connection
        }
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
            onClosed(new IOException("the MQTT connection was closed"));
        }
    }
}
