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

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    private final MqttAsyncClient client;

    Mqtt3Connection(MqttBrokerSettings broker, String name, MqttListener listener)
            throws MqttException {
        super(broker, listener);
        client =
                new MqttAsyncClient(broker.uri(), broker.clientId(name), new NoOpPersistence()) {
                    @Override
                    protected NetworkModule[] createNetworkModules(
                            String address, MqttConnectOptions options) {
                        return new NetworkModule[] {networkModule};
                    }
                };
        client.setManualAcks(true);
        client.setCallback(this);
    }

    @Override
    void sendConnect(MqttSessionOptions session, CompletableFuture<Boolean> future)
            throws MqttException {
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
        MqttSessionOptions.Will will = session.will();
        if (will != null) {
            options.setWill(will.topic(), will.payload(), will.qos(), will.retain());
        }
        client.connect(options, null, actionListener(future, token -> onConnack(token, future)));
    }

    private void onConnack(IMqttToken token, CompletableFuture<Boolean> future) {
        openSendWindow(MAX_IN_FLIGHT);
        future.complete(token.getSessionPresent());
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
    void sendPublish(BridgeRecord record, int qos, boolean retain, CompletableFuture<Void> future)
            throws MqttException {
        var onComplete = actionListener(future, token -> future.complete(null));
        client.publish(record.topic(), record.payloadOrEmpty(), qos, retain, null, onComplete);
    }

    @Override
    void sendSubscribe(String[] filters, int qos, CompletableFuture<Void> future)
            throws MqttException {
        var onComplete = actionListener(future, token -> checkGrantedQos(token, future));
        client.subscribe(
                filters, Stream.of(filters).mapToInt(filter -> qos).toArray(), null, onComplete);
    }

    @Override
    void sendUnsubscribe(String[] filters, CompletableFuture<Void> future) throws MqttException {
        client.unsubscribe(filters, null, actionListener(future, token -> future.complete(null)));
    }

    @Override
    void sendAcknowledgement(int messageId, int qos) throws MqttException {
        client.messageArrivedComplete(messageId, qos);
    }

    private static void checkGrantedQos(IMqttToken token, CompletableFuture<Void> future) {
        int failure = MqttRejectedException.UNSPECIFIED;
        if (IntStream.of(token.getGrantedQos()).anyMatch(qos -> qos >= failure)) {
            future.completeExceptionally(new MqttRejectedException(failure, "subscription denied"));
        } else {
            future.complete(null);
        }
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        listener.onMessage(
                new MqttListener.InboundMessage(
                        topic,
                        message.getPayload(),
                        message.getQos(),
                        message.isRetained(),
                        List.of(),
                        null,
                        () -> acknowledge(message.getId(), message.getQos())));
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
