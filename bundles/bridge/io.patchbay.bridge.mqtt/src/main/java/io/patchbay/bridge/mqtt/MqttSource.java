package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.Responder;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Source;
import io.patchbay.support.concurrent.InFlightCounter;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Consumes messages for one mapping in a persistent MQTT session. A message is acknowledged only
 * after the handler has accepted it. Back-pressure suspends reading from the socket.
 */
final class MqttSource implements Source, MqttListener, SessionDrainer.Progress {
    private static final Logger LOG = LoggerFactory.getLogger(MqttSource.class);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final String mapping;
    private final RecordHandler handler;
    private final SourceOptions options;
    private final Subscriptions subscriptions;
    private final LoopbackPathCache.Subscriber subscriber;
    private final @Nullable LoopbackPathCache pathCache;
    private final ReplySender replies = new ReplySender();
    private final InFlightCounter inFlight = new InFlightCounter();
    private final AtomicLong receivedCount = new AtomicLong();
    private final String id = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);

    /** Completes with the outcome of the first connection attempt. */
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    private volatile @Nullable ReconnectingConnection connection;

    /** The broker on which the session is known to have the subscriptions. */
    private volatile @Nullable MqttEndpoint subscribedEndpoint;

    /** Whether a new session still waits for its subscriptions after a lost connection. */
    private volatile boolean isResubscribing;

    private volatile boolean hasSubscribed;
    private volatile boolean hasReportedLoss;
    private volatile boolean isDrained;
    private volatile boolean isClosed;
    private boolean isPaused;
    private boolean isWaitingForMemory;

    /**
     * Creates a source.
     *
     * @param pathCache the cache for MQTT 3.1.1, or {@code null} for MQTT 5
     */
    MqttSource(
            String mapping,
            SourceOptions options,
            RecordHandler handler,
            @Nullable LoopbackPathCache pathCache) {
        this.mapping = mapping;
        this.options = options;
        this.subscriptions = new Subscriptions(mapping, options);
        this.handler = handler;
        this.pathCache = pathCache;
        this.subscriber =
                new LoopbackPathCache.Subscriber(
                        options.group()
                                .map(name -> TopicFilters.SHARED_PREFIX + name)
                                .orElse(mapping),
                        options.topics().stream().map(TopicFilters::unshared).toList());
    }

    /**
     * Connects and subscribes, blocking until the broker has acknowledged both.
     *
     * @param previousFilters the filters that the session may have from earlier options
     */
    void start(MqttBrokerSettings broker, MqttSessionOptions session, List<String> previousFilters)
            throws IOException, InterruptedException {
        List<String> obsolete =
                previousFilters.stream().filter(it -> !options.filters().contains(it)).toList();
        connect(broker, session, next -> subscribe(next, obsolete));
    }

    /** Connects to consume what is left in the session, blocking until it is connected. */
    void startDraining(MqttBrokerSettings broker, MqttSessionOptions session)
            throws IOException, InterruptedException {
        connect(broker, session, this::drain);
    }

    private CompletionStage<?> drain(PahoConnection next) {
        started.complete(null);
        return new SessionDrainer(next, options.filters(), this, hasReportedLoss)
                .start()
                .thenRun(() -> isDrained = true);
    }

    @Override
    public long receivedCount() {
        return receivedCount.get();
    }

    @Override
    public synchronized boolean isBusy() {
        return isClosed
                || !hasCapacity()
                || isWaitingForMemory
                || inFlight.await(Duration.ZERO) > 0;
    }

    @Override
    public boolean isDrained() {
        return isDrained;
    }

    private void connect(
            MqttBrokerSettings broker,
            MqttSessionOptions session,
            Function<PahoConnection, CompletionStage<?>> initializer)
            throws IOException, InterruptedException {
        if (pathCache != null) {
            pathCache.onSourceOpened(subscriber);
        }
        var opened =
                new ReconnectingConnection(
                        new ConnectionOpener(broker, session, this),
                        initializer,
                        this::onConnectionLost);
        connection = opened;
        opened.connect();
        try {
            MqttErrorClassifier.await(started);
        } catch (IOException | InterruptedException e) {
            release();
            throw e;
        }
    }

    private CompletionStage<?> subscribe(PahoConnection next, List<String> obsolete) {
        if (next.isSessionPresent()) {
            isResubscribing = false;
        }
        if (hasReportedLoss) {
            hasReportedLoss = false;
            LOG.info("Mapping {}: reconnected to the MQTT broker {}", mapping, next.endpoint);
        }
        if (handler.mirrorsRetained() && !next.preservesRetainFlag() && !started.isDone()) {
            LOG.warn(
                    "Mapping {}: the MQTT 3.1.1 broker refused bridge mode, so live messages lack"
                            + " their retain flag; use MQTT 5 or a constant retain option",
                    mapping);
        }
        // In MQTT 3.1.1, subscribing again would repeat the retained messages.
        if (next.isSessionPresent()
                && next.endpoint.equals(subscribedEndpoint)
                && !handler.mirrorsRetained()) {
            return subscriptions.subscribeRefused(next);
        }
        subscribedEndpoint = null;
        return (hasStaleOptions(next)
                        ? replaceSubscriptions(next)
                        : subscriptions.subscribeAll(next))
                .thenCompose(done -> next.unsubscribe(obsolete))
                .thenRun(
                        () -> {
                            subscribedEndpoint = next.endpoint;
                            hasSubscribed = true;
                            isResubscribing = false;
                            started.complete(null);
                        });
    }

    /**
     * Returns whether the session may have subscriptions from before the mapping used bridge mode.
     * Mosquitto keeps their options when a client subscribes again.
     */
    private boolean hasStaleOptions(PahoConnection next) {
        return !next.broker.isMqtt5()
                && next.preservesRetainFlag()
                && next.isSessionPresent()
                && !hasSubscribed
                && options.filters().equals(subscriber.filters());
    }

    /**
     * Unsubscribes and subscribes again. A temporary shared subscription covers the gap; if the
     * broker refuses it, the existing subscriptions stay.
     */
    private CompletionStage<Void> replaceSubscriptions(PahoConnection next) {
        String group = "patchbay-" + Integer.toHexString(next.session.clientId().hashCode());
        List<String> temporary =
                options.filters().stream()
                        .map(filter -> TopicFilters.SHARED_PREFIX + group + "/" + filter)
                        .toList();
        return next.subscribe(temporary, options.qos())
                .thenCompose(done -> next.unsubscribe(options.filters()))
                .exceptionallyCompose(refused -> CompletableFuture.completedStage(null))
                .thenCompose(done -> subscriptions.subscribeAll(next))
                .thenCompose(done -> next.unsubscribe(temporary));
    }

    private void onConnectionLost(Throwable cause) {
        isResubscribing = hasSubscribed;
        if (!started.completeExceptionally(cause) && !isClosed && !hasReportedLoss) {
            hasReportedLoss = true;
            LOG.warn(
                    "Mapping {}: lost the connection to the MQTT broker: {}; reconnecting",
                    mapping,
                    MqttErrorClassifier.describe(cause));
        }
    }

    @Override
    public synchronized boolean awaitCapacity(int bytes, long timeoutNanos)
            throws InterruptedException {
        if (tryReserve(bytes)) {
            return true;
        }
        started.complete(null); // SUBACK is behind the backlog of the session
        isResubscribing = false;
        TimeUnit.NANOSECONDS.timedWait(this, timeoutNanos);
        return tryReserve(bytes);
    }

    /** Reserves twice the size, because the payload is copied out of the packet. */
    private boolean tryReserve(int bytes) {
        isWaitingForMemory =
                !isClosed
                        && !(handler.tryReserve(2L * bytes, this::onMemoryAvailable)
                                && hasCapacity());
        return !isWaitingForMemory;
    }

    private synchronized void onMemoryAvailable() {
        notifyAll();
    }

    @Override
    public boolean isDiscarding() {
        return isClosed;
    }

    @Override
    public synchronized void onMessageAbandoned() {
        isWaitingForMemory = false;
        handler.tryReserve(0, this::onMemoryAvailable);
    }

    /** A closed source keeps reading, so that unread data does not reset the connection. */
    private boolean hasCapacity() {
        return isClosed || (!isPaused && !handler.isFull());
    }

    @Override
    public void onMessage(PahoConnection source, InboundMessage message) {
        inFlight.increment(); // before the check, so that close() waits for this call
        try {
            if (isClosed) {
                onNotAccepted(message);
            } else if (isFromObsoleteFilter(message.topic())) {
                onMessageAbandoned();
                receivedCount.incrementAndGet();
                handler.reportLoss(
                        1, "discarded MQTT messages of topics that the mapping no longer lists");
                source.acknowledge(message);
            } else {
                inFlight.track(new Delivery(source, message).start());
            }
        } finally {
            inFlight.decrement();
        }
    }

    private void onNotAccepted(InboundMessage message) {
        if (message.qos() != 1) {
            handler.reportLoss(1, "dropped QoS 0 messages while stopping");
        }
    }

    /**
     * Returns whether the topic matches no current filter, which means that it belongs to a
     * subscription from before a mapping update.
     */
    private boolean isFromObsoleteFilter(String topic) {
        for (String filter : subscriber.filters()) {
            // Broker-specific filters such as $queue/... cannot be matched locally.
            if (filter.startsWith("$") || TopicFilters.matches(filter, topic)) {
                return false;
            }
        }
        return true;
    }

    /** Passes one message to the handler and acknowledges it once. */
    private final class Delivery implements Responder {
        private final PahoConnection source;
        private final InboundMessage message;
        private final AtomicBoolean isAcknowledged = new AtomicBoolean();

        Delivery(PahoConnection source, InboundMessage message) {
            this.source = source;
            this.message = message;
        }

        CompletionStage<Void> start() {
            BridgeRecord record = toRecord(message, source.preservesRetainFlag());
            String defect = message.defect();
            CompletionStage<Void> accepted;
            if (defect != null) {
                accepted = handler.deadLetter(record, defect);
            } else if (message.properties().responseTopic() != null) {
                accepted = handler.request(record, this);
            } else {
                accepted = handler.accept(record);
            }
            return accepted.whenComplete(
                    (done, failure) -> {
                        if (failure == null) {
                            acknowledge();
                        } else {
                            onNotAccepted(message);
                        }
                    });
        }

        private void acknowledge() {
            if (isAcknowledged.compareAndSet(false, true)) {
                source.acknowledge(message);
            }
        }

        @Override
        public String replyTopic() {
            return String.valueOf(message.properties().responseTopic());
        }

        /**
         * Acknowledges the request first. Otherwise a reply on which the broker closes the
         * connection would repeat the call forever.
         */
        @Override
        public CompletionStage<SendResult> respond(BridgeRecord reply) {
            acknowledge();
            return replies.send(source, message, reply);
        }
    }

    private BridgeRecord toRecord(InboundMessage message, boolean hasRetainFlag) {
        PublishProperties properties = message.properties();
        List<RecordHeader> headers =
                pathCache == null
                        ? properties.userProperties()
                        : pathCache.takeHeaders(subscriber, message.topic(), message.payload());
        boolean mayBeRetained = message.retain() || (!hasRetainFlag && handler.mirrorsRetained());
        boolean isTombstone =
                message.payload().length == 0 && (mayBeRetained || message.defect() != null);
        var details = new LinkedHashMap<String, Object>();
        details.put("retain", message.retain());
        details.put("qos", (long) message.qos());
        details.compute("content_type", (key, absent) -> properties.contentType());
        details.compute("message_expiry", (key, absent) -> properties.expirySeconds());
        details.compute("response_topic", (key, absent) -> properties.responseTopic());
        details.compute("correlation_data", (key, absent) -> properties.correlationData());
        return new BridgeRecord(
                mapping + "-" + id + "-" + receivedCount.incrementAndGet(),
                message.topic(),
                null,
                headers,
                isTombstone ? null : message.payload(),
                properties.contentType(),
                System.currentTimeMillis(),
                Dict.of(details));
    }

    @Override
    public Optional<String> currentError() {
        ReconnectingConnection current = connection;
        if (current != null && isResubscribing) {
            return current.currentError().or(() -> Optional.of("not subscribed yet"));
        }
        return current == null
                ? Optional.empty()
                : current.currentError()
                        .or(
                                () ->
                                        subscriptions
                                                .error()
                                                .filter(text -> subscriptions.areAllRefused()));
    }

    @Override
    public Optional<String> partialError() {
        return subscriptions.error().filter(text -> !subscriptions.areAllRefused());
    }

    /** Leaves half of the window to other messages, which the broker would queue and then drop. */
    @Override
    public int maxWaitingRecords() {
        boolean isMqtt5 = pathCache == null;
        return options.inFlightWindow(isMqtt5) / 2;
    }

    @Override
    public synchronized void pause() {
        isPaused = true;
    }

    @Override
    public synchronized void resume() {
        isPaused = false;
        notifyAll();
    }

    @Override
    public void close() {
        stopDelivering();
        int remaining = inFlight.await(DRAIN_TIMEOUT);
        if (remaining > 0) {
            LOG.warn("Closing an MQTT source with {} unacknowledged messages", remaining);
        }
        release().toCompletableFuture().join();
    }

    private synchronized void stopDelivering() {
        isClosed = true;
        notifyAll();
    }

    private CompletionStage<?> release() {
        stopDelivering();
        replies.close();
        ReconnectingConnection last = connection;
        connection = null;
        if (last == null) {
            return CompletableFuture.completedStage(null);
        }
        if (pathCache != null) {
            pathCache.onSourceClosed(subscriber);
        }
        return last.disconnect();
    }
}
