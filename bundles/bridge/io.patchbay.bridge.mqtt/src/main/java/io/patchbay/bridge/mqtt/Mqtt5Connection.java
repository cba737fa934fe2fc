package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.session.WampException;
import io.patchbay.support.log.RateLimitedLog;

import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttActionListener;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.MqttToken;
import org.eclipse.paho.mqttv5.client.internal.NetworkModule;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttPersistable;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.MqttPublish;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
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

    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(Mqtt5Connection.class), 3, 100);
    private static final int SEND_RETAINED_ALWAYS = 0;
    private static final int SEND_RETAINED_IF_NEW_SUBSCRIPTION = 1;

    /** Space reserved for the topic alias that Paho may add to a packet. */
    private static final int MAX_TOPIC_ALIAS_BYTES = 8;

    static {
        org.eclipse.paho.mqttv5.client.logging.LoggerFactory.setLogger(PahoLogger.class.getName());
    }

    /** A client that uses the connector's network module. */
    private final class Client extends MqttAsyncClient {
        Client() throws MqttException {
            super(serverUri(), session.clientId(), new NoOpPersistence());
        }

        @Override
        protected NetworkModule[] createNetworkModules(
                String address, MqttConnectionOptions options) {
            return new NetworkModule[] {networkModule};
        }

        void shutDown(Throwable cause) {
            comms.shutdownConnection(null, new MqttException(cause), null);
        }
    }

    private final Client client;
    private volatile long maxPacketBytes;

    Mqtt5Connection(ConnectionOpener opener, MqttEndpoint endpoint) throws MqttException {
        super(opener, endpoint);
        client = new Client();
        client.setCallback(this);
    }

    @Override
    boolean preservesRetainFlag() {
        return true;
    }

    @Override
    void shutDown(Throwable cause) {
        client.shutDown(cause);
    }

    /** Applies the Receive Maximum and Maximum Packet Size from CONNACK. */
    private void onConnack(IMqttToken token, CompletableFuture<Boolean> future) {
        MqttProperties limits = token.getResponseProperties();
        Integer receiveMaximum = limits == null ? null : limits.getReceiveMaximum();
        Long maximumPacketSize = limits == null ? null : limits.getMaximumPacketSize();
        maxPacketBytes =
                Math.min(
                        broker.maxPacketBytes(),
                        maximumPacketSize == null ? Long.MAX_VALUE : maximumPacketSize);
        // Paho counts a QoS 0 message as in flight briefly after it has completed.
        int window = receiveMaximum == null ? MAX_IN_FLIGHT : receiveMaximum - 1;
        openSendWindow(Math.clamp(window, 1, MAX_IN_FLIGHT));
        future.complete(token.getSessionPresent());
    }

    @Override
    void sendConnect(CompletableFuture<Boolean> future) throws MqttException {
        var options = new MqttConnectionOptions();
        options.setCleanStart(session.expirySeconds() == 0);
        options.setSessionExpiryInterval(session.expirySeconds());
        options.setReceiveMaximum(MAX_IN_FLIGHT);
        options.setKeepAliveInterval(broker.keepAliveSeconds());
        if (broker.username() != null) {
            options.setUserName(broker.username());
            options.setPassword(broker.password());
        }
        MqttSessionOptions.Will will = session.will();
        if (will != null) {
            var message =
                    new MqttMessage(
                            will.payload(), will.qos(), will.retain(), new MqttProperties());
            options.setWill(will.topic(), message);
        }
        client.connect(options, null, actionListener(future, token -> onConnack(token, future)));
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

    @Override
    CompletionStage<Void> publish(OutboundMessage message) {
        CompletionStage<Void> published = super.publish(message);
        return message.qos() == 2
                ? published.exceptionallyCompose(Mqtt5Connection::translateFailure)
                : published;
    }

    @Override
    void sendPublish(OutboundMessage message, CompletableFuture<Void> future) throws MqttException {
        var content =
                new MqttMessage(
                        message.payload(),
                        message.qos(),
                        message.retain(),
                        properties(message.properties()));
        checkSize(message.topic(), content);
        var token =
                (MqttToken)
                        client.publish(message.topic(), content, null, checkingReasonCodes(future));
        // Paho's reader thread references the last token until the next acknowledgement.
        future.whenComplete((done, failure) -> token.setRequestMessage(null));
    }

    private static MqttProperties properties(PublishProperties source) {
        var properties = new MqttProperties();
        if (source.contentType() != null) {
            MqttStringValidator.validate("content type", source.contentType());
            properties.setContentType(source.contentType());
        }
        properties.setMessageExpiryInterval(source.expirySeconds());
        properties.setResponseTopic(source.responseTopic());
        properties.setCorrelationData(source.correlationData());
        var headers = new ArrayList<UserProperty>();
        for (RecordHeader header : source.userProperties()) {
            String text = header.value() == null ? "" : header.text();
            if (text == null) {
                throw new IllegalArgumentException(
                        "header '" + header.name() + "' is not valid UTF-8, which MQTT requires");
            }
            MqttStringValidator.validate(header.name(), header.name());
            MqttStringValidator.validate(header.name(), text);
            headers.add(new UserProperty(header.name(), text));
        }
        properties.setUserProperties(headers);
        return properties;
    }

    /** Rejects an oversized packet, which would make Paho close the connection. */
    private void checkSize(String topic, MqttMessage message) throws MqttException {
        int payloadBytes = message.getPayload().length;
        // Encoding the header twice is expensive, so small messages skip the protocol's own limit.
        if (maxPacketBytes < MqttBrokerSettings.MAX_PACKET_BYTES
                || payloadBytes > maxPacketBytes / 2) {
            int header =
                    new MqttPublish(topic, message, message.getProperties()).getHeader().length;
            checkSize((long) header + payloadBytes + MAX_TOPIC_ALIAS_BYTES, maxPacketBytes);
        }
    }

    /** Converts the connection failure that Paho reports for a rejected QoS 2 message. */
    private static CompletionStage<Void> translateFailure(Throwable failure) {
        if (WampException.unwrap(failure) instanceof MqttException e
                && MqttRejectedException.isErrorCode(e.getReasonCode())) {
            return CompletableFuture.failedStage(rejection(e));
        }
        return CompletableFuture.failedStage(failure);
    }

    private static MqttRejectedException rejection(MqttException cause) {
        return new MqttRejectedException(cause.getReasonCode(), String.valueOf(cause.getMessage()));
    }

    private static MqttActionListener checkingReasonCodes(CompletableFuture<Void> future) {
        return actionListener(future, token -> checkReasonCodes(token, future));
    }

    /** Completes the future, exceptionally if any reason code indicates an error. */
    private static void checkReasonCodes(IMqttToken token, CompletableFuture<Void> future) {
        int[] reasonCodes = token.getReasonCodes();
        int highestCode = reasonCodes == null ? 0 : IntStream.of(reasonCodes).max().orElse(0);
        if (MqttRejectedException.isErrorCode(highestCode)) {
            future.completeExceptionally(rejection(new MqttException(highestCode)));
        } else {
            future.complete(null);
        }
    }

    @Override
    void sendSubscribe(String[] filters, int qos, CompletableFuture<Void> future)
            throws MqttException {
        var subscriptions = new MqttSubscription[filters.length];
        Arrays.setAll(subscriptions, i -> subscription(filters[i], qos));
        client.subscribe(subscriptions, null, checkingReasonCodes(future), new MqttProperties());
    }

    @Override
    void sendUnsubscribe(String[] filters, CompletableFuture<Void> future) throws MqttException {
        var onComplete = actionListener(future, token -> future.complete(null));
        client.unsubscribe(filters, null, onComplete, new MqttProperties());
    }

    @Override
    void sendAcknowledgement(int packetId) throws MqttException {
        client.messageArrivedComplete(packetId, 1);
    }

    private MqttSubscription subscription(String filter, int qos) {
        var subscription = new MqttSubscription(filter, qos);
        subscription.setRetainAsPublished(true);
        subscription.setRetainHandling(
                session.mirrorsRetained()
                        ? SEND_RETAINED_ALWAYS
                        : SEND_RETAINED_IF_NEW_SUBSCRIPTION);
        return subscription;
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        // Only the placeholders of InboundPacketStream arrive here.
    }

    @Override
    public void disconnected(MqttDisconnectResponse response) {
        Throwable cause = response.getException();
        if (cause == null) {
            String reason = new MqttException(response.getReturnCode()).getMessage();
            cause = new IOException("the broker closed the connection: " + reason);
        }
        onClosed(cause);
    }

    @Override
    public void mqttErrorOccurred(MqttException failure) {
        LOG.atWarn(client.getClientId())
                .log(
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
