package io.patchbay.core.broker;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Parsed {@code PUBLISH.Options}. Immutable.
 *
 * @param acknowledge whether the publisher expects PUBLISHED or ERROR
 * @param excludesMe whether the publisher is excluded from the event
 * @param disclosesMe whether to disclose the publisher to subscribers
 * @param filter the eligible and exclude lists
 * @param retainMode what happens to the retained events of the topic
 * @param ttl the time to live of an {@link RetainMode#EXPIRING} event, otherwise zero
 * @param resourceKey the {@code rkey} that selects the shard, or {@code null}
 * @param custom attributes passed to subscribers unchanged
 */
record PublishOptions(
        boolean acknowledge,
        boolean excludesMe,
        boolean disclosesMe,
        SubscriberFilter filter,
        RetainMode retainMode,
        Duration ttl,
        @Nullable String resourceKey,
        Dict custom) {
    /** Inter-node option that carries the {@code EVENT.Details}. */
    static final String DETAILS = "details";

    /** Inter-node option that carries the publication time in epoch microseconds. */
    static final String PUBLISHED = "published";

    /** Inter-node option that marks an event to be retained but not dispatched. */
    static final String RETAIN_ONLY = "retain_only";

    private static final String RESOURCE_KEY = "rkey";
    static final String RETAINED_TTL = "_retained_ttl";
    static final String RETAIN = "retain";

    /** Removes the topic's retained events. Subscribers see this option in the details. */
    static final String RETAINED_CLEAR = "_retained_clear";

    /**
     * Retains the event without dispatching it, unless the topic has a regular retained event. Only
     * trusted sessions may use this option.
     */
    static final String RETAINED_RESTORE = "_retained_restore";

    /** The options besides the subscriber lists that other nodes and relays need. */
    static final Set<String> FORWARDED = Set.of(RETAIN, RESOURCE_KEY, RETAINED_TTL, RETAINED_CLEAR);

    static final PublishOptions NONE =
            new PublishOptions(
                    false,
                    true,
                    false,
                    SubscriberFilter.ALL,
                    RetainMode.NONE,
                    Duration.ZERO,
                    null,
                    Dict.EMPTY);

    /**
     * @throws InvalidOptionException if an option has an invalid value
     */
    static PublishOptions of(Dict options) {
        if (options.isEmpty()) {
            return NONE;
        }
        Duration ttl = parseTtl(options);
        RetainMode retainMode = parseRetainMode(options, ttl);
        return new PublishOptions(
                isAcknowledged(options),
                options.bool("exclude_me", true),
                options.bool("disclose_me", false),
                SubscriberFilter.of(options),
                retainMode,
                retainMode == RetainMode.EXPIRING ? ttl : Duration.ZERO,
                options.string(RESOURCE_KEY),
                options.custom().without(RETAINED_TTL).without(RETAINED_RESTORE));
    }

    /** Returns whether the event replaces the retained events of its topic. */
    boolean retain() {
        return retainMode != RetainMode.NONE;
    }

    static boolean isAcknowledged(Dict options) {
        return options.bool("acknowledge", false);
    }

    /** Returns a copy with the given custom attributes. */
    PublishOptions withCustom(Dict attributes) {
        return new PublishOptions(
                acknowledge,
                excludesMe,
                disclosesMe,
                filter,
                retainMode,
                ttl,
                resourceKey,
                attributes);
    }

    /**
     * Builds the options for forwarding the event to another node.
     *
     * @param original the options sent by the publisher
     * @param details the {@code EVENT.Details}
     * @param publishedMicros the publication time, used only for retained events
     */
    Dict forwarded(Dict original, Dict details, long publishedMicros) {
        if (details.isEmpty()
                && !retain()
                && resourceKey == null
                && filter == SubscriberFilter.ALL) {
            return Dict.EMPTY;
        }
        var options = new LinkedHashMap<String, Object>();
        for (Map.Entry<String, Object> option : original.asMap().entrySet()) {
            if (FORWARDED.contains(option.getKey())
                    || SubscriberFilter.isFilterOption(option.getKey())) {
                options.put(option.getKey(), option.getValue());
            }
        }
        if (retain()) {
            options.put(PUBLISHED, publishedMicros);
        }
        if (!details.isEmpty()) {
            options.put(DETAILS, details.asMap());
        }
        return Dict.of(options);
    }

    private static RetainMode parseRetainMode(Dict options, Duration ttl) {
        boolean clears = options.bool(RETAINED_CLEAR, false);
        if (!options.bool(RETAIN, false)) {
            return RetainMode.NONE;
        }
        if (clears) {
            return RetainMode.CLEAR;
        }
        return ttl.isZero() ? RetainMode.INDEFINITE : RetainMode.EXPIRING;
    }

    private static Duration parseTtl(Dict options) {
        long seconds = options.integer(RETAINED_TTL, 0);
        if (seconds < 0 || seconds > Integer.MAX_VALUE) {
            throw new InvalidOptionException(
                    RETAINED_TTL,
                    seconds,
                    "seconds up to " + Integer.MAX_VALUE + ", or 0 for no expiry");
        }
        return Duration.ofSeconds(seconds);
    }
}
