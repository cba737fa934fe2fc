package io.patchbay.bridge.mqtt;

import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;

/**
 * The {@code from} section of a mapping.
 *
 * @param group the shared subscription group, or an empty string
 * @param clientId the exact client ID, or {@code null} to generate one
 */
record SourceOptions(
        List<String> topics,
        String group,
        int qos,
        Duration sessionExpiry,
        @Nullable String clientId,
        int maxMessageBytes) {
    private static final int DEFAULT_MAX_MESSAGE_BYTES = 16 << 20;

    static SourceOptions of(ConfigReader options) {
        String group = options.getString("group", "");
        if (!group.isEmpty() && (!TopicFilters.isValidName(group) || group.contains("/"))) {
            throw options.invalid("group", "a name without /, + and #");
        }
        Duration sessionExpiry = options.getDuration("session_expiry", Duration.ofDays(1));
        if (sessionExpiry.toSeconds() > SinkOptions.MAX_INTERVAL_SECONDS) {
            throw options.invalid("session_expiry", "at most 136 years");
        }
        var parsed =
                new SourceOptions(
                        options.getStringList("topics"),
                        group,
                        options.getInt("qos", 1, 0, 2),
                        sessionExpiry,
                        MqttStringValidator.readClientId(options),
                        (int)
                                options.getSize(
                                        "message_bytes_max",
                                        DEFAULT_MAX_MESSAGE_BYTES,
                                        1,
                                        MqttBrokerSettings.MAX_PACKET_BYTES));
        if (parsed.topics.isEmpty()
                || !parsed.filters().stream().allMatch(SourceOptions::isValid)) {
            throw options.invalid("topics", "one or more topic filters such as sensors/#");
        }
        return parsed;
    }

    /** Rejects combinations with the mapping's shards and replies that MQTT does not support. */
    void requireSupported(ConfigReader options, boolean isSharded, boolean repliesOverMqtt3) {
        if (isSharded && group.isEmpty()) {
            throw options.invalid(
                    "group", "a shared subscription name when the mapping has multiple shards");
        }
        if (isSharded && clientId != null) {
            throw options.invalid("client_id", "no client ID when the mapping has multiple shards");
        }
        if (repliesOverMqtt3) {
            throw options.error("cannot receive requests: replies require a link with MQTT 5");
        }
    }

    private static boolean isValid(String filter) {
        return TopicFilters.isValidFilter(filter) && MqttStringValidator.isValid(filter);
    }

    /** Returns the filters to subscribe to, which are shared if a group is set. */
    List<String> filters() {
        String prefix = group.isEmpty() ? "" : TopicFilters.SHARED_PREFIX + group + "/";
        return topics.stream().map(topic -> prefix + topic).toList();
    }
}
