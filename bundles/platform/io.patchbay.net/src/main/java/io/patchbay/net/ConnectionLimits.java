package io.patchbay.net;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

/** The limits of a listener. A change does not affect established connections. */
public record ConnectionLimits(
        @Setting(key = "backlog", byDefault = "65535", min = "1", max = "65535")
                @Description(
                        "Maximum length of the accept queue. Linux caps it at"
                                + " `net.core.somaxconn`.")
                int backlog,
        @Setting(key = "connections.max", byDefault = "0")
                @Description(
                        "Maximum number of open connections. With 0, the listener accepts as many"
                                + " as the file descriptors and the memory budgets allow.")
                int total,
        @Setting(key = "connections.per.address.max", byDefault = "0")
                @Description(
                        "Maximum number of connections per client address or IPv6 /64 network."
                                + " Trusted proxies are exempt. 0 means no limit.")
                int perAddress) {}
