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
 * @param retain whether to retain the event for later subscribers
 * @param ttlNanos the time to live of the retained event, 0 for no expiry, or negative if it only
 *     clears older ones
 * @param resourceKey the {@code rkey} that selects the shard, or {@code null}
 * @param custom attributes passed to subscribers unchanged
 */
record PublishOptions(
        boolean acknowledge,
        boolean excludesMe,
        boolean disclosesMe,
        SubscriberFilter filter,
        boolean retain,
        long ttlNanos,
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
    private static final String RETAINED_CLEAR = "_retained_clear";

    /**
     * Retains the event without dispatching it, unless the topic has a regular retained event. Only
     * trusted sessions may use this option.
     */
    static final String RETAINED_RESTORE = "_retained_restore";

    private static final Set<String> FORWARDED =
            Set.of(RETAIN, RESOURCE_KEY, RETAINED_TTL, RETAINED_CLEAR);

    static final PublishOptions NONE =
            new PublishOptions(
                    false, true, false, SubscriberFilter.ALL, false, 0, null, Dict.EMPTY);

    /**
     * @throws InvalidOptionException if an option has an invalid value
     */
    static PublishOptions of(Dict options) {
        return options.isEmpty()
                ? NONE
                : new PublishOptions(
                        isAcknowledged(options),
                        options.bool("exclude_me", true),
                        options.bool("disclose_me", false),
                        SubscriberFilter.of(options),
                        options.bool(RETAIN, false),
                        parseTtlNanos(options),
                        options.string(RESOURCE_KEY),
                        options.custom().without(RETAINED_TTL).without(RETAINED_RESTORE));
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
                retain,
                ttlNanos,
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
        if (details.isEmpty() && !retain && resourceKey == null && filter == SubscriberFilter.ALL) {
            return Dict.EMPTY;
        }
        var options = new LinkedHashMap<String, Object>();
        for (Map.Entry<String, Object> option : original.asMap().entrySet()) {
            if (FORWARDED.contains(option.getKey())
                    || SubscriberFilter.isFilterOption(option.getKey())) {
                options.put(option.getKey(), option.getValue());
            }
        }
        if (retain) {
            options.put(PUBLISHED, publishedMicros);
        }
        if (!details.isEmpty()) {
            options.put(DETAILS, details.asMap());
        }
        return Dict.of(options);
    }

    private static long parseTtlNanos(Dict options) {
        long seconds = options.integer(RETAINED_TTL, 0);
        if (seconds < 0 || seconds > Integer.MAX_VALUE) {
            throw new InvalidOptionException(
                    RETAINED_TTL,
                    seconds,
                    "seconds up to " + Integer.MAX_VALUE + ", or 0 for no expiry");
        }
        return options.bool(RETAINED_CLEAR, false) ? -1 : Duration.ofSeconds(seconds).toNanos();
    }
}
