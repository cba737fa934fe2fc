package io.patchbay.bridge.mqtt;

import static io.patchbay.api.config.SettingsBinder.require;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.internal.Units;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The options of an outbound mapping. */
record SinkOptions(
        @Setting(key = "qos", byDefault = "1", max = "2") @Description("QoS level.") int qos,
        @Setting(key = "retain", byDefault = "false")
                @Description("Whether the message is retained.")
                boolean retain,
        ClientIdOption clientId,
        @Setting(key = SinkOptions.EXPIRY)
                @Description(
                        "MQTT 5: lifetime of a message from the publication of its event, as a duration or in seconds.")
                Optional<String> expiry,
        @Setting(key = SinkOptions.RESPONSE_TOPIC) @Description("MQTT 5: Response Topic.")
                Optional<String> responseTopic,
        @Setting(key = SinkOptions.CORRELATION_DATA) @Description("MQTT 5: Correlation Data.")
                Optional<byte[]> correlationData) {
    /** The largest interval that MQTT can encode. */
    static final long MAX_INTERVAL_SECONDS = 0xFFFF_FFFFL;

    static final String EXPIRY = "message_expiry";
    static final String RESPONSE_TOPIC = "response_topic";
    static final String CORRELATION_DATA = "correlation_data";

    SinkOptions {
        expiry.ifPresent(SinkOptions::parseSeconds);
        responseTopic = responseTopic.filter(topic -> !topic.isEmpty());
        MqttStringValidator.requireValid(responseTopic, RESPONSE_TOPIC);
        require(
                responseTopic.stream().allMatch(TopicFilters::isValidName),
                RESPONSE_TOPIC,
                "a topic name without wildcards");
        MqttStringValidator.requireFits(correlationData, CORRELATION_DATA);
    }

    static SinkOptions of(ConfigReader options) {
        return SettingsBinder.bind(SinkOptions.class, options);
    }

    /** Rejects the options that MQTT 3.1.1 would silently ignore. */
    static void rejectMqtt5Options(ConfigReader options) {
        for (String key : List.of(EXPIRY, RESPONSE_TOPIC, CORRELATION_DATA)) {
            if (options.value(key) != null) {
                throw options.get(key).error("requires a link with MQTT 5");
            }
        }
    }

    /** Parses a duration and rounds it up. A number without a unit means seconds, as in MQTT. */
    private static long parseSeconds(String text) {
        if (text.isBlank()) {
            return 0;
        }
        long seconds =
                Units.parseDuration(Units.lacksUnit(text) ? text + "s" : text)
                        .map(duration -> Math.ceilDiv(duration.toMillis(), 1000))
                        .orElse(Long.MAX_VALUE);
        require(
                seconds <= MAX_INTERVAL_SECONDS,
                EXPIRY,
                "a duration or a number of seconds, of at most 136 years");
        return seconds;
    }

    /**
     * Returns a function that converts a record, whose evaluated options override these. It throws
     * {@link IllegalArgumentException} if an option is invalid or the message has expired.
     */
    Function<BridgeRecord, OutboundMessage> converter(boolean isMqtt5) {
        long expirySeconds = expiry.map(SinkOptions::parseSeconds).orElse(0L);
        return record -> {
            try {
                return record.options().isEmpty()
                        ? toMessage(record, expirySeconds)
                        : toMessageWithOverrides(record, expirySeconds, isMqtt5);
            } catch (ConfigException e) {
                throw new IllegalArgumentException(e.getMessage());
            }
        };
    }

    private OutboundMessage toMessage(BridgeRecord record, long expirySeconds) {
        var properties =
                new PublishProperties(
                        record.headers(),
                        record.contentType(),
                        remainingSeconds(expirySeconds, record.timestamp()),
                        responseTopic.orElse(null),
                        correlationData.orElse(null));
        return new OutboundMessage(
                record.topic(), record.payloadOrEmpty(), qos, retain, properties);
    }

    private OutboundMessage toMessageWithOverrides(
            BridgeRecord record, long expirySeconds, boolean isMqtt5) {
        ConfigReader options = ConfigReader.at("", "/action/options", record.options().asMap());
        if (options.has("client_id")) {
            throw options.get("client_id").error("must not depend on the event");
        }
        if (!isMqtt5) {
            rejectMqtt5Options(options);
        }
        Optional<byte[]> correlation =
                options.value(CORRELATION_DATA) instanceof byte[] bytes
                        ? Optional.of(bytes)
                        : options.findString(CORRELATION_DATA).map(text -> text.getBytes(UTF_8));
        Optional<Long> seconds = options.findString(EXPIRY).map(SinkOptions::parseSeconds);
        return new SinkOptions(
                        options.getInt("qos", qos, 0, 2),
                        options.getBoolean("retain", retain),
                        clientId,
                        Optional.empty(),
                        options.findString(RESPONSE_TOPIC).or(() -> responseTopic),
                        correlation.or(() -> correlationData))
                .toMessage(record, seconds.orElse(expirySeconds));
    }

    /** Deducts the time that the event has been queued, as a broker does. */
    private static @Nullable Long remainingSeconds(long expirySeconds, long publishedMillis) {
        if (expirySeconds == 0) {
            return null;
        }
        long ageSeconds = Math.max(0, System.currentTimeMillis() - publishedMillis) / 1000;
        if (ageSeconds >= expirySeconds) {
            throw new IllegalArgumentException(
                    "the message expired in the queue: message_expiry is " + expirySeconds + "s");
        }
        return expirySeconds - ageSeconds;
    }
}
