package io.patchbay.relay.link;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The features that a router has announced. A relay uses no others, because the router would ignore
 * the option or end the session. Immutable.
 */
final class RouterFeatures {
    /** Those of the local router, whose realms do not restrict its own sessions. */
    static final RouterFeatures ALL = new RouterFeatures(null);

    private final @Nullable Dict roles;

    private RouterFeatures(@Nullable Dict roles) {
        this.roles = roles;
    }

    /** Reads the features from {@code WELCOME.Details}. */
    static RouterFeatures of(Dict welcome) {
        return new RouterFeatures(welcome.dict("roles"));
    }

    boolean hasBroker(String feature) {
        return has("broker", feature);
    }

    boolean hasDealer(String feature) {
        return has("dealer", feature);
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
        if (ForwardingOptions.isPassthru(options) && !hasBroker("payload_passthru_mode")) {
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
        return !ForwardingOptions.isPassthru(options) || hasDealer("payload_passthru_mode");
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
