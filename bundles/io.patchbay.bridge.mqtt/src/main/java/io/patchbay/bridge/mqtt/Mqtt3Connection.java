package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;

import org.eclipse.paho.client.mqttv3.IMqttActionListener;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.IMqttToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.MqttPersistable;
import org.eclipse.paho.client.mqttv3.internal.NetworkModule;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** An MQTT 3.1.1 connection. This protocol version does not support headers. */
final class Mqtt3Connection extends PahoConnection implements MqttCallback {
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

    private static final Logger LOG = LoggerFactory.getLogger(Mqtt3Connection.class);

    private final MqttBrokerSettings broker;
    private final MqttAsyncClient client;

    Mqtt3Connection(MqttBrokerSettings broker, String mapping, Listener listener) {
        super(broker, listener);
        this.broker = broker;
        try {
            this.client =
                    new MqttAsyncClient(
                            broker.uri(), broker.clientId(mapping), new NoOpPersistence()) {
                        @Override
                        protected NetworkModule[] createNetworkModules(
                                String address, MqttConnectOptions options) {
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
                                            openSendWindow(MAX_IN_FLIGHT);
                                            future.complete(token.getSessionPresent());
                                        })));
    }

    private MqttConnectOptions options(SessionOptions session) {
        var options = new MqttConnectOptions();
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        options.setCleanSession(session.expirySeconds() == 0);
        options.setKeepAliveInterval(broker.keepAliveSeconds());
        // Paho counts a QoS 0 message as in flight briefly after it has completed.
        options.setMaxInflight(MAX_IN_FLIGHT + 1);
        if (broker.username() != null) {
            options.setUserName(broker.username());
            options.setPassword(new String(broker.password(), UTF_8).toCharArray());
        }
        Will will = session.will();
        if (will != null) {
            options.setWill(will.topic(), will.payload(), will.qos(), will.retain());
        }
        return options;
    }

    private static IMqttActionListener actionListener(
            CompletableFuture<?> future, Consumer<IMqttToken> onSuccess) {
        return new IMqttActionListener() {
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
    public CompletionStage<?> publish(BridgeRecord record, int qos, boolean retain) {
        return send(
                false,
                future ->
                        client.publish(
                                record.topic(),
                                record.payload(),
                                qos,
                                retain,
                                null,
                                actionListener(future, token -> future.complete(null))));
    }

    @Override
    public CompletionStage<?> subscribe(List<String> filters, int qos) {
        return this.<Void>submit(
                future ->
                        client.subscribe(
                                filters.toArray(String[]::new),
                                filters.stream().mapToInt(filter -> qos).toArray(),
                                null,
                                actionListener(future, token -> checkGrantedQos(token, future))));
    }

    @Override
    public CompletionStage<?> unsubscribe(List<String> filters) {
        return this.<Void>submit(
                future ->
                        client.unsubscribe(
                                filters.toArray(String[]::new),
                                null,
                                actionListener(future, token -> future.complete(null))));
    }

    private static void checkGrantedQos(IMqttToken token, CompletableFuture<Void> future) {
        if (IntStream.of(token.getGrantedQos())
                .anyMatch(qos -> qos >= MqttRejectedException.UNSPECIFIED)) {
            future.completeExceptionally(
                    new MqttRejectedException(
                            MqttRejectedException.UNSPECIFIED, "subscription denied"));
        } else {
            future.complete(null);
        }
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        notifyMessage(
                new InboundMessage(
                        topic,
                        message.getPayload(),
                        message.getQos(),
                        message.isRetained(),
                        Map.of(),
                        null,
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
    public void connectionLost(Throwable cause) {
        notifyConnectionLost(cause);
    }

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {
        // Handled by the action listener of each publish.
    }

    @Override
    void sendDisconnect(long timeoutMs) throws MqttException {
        client.disconnect(0).waitForCompletion(timeoutMs);
    }
}
