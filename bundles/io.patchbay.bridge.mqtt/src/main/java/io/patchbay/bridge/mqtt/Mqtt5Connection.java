package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.session.WampException;

import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttActionListener;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.internal.NetworkModule;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttPersistable;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.MqttPublish;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * An MQTT 5 connection. Headers are sent as user properties, and rejections carry a reason code.
 */
final class Mqtt5Connection extends PahoConnection implements MqttCallback {
    /**
     * Discards the in-flight messages that Paho stores for a reconnect, because clients are never
     * reused.
     */
    private static final class NoOpPersistence extends MemoryPersistence {
        @Override
        public void put(String key, MqttPersistable message) {}

        @Override
        public void remove(String key) {}
    }

    private static final Logger LOG = LoggerFactory.getLogger(Mqtt5Connection.class);
    private static final int SEND_RETAINED_IF_NEW_SUBSCRIPTION = 1;

    /** Space reserved for the topic alias that Paho may add to a packet. */
    private static final int MAX_TOPIC_ALIAS_BYTES = 8;

    static {
        org.eclipse.paho.mqttv5.client.logging.LoggerFactory.setLogger(PahoLogger.class.getName());
    }

    private final MqttBrokerSettings broker;
    private final MqttAsyncClient client;
    private volatile long maxPacketBytes = Long.MAX_VALUE;

    Mqtt5Connection(MqttBrokerSettings broker, String mapping, Listener listener) {
        super(broker, listener);
        this.broker = broker;
        try {
            this.client =
                    new MqttAsyncClient(
                            broker.uri(), broker.clientId(mapping), new NoOpPersistence()) {
                        @Override
                        protected NetworkModule[] createNetworkModules(
                                String address, MqttConnectionOptions options) {
                            return new NetworkModule[] {networkModule};
                        }
                    };
        } catch (MqttException e) {
            throw new IllegalStateException(e);
        }
        client.setManualAcks(true);
        client.setCallback(this);
    }

    @Override
    public CompletionStage<Boolean> connect(SessionOptions session) {
        return open(
                future ->
                        client.connect(
                                options(session),
                                null,
                                actionListener(
                                        future,
                                        token -> {
                                            applyBrokerLimits(token.getResponseProperties());
                                            future.complete(token.getSessionPresent());
                                        })));
    }

    /** Applies the Receive Maximum and Maximum Packet Size from CONNACK. */
    private void applyBrokerLimits(@Nullable MqttProperties limits) {
        Integer receiveMaximum = limits == null ? null : limits.getReceiveMaximum();
        Long maximumPacketSize = limits == null ? null : limits.getMaximumPacketSize();
        maxPacketBytes = maximumPacketSize == null ? Long.MAX_VALUE : maximumPacketSize;
        // Paho counts a QoS 0 message as in flight briefly after it has completed.
        openSendWindow(
                receiveMaximum == null
                        ? MAX_IN_FLIGHT
                        : Math.clamp(receiveMaximum - 1, 1, MAX_IN_FLIGHT));
    }

    private MqttConnectionOptions options(SessionOptions session) {
        var options = new MqttConnectionOptions();
        options.setCleanStart(session.expirySeconds() == 0);
        options.setSessionExpiryInterval(session.expirySeconds());
        options.setReceiveMaximum(MAX_IN_FLIGHT);
        options.setKeepAliveInterval(broker.keepAliveSeconds());
        if (broker.username() != null) {
            options.setUserName(broker.username());
            options.setPassword(broker.password());
        }
        Will will = session.will();
        if (will != null) {
            options.setWill(
                    will.topic(),
                    new MqttMessage(
                            will.payload(), will.qos(), will.retain(), new MqttProperties()));
        }
        return options;
    }

    private static MqttActionListener actionListener(
            CompletableFuture<?> future, Consumer<IMqttToken> onSuccess) {
        return new MqttActionListener() {
            @Override
            public void onSuccess(IMqttToken token) {
                onSuccess.accept(token);
            }

            @Override
            public void onFailure(IMqttToken token, Throwable failure) {
                future.completeExceptionally(failure);
            }
        };
    }

    /**
     * Publishes a record. QoS 2 messages are sent one at a time: if the broker rejects one, Paho
     * closes the connection and fails all in-flight messages without identifying the rejected one.
     */
    @Override
    public CompletionStage<?> publish(BridgeRecord record, int qos, boolean retain) {
        var message = new MqttMessage(record.payload(), qos, retain, properties(record));
        CompletionStage<Void> published =
                send(
                        qos == 2,
                        future -> {
                            checkSize(record.topic(), message);
                            client.publish(
                                    record.topic(),
                                    message,
                                    null,
                                    actionListener(
                                            future, token -> checkReasonCodes(token, future)));
                        });
        return qos == 2
                ? published.exceptionallyCompose(
                        failure -> CompletableFuture.failedStage(translateFailure(failure)))
                : published;
    }

