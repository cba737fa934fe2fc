package io.patchbay.core;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The settings of the router core. */
@SettingsFile(pid = Router.PID)
@Description(
        "Sessions and routing. Changes also apply to open sessions. See"
                + " docs/reference/limits.md.")
record CoreSettings(
        @Setting(key = "hello.timeout", byDefault = "10s", min = "1ms")
                @Description(
                        "Handshake timeout, from the first byte to WELCOME. Also the time"
                                + " for which sessions stay open after the security bundle stops.")
                Duration helloTimeout,
        @Setting(key = "goodbye.timeout", byDefault = "2s", min = "1ms")
                @Description("Time to wait for the client's reply to GOODBYE.")
                Duration goodbyeTimeout,
        @Setting(key = "shutdown.grace", byDefault = "5s")
                @Description("Time to wait for in-flight calls during shutdown.")
                Duration shutdownGrace,
        @Setting(key = "shutdown.goodbye", byDefault = "false")
                @Description(
                        "Whether sessions get GOODBYE when the router, a listener or a"
                                + " bundle stops. AutobahnJS and Wampy do not reconnect after it.")
                boolean sendsGoodbyeOnShutdown,
        @Setting(key = "outbound.limit", byDefault = "4MiB", min = "4KiB")
                @Description(
                        "Outbound queue capacity per client, excluding its largest message."
                                + " Applies while the memory budget has room.")
                int outboundBytes,
        @Setting(key = "slow.consumer.timeout", byDefault = "10s", min = "1ms")
                @Description(
                        "Time after which a client that is above the outbound limit and"
                                + " reads nothing is disconnected.")
                Duration slowConsumerTimeout,
        @Setting(key = "calls.pending.max", byDefault = "100000", min = "1")
                @Description(
                        "Maximum number of pending calls, and of pending invocations, per"
                                + " session.")
                int maxPendingCalls,
        @Setting(key = "call.timeout", byDefault = "0")
                @Description("Timeout for calls without a `timeout` option. 0 means no timeout.")
                Duration callTimeout,
        @Setting(key = "call.timeout.max", byDefault = "0")
                @Description(
                        "Upper limit for the timeout of all calls, including those without"
                                + " one. 0 means no limit.")
                Duration maxCallTimeout,
        @Setting(key = "subscriptions.max", byDefault = "200000", min = "1")
                @Description("Maximum number of subscriptions per session.")
                int maxSubscriptions,
        @Setting(key = "registrations.max", byDefault = "200000", min = "1")
                @Description("Maximum number of registrations per session.")
                int maxRegistrations,
        @Setting(key = "connections.max", byDefault = "1000000", min = "1")
                @Description("Maximum number of client connections over all transports.")
                int maxConnections,
        @Setting(key = "peer.outbound.limit", byDefault = "16MiB", min = "4KiB")
                @Description(
                        "Like `outbound.limit`, for each channel to another node. Keep the"
                                + " cluster's `queue.limit` above 17 times this plus the largest"
                                + " message.")
                int peerOutboundBytes,
        @Setting(key = "calls.balancing.scope", byDefault = "cluster")
                @Description(
                        "Callees among which shared registrations balance calls: all in the"
                                + " `cluster`, or those on this `node` if there are any.")
                BalancingScope balancingScope,
        @Setting(key = "request.ids", byDefault = "loose")
                @Description(
                        "`loose` accepts any valid request ID that is not in use. `strict`"
                                + " requires sequential IDs, as the specification does.")
                RequestIds requestIds,
        @Setting(key = "default.realm")
                @Description(
                        "Realm of clients whose HELLO has a null realm; its dynamic"
                                + " authenticator may choose another. If empty, such clients are"
                                + " rejected.")
                Optional<Uri> defaultRealm) {

    static final CoreSettings DEFAULT = SettingsBinder.bind(CoreSettings.class, Map.of());

    enum BalancingScope {
        CLUSTER,
        NODE
    }

    enum RequestIds {
        STRICT,
        LOOSE
    }

    SessionLimits limits() {
        return new SessionLimits(
                helloTimeout,
                goodbyeTimeout,
                outboundBytes,
                slowConsumerTimeout,
                maxPendingCalls,
                (int) callTimeout.toMillis(),
                (int) maxCallTimeout.toMillis(),
                maxSubscriptions,
                maxRegistrations,
                maxConnections,
                requestIds == RequestIds.STRICT);
    }
}
