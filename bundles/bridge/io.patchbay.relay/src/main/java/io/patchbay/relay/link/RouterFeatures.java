package io.patchbay.relay.link;

import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.OpaquePayload;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The features that a router has announced. A relay uses no others, because the router would ignore
 * the option or end the session. Immutable.
 */
final class RouterFeatures {
    /** Those of the local router, whose realms do not restrict its own sessions. */
    static final RouterFeatures ALL = new RouterFeatures(null, true);

    private final @Nullable Dict roles;
    private final boolean hasRelayOptions;

    private RouterFeatures(@Nullable Dict roles, boolean hasRelayOptions) {
        this.roles = roles;
        this.hasRelayOptions = hasRelayOptions;
    }

    /** Reads the features from {@code WELCOME.Details}. */
    static RouterFeatures of(Dict welcome) {
        return new RouterFeatures(welcome.dict("roles"), welcome.has(RelayOptions.REQUEST));
    }

    boolean hasBroker(String feature) {
        return has("broker", feature);
    }

    boolean hasDealer(String feature) {
        return has("dealer", feature);
    }

    /** Returns whether the router can send and take copies of retained events. */
    boolean copiesRetainedEvents() {
        return hasRelayOptions && hasBroker("event_retention");
    }

    /** Nexus and Bondy have passthru mode, but only Patchbay includes opaque payloads in it. */
    private boolean acceptsPayload(String role, Dict options) {
        boolean hasPassthru = has(role, "payload_passthru_mode");
        if (ForwardingOptions.isPassthru(options) && !hasPassthru) {
            return false;
        }
        return !OpaquePayload.isAnnounced(options)
                || has(role, "payload_transparency")
                || (hasRelayOptions && hasPassthru);
    }

    private boolean has(String role, String feature) {
        return roles == null
                || (roles.get(role) instanceof Map<?, ?> details
                        && details.get("features") instanceof Map<?, ?> features
                        && Boolean.TRUE.equals(features.get(feature)));
    }

    /**
     * Returns the options of a PUBLISH for this router, or {@code null} if the router would deliver
     * the event to the wrong subscribers or in the wrong form.
     */
    @Nullable Dict adaptPublish(Dict options) {
        if (!acceptsPayload("broker", options)) {
            return null;
        }
        if (ForwardingOptions.hasSubscriberList(options)
                && !hasBroker("subscriber_blackwhite_listing")) {
            return null;
        }
        return options.has("rkey") && !hasBroker("sharded_subscription")
                ? options.without("rkey")
                : options;
    }

    /** Returns the options of a CALL for this router, or {@code null} if it cannot honor them. */
    @Nullable Dict adaptCall(Dict options) {
        if (!acceptsResponse(options)
                || lacks("progressive_call_invocations", options, "progress")
                || lacks("sharded_registration", options, "runmode")) {
            return null;
        }
        // The caller's router enforces the timeout, and progressive results are optional.
        Dict adapted =
                lacks("call_timeout", options, "timeout") ? options.without("timeout") : options;
        return lacks("progressive_call_results", adapted, "receive_progress")
                ? adapted.without("receive_progress")
                : adapted;
    }

    /** Returns whether the router accepts a YIELD or ERROR with these options. */
    boolean acceptsResponse(Dict options) {
        return acceptsPayload("dealer", options);
    }

    private boolean lacks(String feature, Dict options, String option) {
        return options.has(option) && !hasDealer(feature);
    }

    /**
     * Returns the closest invocation policy that the router knows. Crossbar ends the session on a
     * policy that the specification does not define. The routers that have such policies are those
     * that shard registrations.
     */
    String adaptPolicy(String invoke) {
        if (!hasDealer("shared_registration")) {
            return MirroredEntry.SINGLE;
        }
        return switch (invoke) {
            case MirroredEntry.SINGLE, "first", "last", "random", "roundrobin" -> invoke;
            default -> hasDealer("sharded_registration") ? invoke : "roundrobin";
        };
    }
}