    private static MqttProperties properties(BridgeRecord record) {
        var properties = new MqttProperties();
        properties.setContentType(record.contentType());
        var headers = new ArrayList<UserProperty>();
        record.headers()
                .forEach(
                        (name, value) -> {
                            MqttStringValidator.validate(name, name);
                            MqttStringValidator.validate(name, value);
                            headers.add(new UserProperty(name, value));
                        });
        properties.setUserProperties(headers);
        return properties;
    }

    /** Rejects an oversized packet, which would make Paho close the connection. */
    private void checkSize(String topic, MqttMessage message) throws MqttException {
        if (maxPacketBytes < Long.MAX_VALUE) {
            int header =
                    new MqttPublish(topic, message, message.getProperties()).getHeader().length;
            if ((long) header + message.getPayload().length + MAX_TOPIC_ALIAS_BYTES
                    > maxPacketBytes) {
                throw new IllegalArgumentException(
                        "the message exceeds the broker's maximum packet size of "
                                + maxPacketBytes
                                + " bytes");
            }
        }
    }

    private static Throwable translateFailure(Throwable failure) {
        return WampException.unwrap(failure) instanceof MqttException e
                        && MqttRejectedException.isErrorCode(e.getReasonCode())
                ? new MqttRejectedException(e.getReasonCode(), String.valueOf(e.getMessage()))
                : failure;
    }

    /** Completes the future, exceptionally if any reason code indicates an error. */
    private static void checkReasonCodes(IMqttToken token, CompletableFuture<Void> future) {
        int[] reasonCodes = token.getReasonCodes();
        int highestCode = reasonCodes == null ? 0 : IntStream.of(reasonCodes).max().orElse(0);
        if (MqttRejectedException.isErrorCode(highestCode)) {
            future.completeExceptionally(
                    new MqttRejectedException(
                            highestCode,
                            String.valueOf(new MqttException(highestCode).getMessage())));
        } else {
            future.complete(null);
        }
    }

    @Override
    public CompletionStage<?> subscribe(List<String> filters, int qos) {
        return this.<Void>submit(
                future ->
                        client.subscribe(
                                filters.stream()
                                        .map(filter -> subscription(filter, qos))
                                        .toArray(MqttSubscription[]::new),
                                null,
                                actionListener(future, token -> checkReasonCodes(token, future)),
                                new MqttProperties()));
    }

    @Override
    public CompletionStage<?> unsubscribe(List<String> filters) {
        return this.<Void>submit(
                future ->
                        client.unsubscribe(
                                filters.toArray(String[]::new),
                                null,
                                actionListener(future, token -> future.complete(null)),
                                new MqttProperties()));
    }

    private static MqttSubscription subscription(String filter, int qos) {
        var subscription = new MqttSubscription(filter, qos);
        subscription.setRetainAsPublished(true);
        subscription.setRetainHandling(SEND_RETAINED_IF_NEW_SUBSCRIPTION);
        return subscription;
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        var headers = new LinkedHashMap<String, String>();
        message.getProperties()
                .getUserProperties()
                .forEach(property -> headers.put(property.getKey(), property.getValue()));
        notifyMessage(
                new InboundMessage(
                        topic,
                        message.getPayload(),
                        message.getQos(),
                        message.isRetained(),
                        headers,
                        message.getProperties().getContentType(),
                        () -> acknowledge(message)));
    }

    private void acknowledge(MqttMessage message) {
        try {
            client.messageArrivedComplete(message.getId(), message.getQos());
        } catch (MqttException e) {
            LOG.debug(
                    "Failed to acknowledge an MQTT message: {}; the broker will redeliver it",
                    e.getMessage());
        }
    }

    @Override
    public void disconnected(MqttDisconnectResponse response) {
        MqttException cause = response.getException();
        notifyConnectionLost(
                cause != null
                        ? cause
                        : new IOException(
                                "the broker closed the connection: "
                                        + new MqttException(response.getReturnCode())
                                                .getMessage()));
    }

    @Override
    public void mqttErrorOccurred(MqttException failure) {
        LOG.warn(
                "MQTT client {} failed to process an incoming packet: {}",
                client.getClientId(),
                failure.getMessage());
    }

    @Override
    public void deliveryComplete(IMqttToken token) {
        // Handled by the action listener of each publish.
    }

    @Override
    public void connectComplete(boolean isReconnect, String broker) {
        // Handled by the action listener of the connect request.
    }

    @Override
    public void authPacketArrived(int reason, MqttProperties properties) {
        // Enhanced authentication is not used.
    }

    @Override
    void sendDisconnect(long timeoutMs) throws MqttException {
        client.disconnect(0).waitForCompletion(timeoutMs);
    }
}
