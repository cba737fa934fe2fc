package io.patchbay.bridge.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.internal.Units;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.json.JsonValues;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.spec.IgnoredKeys;
import io.patchbay.support.spec.RecordBinder;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.support.spec.WhenAbsent;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The specification of a mapping. An outbound mapping has {@code match} and sends events to a
 * broker. An inbound mapping has {@code from} and consumes records from a broker.
 *
 * @param link the link name
 * @param match selects the events, or {@code null} for an inbound mapping
 * @param from the connector's options, or {@code null} for an outbound mapping
 * @param filter an expression that selects events or records, or {@code null} for all
 * @param action the templates that convert an event or record
 * @param json the original specification
 * @param unknownKeys the policy for unknown connector options
 * @param loadError why this node cannot load the mapping or its link, or an empty string
 */
public record MappingSpec(
        String name,
        String link,
        @Nullable Match match,
        @Nullable Map<String, Object> from,
        @Nullable Object filter,
        Map<String, Object> action,
        DeliveryPolicy delivery,
        Queue queue,
        DeadLetters deadLetters,
        int shards,
        boolean isPaused,
        boolean isRequiredForReadiness,
        Map<String, Object> json,
        UnknownKeyPolicy unknownKeys,
        String loadError) {
    private static final RecordBinder<Document> BINDER = new RecordBinder<>(Document.class);
    private static final String PAUSED = "paused";
    private static final int DEFAULT_CONCURRENT_CALLS = 16;

    /**
     * The realm and topic pattern of the events to forward.
     *
     * @param includesPrivate whether to forward events that have an eligible list
     */
    public record Match(String realm, String topic, MatchPolicy policy, boolean includesPrivate) {
        public Match {
            realm = MasterRealm.resolveAlias(realm);
        }
    }

    /** The behavior when a queue is full. */
    public enum OverflowPolicy {
        /** Drops the oldest events, even if they were acknowledged to their publishers. */
        DROP_OLDEST,
        /** Drops new events. Publishers that requested an acknowledgement receive an ERROR. */
        DROP_NEWEST,
        /** Applies back-pressure to publishers until the queue has capacity. */
        SLOW_PUBLISHER
    }

    enum Guarantee {
        AT_LEAST_ONCE,
        AT_MOST_ONCE
    }

    /** The JSON format of a mapping. */
    record Document(
            String name,
            String link,
            Map<String, Object> meta,
            Optional<MatchSection> match,
            Optional<Map<String, Object>> from,
            Optional<Object> filter,
            Map<String, Object> action,
            @WhenAbsent("at_least_once") Guarantee delivery,
            Queue queue,
            Retry retry,
            DeadLetters deadLetters,
            @WhenAbsent(value = "1", min = 1, max = 1000) int shards,
            @WhenAbsent(value = "0", max = 10_000) int concurrencyMax,
            @WhenAbsent(value = "0", max = 10_000_000) int rateMax,
            @WhenAbsent("false") boolean paused,
            @WhenAbsent("false") boolean ready) {
        Document {
            require(
                    match.isPresent() != from.isPresent(),
                    "match",
                    "either 'match' (outbound) or 'from' (inbound)");
        }
    }

    record MatchSection(
            String realm,
            @WhenAbsent("") String topic,
            MatchOptions options,
            @WhenAbsent("false") boolean includePrivate) {
        Match toMatch() {
            return new Match(
                    realm,
                    topic,
                    options.match.orElse(MatchPolicy.infer(Uri.of(topic))),
                    includePrivate);
        }
    }

    @IgnoredKeys({"get_retained", "nkey"})
    record MatchOptions(Optional<MatchPolicy> match) {}

    /**
     * The queue settings of an outbound mapping.
     *
     * @param copies the number of nodes that must store an event before PUBLISHED is sent
     * @param maxAge the age at which an event is dropped; zero for no limit
     */
    public record Queue(
            @WhenAbsent(value = "1GiB", min = 1 << 16, max = 1L << 50) long bytesMax,
            @WhenAbsent(value = "1", min = 1, max = 2) int copies,
            @WhenAbsent("0") Duration maxAge,
            @WhenAbsent("drop_newest") OverflowPolicy whenFull) {}

    record Retry(
            @WhenAbsent("100ms") Duration min,
            @WhenAbsent("30s") Duration max,
            @WhenAbsent("1h") String timeout) {}

    /**
     * The dead-letter settings.
     *
     * @param topic the topic on the mapping's link to which dead letters are moved
     */
    public record DeadLetters(
            @WhenAbsent(value = "256MiB", min = 1 << 16, max = 1L << 50) long bytesMax,
            Optional<String> topic) {}

    /** Returns the URI of the realm in which the mapping subscribes, publishes or calls. */
    public String realm() {
        return match != null
                ? match.realm()
                : MasterRealm.resolveAlias(String.valueOf(action.get("realm")));
    }

    /** Parses a mapping and rejects unknown keys. */
    public static MappingSpec read(Map<String, Object> json) {
        return read(ConfigReader.of(json), UnknownKeyPolicy.REJECT);
    }

    /** Parses a mapping, or throws a {@link ConfigException}. */
    public static MappingSpec read(ConfigReader source, UnknownKeyPolicy unknownKeys) {
        Document mapping = BINDER.bind(source, unknownKeys);
        Retry retry = mapping.retry;
        if (unknownKeys == UnknownKeyPolicy.REJECT) {
            checkDurations(source, retry);
        }
        var backoff = new Backoff(nonZero(retry.min), nonZero(retry.max));
        boolean isAtLeastOnce = mapping.delivery == Guarantee.AT_LEAST_ONCE;
        return new MappingSpec(
                SpecNames.readName(source, "name"),
                mapping.link,
                mapping.match.map(MatchSection::toMatch).orElse(null),
                mapping.from.orElse(null),
                mapping.filter.orElse(null),
                mapping.action,
                new DeliveryPolicy(
                        isAtLeastOnce,
                        backoff,
                        retryTimeout(source, retry),
                        mapping.queue.maxAge,
                        maxConcurrency(mapping),
                        mapping.rateMax),
                mapping.queue,
                mapping.deadLetters,
                mapping.shards,
                mapping.paused,
                mapping.ready,
                Collections.unmodifiableMap(source.asMap()),
                unknownKeys,
                "");
    }

    private static Duration retryTimeout(ConfigReader source, Retry retry) {
        if (retry.timeout.equals("never")) {
            return ChronoUnit.FOREVER.getDuration();
        }
        return Units.parseDuration(retry.timeout)
                .filter(timeout -> !Units.lacksUnit(retry.timeout))
                .orElseThrow(
                        () ->
                                source.getSection("retry")
                                        .invalid(
                                                "timeout",
                                                "a duration such as 10m or 1h, or never"));
    }

    /** Only calls need a default, because sinks and the router apply back-pressure themselves. */
    private static int maxConcurrency(Document mapping) {
        if (mapping.concurrencyMax > 0) {
            return mapping.concurrencyMax;
        }
        return "wamp_call".equals(mapping.action.get("type"))
                ? DEFAULT_CONCURRENT_CALLS
                : Integer.MAX_VALUE;
    }

    /** Applies only to new specifications, so that stored ones still load. */
    private static void checkDurations(ConfigReader source, Retry retry) {
        source.getSection("queue").requireDurationUnit("max_age");
        ConfigReader section = source.getSection("retry");
        section.requireDurationUnit("min");
        section.requireDurationUnit("max");
        if (section.has("min") && retry.min.compareTo(retry.max) > 0) {
            throw section.invalid("min", "at most 'max' (" + retry.max.toMillis() + "ms)");
        }
    }

    /** Returns a reader for a part of this mapping, which is at the given JSON pointer. */
    public ConfigReader reader(String pointer, Map<String, ?> values) {
        return ConfigReader.at("mapping " + name, pointer, values);
    }

    /** Returns a reader for the connector's options in {@code from}. */
    public ConfigReader sourceOptions() {
        Map<String, Object> options = JsonValues.toMap(from);
        EncodingSpec.KEYS.forEach(options::remove);
        return reader("/from", options);
    }

    private static Duration nonZero(Duration duration) {
        return duration.isZero() ? Duration.ofMillis(1) : duration;
    }

    /** Returns the owner of this mapping's stored data of a kind. */
    public DataOwner dataOwner(DataOwner.Kind kind) {
        return new DataOwner(
                kind,
                match != null ? match.realm() : String.valueOf(action.getOrDefault("realm", "")),
                name);
    }

    /** Returns a copy with the given paused flag. */
    public MappingSpec withPaused(boolean paused) {
        var changed = new LinkedHashMap<>(json);
        changed.put(PAUSED, paused);
        return copy(paused, changed, loadError);
    }

    /** Returns a copy that keeps its data and queues events, but does not use its link. */
    public MappingSpec withLoadError(String error) {
        return copy(isPaused, json, error);
    }

    /** Returns whether the mapping may use its link. */
    public boolean isActive() {
        return !isPaused && loadError.isEmpty();
    }

    private MappingSpec copy(boolean paused, Map<String, Object> changed, String error) {
        return new MappingSpec(
                name,
                link,
                match,
                from,
                filter,
                action,
                delivery,
                queue,
                deadLetters,
                shards,
                paused,
                isRequiredForReadiness,
                Collections.unmodifiableMap(changed),
                unknownKeys,
                error);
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
