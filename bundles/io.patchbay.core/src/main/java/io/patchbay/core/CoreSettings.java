package io.patchbay.core;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;

/**
 * The validated configuration of the router core.
 *
 * @param shutdownGrace how long in-flight calls may take to complete during shutdown
 * @param sendsGoodbyeOnShutdown whether a restart is announced with GOODBYE
 * @param channelLimits the limits of proxy sessions for other nodes
 * @param prefersLocalCallees whether to prefer local callees when the invocation policy allows it
 * @param defaultRealm the realm of clients whose HELLO names none, or {@code null}
 */
record CoreSettings(
        SessionLimits limits,
        Duration shutdownGrace,
        boolean sendsGoodbyeOnShutdown,
        SessionLimits channelLimits,
        boolean prefersLocalCallees,
        @Nullable Uri defaultRealm) {
    static final CoreSettings DEFAULT = of(Map.of());

    /**
     * Parses and validates component properties.
     *
     * @throws io.patchbay.api.config.ConfigException if a value is invalid; the message names the
     *     file, key, value and constraint
     */
    static CoreSettings of(Map<String, ?> properties) {
        ConfigReader settings = ComponentConfig.read(Router.PID, Router.Config.class, properties);
        SessionLimits limits = limits(settings);
        return new CoreSettings(
                limits,
                millis(settings, "shutdown.grace.ms", 0),
                settings.getBoolean("shutdown.goodbye"),
                limits.withOutboundBytes(number(settings, "peer.outbound.limit.bytes", 4096)),
                settings.getChoice("calls.balancing.scope", "cluster", "node").equals("node"),
                defaultRealm(settings));
    }

    private static @Nullable Uri defaultRealm(ConfigReader settings) {
        String name = settings.getString("default.realm", "");
        if (name.isEmpty()) {
            return null;
        }
        if (!Uri.of(name).isValid(UriRule.LOOSE)) {
            throw settings.invalid("default.realm", "a realm URI");
        }
        return Uri.of(name);
    }

    private static SessionLimits limits(ConfigReader settings) {
        return new SessionLimits(
                millis(settings, "hello.timeout.ms", 1),
                millis(settings, "goodbye.timeout.ms", 1),
                number(settings, "outbound.limit.bytes", 4096),
                millis(settings, "slow.consumer.timeout.ms", 1),
                number(settings, "calls.pending.max", 1),
                number(settings, "call.timeout.ms", 0),
                number(settings, "call.timeout.max.ms", 0),
                number(settings, "subscriptions.max", 1),
                number(settings, "registrations.max", 1),
                number(settings, "connections.max", 1),
                settings.getChoice("request.ids", "strict", "loose").equals("strict"));
    }

    private static Duration millis(ConfigReader settings, String key, int min) {
        return Duration.ofMillis(number(settings, key, min));
    }

    private static int number(ConfigReader settings, String key, int min) {
        return settings.getInt(key, min, Integer.MAX_VALUE);
    }
}
