package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.RecordHeader;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The MQTT 5 properties of a message (MQTT 5, section 3.3.2.3). Absent ones are {@code null}.
 *
 * @param expirySeconds the remaining Message Expiry Interval
 */
record PublishProperties(
        List<RecordHeader> userProperties,
        @Nullable String contentType,
        @Nullable Long expirySeconds,
        @Nullable String responseTopic,
        byte @Nullable [] correlationData) {
    static final PublishProperties NONE = new PublishProperties(List.of(), null, null, null, null);
}
