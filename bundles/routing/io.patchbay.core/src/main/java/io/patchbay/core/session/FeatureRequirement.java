package io.patchbay.core.session;

import static io.patchbay.spi.realm.Feature.CALLER_IDENTIFICATION;
import static io.patchbay.spi.realm.Feature.CALL_CANCELING;
import static io.patchbay.spi.realm.Feature.CALL_TIMEOUT;
import static io.patchbay.spi.realm.Feature.PATTERN_BASED_REGISTRATION;
import static io.patchbay.spi.realm.Feature.PATTERN_BASED_SUBSCRIPTION;
import static io.patchbay.spi.realm.Feature.PROGRESSIVE_CALL_INVOCATIONS;
import static io.patchbay.spi.realm.Feature.PROGRESSIVE_CALL_RESULTS;
import static io.patchbay.spi.realm.Feature.PUBLISHER_EXCLUSION;
import static io.patchbay.spi.realm.Feature.PUBLISHER_IDENTIFICATION;
import static io.patchbay.spi.realm.Feature.SHARDED_REGISTRATION;
import static io.patchbay.spi.realm.Feature.SHARDED_SUBSCRIPTION;
import static io.patchbay.spi.realm.Feature.SHARED_REGISTRATION;
import static io.patchbay.spi.realm.Feature.SUBSCRIBER_BLACKWHITE_LISTING;

import io.patchbay.spi.realm.Feature;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.OpaquePayload;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A message or option that requires a feature. Progressive call invocations are not listed: the
 * dealer treats their unsupported use as a protocol violation.
 *
 * @param type the message type
 * @param option the option that requires the feature, or {@code null} if the message itself does
 * @param defaultValue the option value that does not require the feature
 */
record FeatureRequirement(Feature feature, int type, @Nullable String option, Object defaultValue) {
    private static final List<FeatureRequirement> ALL =
            List.of(
                    option(PATTERN_BASED_SUBSCRIPTION, Message.SUBSCRIBE, "match", "exact"),
                    option(SHARDED_SUBSCRIPTION, Message.SUBSCRIBE, "nkey", ""),
                    option(SHARDED_SUBSCRIPTION, Message.PUBLISH, "rkey", ""),
                    option(PUBLISHER_IDENTIFICATION, Message.PUBLISH, "disclose_me", false),
                    option(PUBLISHER_EXCLUSION, Message.PUBLISH, "exclude_me", true),
                    list("exclude"),
                    list("exclude_authid"),
                    list("exclude_authrole"),
                    list("eligible"),
                    list("eligible_authid"),
                    list("eligible_authrole"),
                    new FeatureRequirement(CALL_CANCELING, Message.CANCEL, null, false),
                    option(CALL_TIMEOUT, Message.CALL, "timeout", 0L),
                    option(CALL_TIMEOUT, Message.REGISTER, "forward_timeout", false),
                    option(CALLER_IDENTIFICATION, Message.CALL, "disclose_me", false),
                    option(CALLER_IDENTIFICATION, Message.REGISTER, "disclose_caller", false),
                    option(PATTERN_BASED_REGISTRATION, Message.REGISTER, "match", "exact"),
                    option(PROGRESSIVE_CALL_RESULTS, Message.CALL, "receive_progress", false),
                    option(SHARDED_REGISTRATION, Message.CALL, "runmode", false),
                    option(
                            Feature.PAYLOAD_PASSTHRU_MODE,
                            Message.CALL,
                            OpaquePayload.ALGORITHM,
                            false),
                    option(
                            Feature.PAYLOAD_PASSTHRU_MODE,
                            Message.PUBLISH,
                            OpaquePayload.ALGORITHM,
                            false),
                    option(SHARED_REGISTRATION, Message.REGISTER, "invoke", "single"));

    private static final List<String> ROLES = List.of("broker", "dealer");

    private static FeatureRequirement option(
            Feature feature, int type, String option, Object defaultValue) {
        return new FeatureRequirement(feature, type, option, defaultValue);
    }

    /** Defines a subscriber list option, which requires the feature regardless of its value. */
    private static FeatureRequirement list(String option) {
        return option(SUBSCRIBER_BLACKWHITE_LISTING, Message.PUBLISH, option, false);
    }

    /**
     * Returns the disabled features plus those that depend on them. Progressive calls and results
     * require call canceling.
     *
     * <p>Specification: Advanced Profile, "Progressive Call Results" and "Progressive Call
     * Invocations".
     */
    static Set<Feature> withDependents(Set<Feature> disabled) {
        if (!disabled.contains(CALL_CANCELING)) {
            return disabled;
        }
        Set<Feature> result = EnumSet.copyOf(disabled);
        result.add(PROGRESSIVE_CALL_RESULTS);
        result.add(PROGRESSIVE_CALL_INVOCATIONS);
        return result;
    }

    /** Returns the first of the given features that the message requires, or {@code null}. */
    static @Nullable Feature findRequested(Set<Feature> features, int messageType, Dict options) {
        for (FeatureRequirement use : ALL) {
            if (use.type == messageType
                    && features.contains(use.feature)
                    && use.isRequested(options)) {
                return use.feature;
            }
        }
        return null;
    }

    private boolean isRequested(Dict options) {
        Object value = option == null ? "" : options.get(option);
        return value != null && !value.equals(defaultValue);
    }

    /** Builds {@code WELCOME.Details.roles}, omitting the disabled features. */
    static Map<String, Object> announcedRoles(Set<Feature> disabled) {
        var announced = new HashMap<String, Object>();
        for (String role : ROLES) {
            var features = new HashMap<String, Object>();
            for (Feature feature : Feature.values()) {
                if (feature.roles().contains(role) && !disabled.contains(feature)) {
                    features.put(feature.wireName(), true);
                }
            }
            announced.put(role, Map.of("features", features));
        }
        return announced;
    }
}
