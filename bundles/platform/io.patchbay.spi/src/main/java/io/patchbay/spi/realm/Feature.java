package io.patchbay.spi.realm;

import java.util.List;
import java.util.Locale;

/**
 * The Advanced Profile features of the router, named as in WELCOME. A realm can disable them.
 * Specification: "Feature Announcement".
 */
public enum Feature {
    /**
     * If disabled, requests to retain events or to receive retained events are ignored, not
     * rejected.
     */
    EVENT_RETENTION("broker"),
    EVENT_HISTORY("broker"),
    PATTERN_BASED_SUBSCRIPTION("broker"),
    PUBLISHER_IDENTIFICATION("broker"),
    PUBLISHER_EXCLUSION("broker"),
    SUBSCRIBER_BLACKWHITE_LISTING("broker"),
    SHARDED_SUBSCRIPTION("broker"),
    CALL_CANCELING("dealer"),
    CALL_REROUTE("dealer"),
    CALL_TIMEOUT("dealer"),
    CALLER_IDENTIFICATION("dealer"),
    PATTERN_BASED_REGISTRATION("dealer"),
    PROGRESSIVE_CALL_INVOCATIONS("dealer"),
    PROGRESSIVE_CALL_RESULTS("dealer"),
    SHARDED_REGISTRATION("dealer"),
    SHARED_REGISTRATION("dealer"),
    PAYLOAD_PASSTHRU_MODE("broker", "dealer"),
    SESSION_META_API("broker", "dealer"),
    TESTAMENT_META_API("dealer"),
    REGISTRATION_META_API("dealer"),
    REGISTRATION_REVOCATION("dealer"),
    SUBSCRIPTION_META_API("broker"),
    SUBSCRIPTION_REVOCATION("broker");

    private final String wireName = name().toLowerCase(Locale.ROOT);
    private final List<String> roles;

    Feature(String... roles) {
        this.roles = List.of(roles);
    }

    /** Returns the feature name used in WELCOME. */
    public String wireName() {
        return wireName;
    }

    /** Returns the router roles that announce this feature. */
    public List<String> roles() {
        return roles;
    }
}
