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
        SessionLimits limits,
        @Setting(key = "shutdown.grace", byDefault = "5s")
                @Description("Time to wait for in-flight calls during shutdown.")
                Duration shutdownGrace,
        @Setting(key = "shutdown.goodbye", byDefault = "false")
                @Description(
                        "Whether sessions get GOODBYE when the router, a listener or a"
                                + " bundle stops. AutobahnJS and Wampy do not reconnect after it.")
                boolean sendsGoodbyeOnShutdown,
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
}
