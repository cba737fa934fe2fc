package io.patchbay.bridge.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.MatchPolicy;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The specification of a mapping. An outbound mapping has {@code match} and sends events to a
 * broker. An inbound mapping has {@code from} and consumes records from a broker.
 *
 * @param link the link name
 * @param match selects the events, or {@code null} for an inbound mapping
 * @param from the connector's source options, or {@code null} for an outbound mapping
 * @param filter an expression that selects events or records, or {@code null} for all
 * @param action the templates that convert an event or record
 * @param json the original specification
 */
public record MappingSpec(
        String name,
        String link,
        @Nullable Match match,
        @Nullable Map<String, Object> from,
        @Nullable Object filter,
        Map<String, Object> action,
        DeliverySettings delivery,
        int shards,
        boolean isPaused,
        boolean isRequiredForReadiness,
        Map<String, Object> json) {
    private static final String MATCH = "match";
    private static final String FROM = "from";
    private static final String PAUSED = "paused";

    /** The realm and topic pattern of the events to forward. */
    public record Match(String realm, String topic, MatchPolicy policy) {}

    /** The behavior when a queue is full. */
    public enum OverflowPolicy {
        /** Drops the oldest events, even if they were acknowledged to their publishers. */
        DROP_OLDEST,
        /** Drops new events. Publishers that requested an acknowledgement receive an ERROR. */
        DROP_NEWEST,
        /** Applies back-pressure to publishers until the queue has capacity. */
        SLOW_PUBLISHER;

        String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The queue and retry settings of a mapping.
     *
     * @param isAtLeastOnce {@code true} for at-least-once delivery, {@code false} for at-most-once
     * @param maxQueueBytes the queue capacity
     * @param copies the number of nodes that must store an event before PUBLISHED is sent
     * @param maxAge the age at which an event is dropped; zero for no limit
     * @param minBackoff the delay before the first retry
     * @param maxBackoff the maximum delay between retries
     * @param retryLimit the number of retries before an event is dead-lettered; 0 for no limit
     * @param maxDeadLetterBytes the capacity of the dead-letter queue
     */
    public record DeliverySettings(
            boolean isAtLeastOnce,
            long maxQueueBytes,
            int copies,
            Duration maxAge,
            OverflowPolicy overflowPolicy,
            Duration minBackoff,
            Duration maxBackoff,
            int retryLimit,
            long maxDeadLetterBytes) {}

    /**
     * Reads {@code {name, bridge, meta, match | from, filter, action, delivery, queue, retry,
     * dead_letters, shards, paused, ready}}.
     */
    public static MappingSpec read(Map<String, Object> json) throws InvalidSpecException {
        try {
            ConfigReader options = ConfigReader.of(json);
            MappingSpec spec = read(options, json);
            options.getSection("meta").asMap();
            if (!options.unusedKeys().isEmpty()) {
                throw new InvalidSpecException(
                        "unknown option " + String.join(", ", options.unusedKeys()));
            }
            return spec;
        } catch (ConfigException e) {
            throw new InvalidSpecException(String.valueOf(e.getMessage()));
        }
    }

    private static MappingSpec read(ConfigReader options, Map<String, Object> json)
            throws InvalidSpecException {
        if (options.has(MATCH) == options.has(FROM)) {
            throw new InvalidSpecException(
                    "expected either 'match' (outbound) or 'from' (inbound)");
        }
        return new MappingSpec(
                SpecNames.readName(options, "name"),
                SpecNames.normalize(options.getString("bridge")),
                options.has(MATCH) ? readMatch(options.getSection(MATCH)) : null,
                options.has(FROM) ? options.getSection(FROM).asMap() : null,
                options.value("filter"),
                options.getSection("action").asMap(),
                readDelivery(options),
                options.getInt("shards", 1, 1, 1000),
                options.getBoolean(PAUSED, false),
                options.getBoolean("ready", false),
                Collections.unmodifiableMap(json));
    }

    private static Match readMatch(ConfigReader options) {
        ConfigReader matchOptions = options.getSection("options");
        String policy = matchOptions.getChoice(MATCH, "exact", "prefix", "wildcard");
        matchOptions.asMap();
        return new Match(
                options.getString("realm"),
                options.getString("topic", ""),
                MatchPolicy.valueOf(policy.toUpperCase(Locale.ROOT)));
    }

    private static DeliverySettings readDelivery(ConfigReader options) {
        String guarantee = options.getChoice("delivery", "at_least_once", "at_most_once");
        ConfigReader queue = options.getSection("queue");
        ConfigReader retry = options.getSection("retry");
        String overflowPolicy =
                queue.getChoice(
                        "when_full",
                        OverflowPolicy.DROP_NEWEST.wireName(),
                        OverflowPolicy.DROP_OLDEST.wireName(),
                        OverflowPolicy.SLOW_PUBLISHER.wireName());
        return new DeliverySettings(
                guarantee.equals("at_least_once"),
                queue.getLong("max_bytes", 1L << 30, 1 << 16, 1L << 50),
                queue.getInt("copies", 1, 1, 2),
                queue.getDuration("max_age", Duration.ZERO),
                OverflowPolicy.valueOf(overflowPolicy.toUpperCase(Locale.ROOT)),
                nonZero(retry.getDuration("min", Duration.ofMillis(100))),
                nonZero(retry.getDuration("max", Duration.ofSeconds(30))),
                retry.getInt("limit", 0, 0, 1_000_000),
                options.getSection("dead_letters")
                        .getLong("max_bytes", 256L << 20, 1 << 16, 1L << 50));
    }

    private static Duration nonZero(Duration duration) {
        return duration.isZero() ? Duration.ofMillis(1) : duration;
    }

    /** Returns a copy with the given paused flag. */
    public MappingSpec withPaused(boolean paused) {
        var changed = new LinkedHashMap<>(json);
        changed.put(PAUSED, paused);
        return new MappingSpec(
                name,
                link,
                match,
                from,
                filter,
                action,
                delivery,
                shards,
                paused,
                isRequiredForReadiness,
                Collections.unmodifiableMap(changed));
    }

    /**
     * Returns whether the specifications differ at most in the paused flag, so that no restart is
     * needed.
     */
    public boolean equalsIgnoringPaused(MappingSpec other) {
        var thisJson = new LinkedHashMap<>(json);
        var otherJson = new LinkedHashMap<>(other.json);
        thisJson.remove(PAUSED);
        otherJson.remove(PAUSED);
        return thisJson.equals(otherJson);
    }
}
