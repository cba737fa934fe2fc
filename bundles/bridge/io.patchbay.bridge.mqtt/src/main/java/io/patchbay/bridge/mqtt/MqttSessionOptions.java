package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;

/**
 * Options for the session state held by the broker.
 *
 * @param expirySeconds how long the session outlives the connection; 0 for a clean session
 * @param will the message that the broker publishes if the connection is lost, or {@code null}
 * @param mirrorsRetained whether every subscription requests the retained messages, and live
 *     messages need their retain flag
 * @param maxInboundBytes the Remaining Length above which an inbound message is not buffered
 */
record MqttSessionOptions(
        String clientId,
        long expirySeconds,
        @Nullable Will will,
        boolean mirrorsRetained,
        int maxInboundBytes) {
    /** An MQTT will message. */
    record Will(String topic, byte[] payload, int qos, boolean retain) {}

    /** Returns the options of a clean session without subscriptions. */
    static MqttSessionOptions clean(String clientId, @Nullable Will will) {
        return new MqttSessionOptions(clientId, 0, will, false, 0);
    }
}
