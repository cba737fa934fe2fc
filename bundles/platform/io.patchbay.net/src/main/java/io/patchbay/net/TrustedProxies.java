package io.patchbay.net;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.spi.transport.Cidr;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses of trusted proxies. Immutable.
 *
 * @param ranges the trusted IP address ranges
 * @param trustsUnixSockets whether all Unix domain socket peers are trusted
 */
public record TrustedProxies(List<Cidr> ranges, boolean trustsUnixSockets) {
    public static final TrustedProxies NONE = new TrustedProxies(List.of(), false);

    private static final String UNIX = "unix";

    /**
     * Parses the IP addresses, CIDR ranges and {@code unix} of the setting {@code proxy.trusted}.
     */
    static TrustedProxies parse(List<String> entries) {
        var ranges = new ArrayList<Cidr>();
        for (String entry : entries) {
            try {
                if (!entry.equals(UNIX)) {
                    ranges.add(Cidr.parse(entry));
                }
            } catch (IllegalArgumentException e) {
                require(false, "proxy.trusted", "addresses or networks like 10.0.0.0/8, or unix");
            }
        }
        return new TrustedProxies(List.copyOf(ranges), entries.contains(UNIX));
    }

    public boolean isEmpty() {
        return ranges.isEmpty() && !trustsUnixSockets;
    }

    /** Returns whether the address belongs to a trusted proxy. */
    public boolean contains(SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet)) {
            return trustsUnixSockets;
        }
        return inet.getAddress() != null
                && ranges.stream().anyMatch(range -> range.contains(inet.getAddress()));
    }
}
