package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.RecordHeader;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Callbacks of an MQTT connection. They run on the MQTT client's threads and must not block. */
@FunctionalInterface
interface MqttListener {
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
            List<RecordHeader> properties,
            @Nullable String contentType,
            Runnable acknowledge) {}

    /** Handles a lost connection or a failed connection attempt. */
    void onConnectionLost(Throwable cause);

    default void onConnected() {}

    default void onMessage(InboundMessage message) {
        message.acknowledge().run();
    }
}
