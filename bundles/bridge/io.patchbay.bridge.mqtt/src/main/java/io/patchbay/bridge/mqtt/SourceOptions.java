package io.patchbay.bridge.mqtt;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code from} section of a mapping.
 *
 * @param topics topic filters that do not overlap
 */
record SourceOptions(
        @Setting(key = "topics")
                @Description("Topic filters, such as `sensors/+/temperature, alarms/#`.")
                List<String> topics,
        @Setting(key = "qos", byDefault = "1", max = "2") @Description("Maximum QoS level.")
                int qos,
        @Setting(key = "group")
                @Description("Shared subscription group; required with several shards.")
                Optional<String> group,
        @Setting(
                        key = "session_expiry",
                        byDefault = "1d",
                        max = SinkOptions.MAX_INTERVAL_SECONDS + "s")
                @Description("How long an MQTT 5 broker keeps messages for a disconnected router.")
                Duration sessionExpiry,
        ClientIdOption clientId,
        @Setting(
                        key = "message_bytes_max",
                        byDefault = "16MiB",
                        min = "1B",
                        max = MqttLinkSettings.MAX_PACKET)
                @Description("Size limit of a message, including its topic and properties.")
                int maxMessageBytes,
        @Setting(key = "in_flight_max", min = "2")
                @Description(
                        "Number of unacknowledged messages that the broker sends. If empty, 20 is assumed for MQTT 3.1.1 and 1000 for MQTT 5.")
                Optional<Integer> maxInFlight) {
    /** The default of Mosquitto. MQTT 3.1.1 cannot negotiate a window. */
    private static final int MQTT3_IN_FLIGHT = 20;

    SourceOptions {
        group = group.filter(name -> !name.isEmpty());
        require(
                group.stream().allMatch(SourceOptions::isGroupName),
                "group",
                "a name without /, + and #");
        topics = withoutOverlaps(topics);
    }

    static SourceOptions of(ConfigReader options) {
        return SettingsBinder.bind(SourceOptions.class, options);
    }

    private static boolean isGroupName(String name) {
        return isValid(name) && TopicFilters.isValidName(name) && !name.contains("/");
    }

    /**
     * Returns filters of which no two match the same topic, because a broker may send a copy of a
     * message for each matching subscription.
     */
    private static List<String> withoutOverlaps(List<String> listed) {
        require(
                !listed.isEmpty() && listed.stream().allMatch(SourceOptions::isValid),
                "topics",
                "one or more topic filters such as sensors/#");
        var filters = new ArrayList<String>();
        for (String filter : listed) {
            if (filters.stream().noneMatch(other -> TopicFilters.covers(other, filter))) {
                filters.removeIf(other -> TopicFilters.covers(filter, other));
                filters.add(filter);
            }
        }
        for (int i = 0; i < filters.size(); i++) {
            for (String other : filters.subList(0, i)) {
                require(
                        !TopicFilters.overlaps(other, filters.get(i)),
                        "topics",
                        "one wider filter instead of %s and %s, which would deliver some messages twice"
                                .formatted(other, filters.get(i)));
            }
        }
        return List.copyOf(filters);
    }

    /** Rejects combinations with the mapping's shards and replies that MQTT does not support. */
    void requireSupported(ConfigReader options, boolean isSharded, boolean repliesOverMqtt3) {
        if (isSharded && group.isEmpty()) {
            throw options.invalid(
                    "group", "a shared subscription name when the mapping has multiple shards");
        }
        if (isSharded && clientId.exact().isPresent()) {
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
        String prefix = group.map(name -> TopicFilters.SHARED_PREFIX + name + "/").orElse("");
        return topics.stream().map(topic -> prefix + topic).toList();
    }

    /**
     * Returns the broker's in-flight window. A broker may stay below the Receive Maximum without
     * saying so.
     */
    int inFlightWindow(boolean isMqtt5) {
        return isMqtt5
                ? Math.min(maxInFlight.orElse(Integer.MAX_VALUE), PahoConnection.MAX_IN_FLIGHT)
                : maxInFlight.orElse(MQTT3_IN_FLIGHT);
    }
}
