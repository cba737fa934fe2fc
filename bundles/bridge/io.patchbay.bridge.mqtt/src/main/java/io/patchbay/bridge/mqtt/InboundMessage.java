package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;

/**
 * A PUBLISH packet received from the broker.
 *
 * @param packetId the packet identifier, or 0 for QoS 0
 * @param size the number of bytes buffered for the packet
 * @param defect why the message cannot be delivered unchanged, or {@code null}
 */
record InboundMessage(
        String topic,
        int packetId,
        int qos,
        boolean retain,
        PublishProperties properties,
        byte[] payload,
        int size,
        @Nullable String defect) {}
