package io.patchbay.bridge.mqtt;

/** A message to publish. MQTT 3.1.1 ignores the properties. */
record OutboundMessage(
        String topic, byte[] payload, int qos, boolean retain, PublishProperties properties) {}
