package io.patchbay.bridge.mqtt;

import org.eclipse.paho.client.mqttv3.IMqttActionListener;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.IMqttToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.MqttPersistable;
import org.eclipse.paho.client.mqttv3.MqttToken;
import org.eclipse.paho.client.mqttv3.internal.NetworkModule;
import org.eclipse.paho.client.mqttv3.internal.wire.MqttWireMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

import java.util.concurrent.CompletableFuture;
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

    /** A client that sends the packets of {@link Mqtt3Packets}. */
    private final class Client extends MqttAsyncClient {
        Client() throws MqttException {
            // Paho uses this client ID only to name its threads, and encodes it once.
            super(serverUri(), session.clientId().replaceAll("[^ -~]", "?"), new NoOpPersistence());
        }

        @Override
        protected NetworkModule[] createNetworkModules(String address, MqttConnectOptions options) {
            return new NetworkModule[] {networkModule};
        }

        void send(MqttWireMessage packet, MqttToken token, IMqttActionListener listener)
                throws MqttException {
            token.setActionCallback(listener);
            comms.sendNoWait(packet, token);
        }

        void shutDown(Throwable cause) {
            comms.shutdownConnection(null, new MqttException(cause));
        }
    }

    private final Client client;
    private final boolean isBridgeMode;

    /**
     * Creates a connection.
     *
     * @param isBridgeMode whether to ask the broker to preserve the retain flag of live messages.
     *     Brokers without this extension refuse the connection
     */
    Mqtt3Connection(ConnectionOpener opener, MqttEndpoint endpoint, boolean isBridgeMode)
            throws MqttException {
        super(opener, endpoint);
        this.isBridgeMode = isBridgeMode;
        client = new Client();
        client.setCallback(this);
    }

    @Override
    boolean preservesRetainFlag() {
        return isBridgeMode;
    }

    @Override
    void shutDown(Throwable cause) {
        client.shutDown(cause);
    }

    @Override
    void sendConnect(CompletableFuture<Boolean> future) throws MqttException {
        networkModule.output.replaceConnectPacket(
                Mqtt3Packets.connect(broker, session, isBridgeMode));
        var options = new MqttConnectOptions();
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        options.setCleanSession(session.expirySeconds() == 0);
        options.setKeepAliveInterval(broker.keepAliveSeconds());
        // Paho counts a QoS 0 message as in flight briefly after it has completed.
        options.setMaxInflight(MAX_IN_FLIGHT + 1);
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
    void sendPublish(OutboundMessage message, CompletableFuture<Void> future) throws MqttException {
        var content = new MqttMessage(message.payload());
        content.setQos(message.qos());
        content.setRetained(message.retain());
        MqttWireMessage packet = Mqtt3Packets.publish(message.topic(), content);
        checkSize(
                (long) packet.getHeader().length + message.payload().length,
                broker.maxPacketBytes());
        var token = new MqttDeliveryToken(client.getClientId());
        token.internalTok.setMessage(content);
        client.send(packet, token, actionListener(future, done -> future.complete(null)));
    }

    @Override
    void sendSubscribe(String[] filters, int qos, CompletableFuture<Void> future)
            throws MqttException {
        var onComplete = actionListener(future, token -> checkGrantedQos(token, future));
        client.send(Mqtt3Packets.subscribe(filters, qos), newToken(), onComplete);
    }

    @Override
    void sendUnsubscribe(String[] filters, CompletableFuture<Void> future) throws MqttException {
        var onComplete = actionListener(future, token -> future.complete(null));
        client.send(Mqtt3Packets.unsubscribe(filters), newToken(), onComplete);
    }

    private MqttToken newToken() {
        return new MqttToken(client.getClientId());
    }

    @Override
    void sendAcknowledgement(int packetId) throws MqttException {
        client.messageArrivedComplete(packetId, 1);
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
        // Only the placeholders of InboundPacketStream arrive here.
    }

    @Override
    public void connectionLost(Throwable cause) {
        onClosed(cause);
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
