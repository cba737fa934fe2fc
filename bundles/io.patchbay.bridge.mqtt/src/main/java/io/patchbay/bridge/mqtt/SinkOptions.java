package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;

/**
 * The options of an outbound mapping.
 *
 * @param clientId the exact client ID, or {@code null} to generate one
 * @param expirySeconds the lifetime of a message from the publication of its event, or 0 for none
 */
record SinkOptions(
        @Nullable String clientId,
        int qos,
        boolean retain,
        long expirySeconds,
        @Nullable String responseTopic,
        byte @Nullable [] correlationData) {
    /** The largest interval that MQTT can encode. */
    static final long MAX_INTERVAL_SECONDS = 0xFFFF_FFFFL;

    private static final String EXPIRY = "message_expiry";
    private static final String RESPONSE_TOPIC = "response_topic";
    private static final String CORRELATION_DATA = "correlation_data";
    private static final SinkOptions DEFAULTS = new SinkOptions(null, 1, false, 0, null, null);

    /** Reads the constant options. */
    static SinkOptions of(ConfigReader options) {
        return DEFAULTS.with(
                options,
                MqttStringValidator.readClientId(options),
                options.getBoolean("retain", false));
    }

    /** Rejects the options that MQTT 3.1.1 would silently ignore. */
    static void rejectMqtt5Options(ConfigReader options) {
        for (String key : List.of(EXPIRY, RESPONSE_TOPIC, CORRELATION_DATA)) {
            if (options.value(key) != null) {
                throw options.get(key).error("requires a link with MQTT 5");
            }
        }
    }

    private SinkOptions with(ConfigReader options, @Nullable String id, boolean isRetained) {
        String topic = MqttStringValidator.read(options, RESPONSE_TOPIC);
        if (topic != null && !topic.isEmpty() && !TopicFilters.isValidName(topic)) {
            throw options.invalid(RESPONSE_TOPIC, "a topic name without wildcards");
        }
        return new SinkOptions(
                id,
                options.getInt("qos", qos, 0, 2),
                isRetained,
                readExpirySeconds(options),
                topic == null || topic.isEmpty() ? responseTopic : topic,
                readCorrelationData(options));
    }

    /** Reads a duration. A number without a unit means seconds, as in MQTT. */
    private long readExpirySeconds(ConfigReader options) {
        if (String.valueOf(options.value(EXPIRY)).matches("-?[0-9]+")) {
            return options.getLong(EXPIRY, 0, MAX_INTERVAL_SECONDS);
        }
        Duration expiry = options.getDuration(EXPIRY, Duration.ofSeconds(expirySeconds));
        long seconds = expiry.toSeconds() + (expiry.toNanosPart() > 0 ? 1 : 0);
        if (seconds > MAX_INTERVAL_SECONDS) {
            throw options.invalid(EXPIRY, "at most 136 years");
        }
        return seconds;
    }

    private byte @Nullable [] readCorrelationData(ConfigReader options) {
        byte[] data =
                switch (options.value(CORRELATION_DATA)) {
                    case null -> correlationData;
                    case byte[] bytes -> bytes;
                    default -> options.getString(CORRELATION_DATA).getBytes(UTF_8);
                };
        if (data != null && data.length > MqttStringValidator.MAX_BYTES) {
            throw options.get(CORRELATION_DATA).error("is longer than 65535 bytes");
        }
        return data;
    }

    /**
     * Converts a record. Its evaluated options override the constant ones.
     *
     * @throws IllegalArgumentException if an option is invalid or the message has expired
     */
    OutboundMessage toMessage(BridgeRecord record, boolean isMqtt5) {
        SinkOptions options = record.options().isEmpty() ? this : overriddenBy(record, isMqtt5);
        var properties =
                new PublishProperties(
                        record.headers(),
                        record.contentType(),
                        options.remainingSeconds(record.timestamp()),
                        options.responseTopic,
                        options.correlationData);
        return new OutboundMessage(
                record.topic(), record.payloadOrEmpty(), options.qos, options.retain, properties);
    }

    private SinkOptions overriddenBy(BridgeRecord record, boolean isMqtt5) {
        ConfigReader options = ConfigReader.at("", "/action/options", record.options().asMap());
        try {
            if (options.has("client_id")) {
                throw options.get("client_id").error("must not depend on the event");
            }
            if (!isMqtt5) {
                rejectMqtt5Options(options);
            }
            Object flag = options.value("retain");
            return with(
                    options,
                    clientId,
                    flag == null ? retain : Boolean.parseBoolean(flag.toString()));
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage());
        }
    }

    /** Deducts the time that the event has been queued, as a broker does. */
    private @Nullable Long remainingSeconds(long publishedMillis) {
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
