package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;

/**
 * Options for the session state held by the broker.
 *
 * @param expirySeconds how long the session outlives the connection; 0 for a clean session
 * @param will the message that the broker publishes if the connection is lost, or {@code null}
 */
record MqttSessionOptions(long expirySeconds, @Nullable Will will) {
    /** An MQTT will message. */
    record Will(String topic, byte[] payload, int qos, boolean retain) {}
}
