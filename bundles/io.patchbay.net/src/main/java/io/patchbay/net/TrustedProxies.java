package io.patchbay.net;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.net.Cidr;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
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
     * Parses a setting that lists IP addresses, CIDR ranges or {@code unix}.
     *
     * @throws io.patchbay.api.config.ConfigException if an entry is invalid
     */
    static TrustedProxies of(ConfigReader settings, String key) {
        List<String> entries = settings.getStringList(key);
        try {
            return new TrustedProxies(
                    entries.stream().filter(entry -> !entry.equals(UNIX)).map(Cidr::parse).toList(),
                    entries.contains(UNIX));
        } catch (IllegalArgumentException e) {
            throw settings.invalid(key, "addresses or networks like 10.0.0.0/8, or unix");
        }
    }

    public boolean isEmpty() {
        return ranges.isEmpty() && !trustsUnixSockets;
    }

    /** Returns whether the address belongs to a trusted proxy. */
    public boolean contains(SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet)) {
            return trustsUnixSockets;
        }
        for (Cidr range : ranges) {
            if (inet.getAddress() != null && range.contains(inet.getAddress())) {
                return true;
            }
        }
        return false;
    }
}
