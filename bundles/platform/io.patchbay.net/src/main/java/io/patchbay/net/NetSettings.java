package io.patchbay.net;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

import java.time.Duration;

/** The settings of {@link EventLoops}. */
@SettingsFile(pid = EventLoops.PID)
@Description("Network I/O for all listeners.")
record NetSettings(
        @Setting(key = "io.threads", byDefault = "0", max = "1024", restart = true)
                @Description(
                        "Number of event loop threads. 0 means one per processor. At most one"
                                + " is started per 15 MiB of heap.")
                int threads,
        @Setting(key = "io.transport", byDefault = "auto", restart = true)
                @Description(
                        "I/O transport: `epoll`, `nio`, or `auto` for epoll where it is"
                                + " available.")
                Transport transport,
        @Setting(key = "unauthenticated.limit", byDefault = "0B", restart = true)
                @Description(
                        "Memory that all unauthenticated clients share, at least 1MiB. 0"
                                + " means one sixth of the maximum heap size, or of the direct memory"
                                + " limit if that is lower.")
                long unauthenticatedBytes,
        @Setting(key = "dead.peer.timeout", byDefault = "40s", max = "1h", restart = true)
                @Description(
                        "Time after which an unreachable TCP peer is disconnected. 0 uses"
                                + " the operating system's settings.")
                Duration deadPeerTimeout) {

    enum Transport {
        AUTO,
        EPOLL,
        NIO
    }

    NetSettings {
        require(
                unauthenticatedBytes == 0 || unauthenticatedBytes >= 1 << 20,
                "unauthenticated.limit",
                "0, or at least 1MiB");
    }
}
