package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.BridgeRecord;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A connection to an MQTT broker, independent of the protocol version. Thread-safe. */
interface MqttConnection {
    /**
     * Connects to the broker.
     *
     * @return a stage with the Session Present flag, which indicates that the broker still has the
     *     session and its subscriptions; fails on rejection or timeout
     */
    CompletionStage<Boolean> connect(SessionOptions session);

    /**
     * Publishes a record, blocking while the in-flight window is full. The stage completes when the
     * message is acknowledged as required by its QoS.
     */
    CompletionStage<?> publish(BridgeRecord record, int qos, boolean retain);

    /** Sends batched messages. Must be called before waiting for their acknowledgements. */
    void flush();

    /** Subscribes to topic filters. The stage fails if the broker rejects any of them. */
    CompletionStage<?> subscribe(List<String> filters, int qos);

    /** Unsubscribes from topic filters. */
    CompletionStage<?> unsubscribe(List<String> filters);

    /**
     * Sends pending acknowledgements and disconnects. The stage completes when the connection is
     * closed.
     */
    CompletionStage<?> disconnect();

    /**
     * Options for the session state held by the broker.
     *
     * @param expirySeconds how long the session outlives the connection, in seconds; 0 for a clean
     *     session
     * @param will the message that the broker publishes if the connection is lost, or {@code null}
     */
    record SessionOptions(long expirySeconds, @Nullable Will will) {}

    /** An MQTT will message. */
    record Will(String topic, byte[] payload, int qos, boolean retain) {}

    /**
     * A message received from the broker.
     *
     * @param acknowledge acknowledges the message to the broker
     */
    record InboundMessage(
            String topic,
            byte[] payload,
            int qos,
            boolean retain,
            Map<String, String> properties,
            @Nullable String contentType,
            Runnable acknowledge) {}

    /** Connection callbacks. They run on the MQTT client's threads and must not block. */
    interface Listener {
        void onMessage(InboundMessage message);

        /**
         * Handles a lost connection or a failed connection attempt.
         *
         * @return whether to reconnect automatically
         */
        boolean onConnectionLost(Throwable cause);

        void onConnected();

        /**
         * A listener for publish-only connections, which detect connection loss through failed
         * sends.
         */
        Listener NONE =
                new Listener() {
                    @Override
                    public void onMessage(InboundMessage message) {
                        message.acknowledge().run();
                    }

                    @Override
                    public boolean onConnectionLost(Throwable cause) {
                        return false;
                    }

                    @Override
                    public void onConnected() {}
                };
    }

    /** Creates a connection for a mapping without connecting it. */
    static MqttConnection of(MqttBrokerSettings broker, String mapping, Listener listener) {
        return new ReconnectingConnection(
                attemptListener ->
                        broker.isMqtt5()
                                ? new Mqtt5Connection(broker, mapping, attemptListener)
                                : new Mqtt3Connection(broker, mapping, attemptListener),
                listener);
    }
}
