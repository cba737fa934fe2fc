package io.patchbay.net;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.patchbay.api.config.Settings;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses of trusted proxies. Immutable.
 *
 * @param names the configured entries: IP addresses, CIDR ranges such as {@code 10.0.0.0/8}, or
 *     {@code unix} for all Unix domain socket peers
 * @param rules the subnet rules parsed from the entries
 */
public record TrustedProxies(List<String> names, List<IpSubnetFilterRule> rules) {
    public static final TrustedProxies NONE = new TrustedProxies(List.of(), List.of());

    private static final String UNIX = "unix";

    /**
     * Parses the list in the given setting.
     *
     * @throws io.patchbay.api.config.InvalidSettingException if an entry is invalid
     */
    static TrustedProxies of(Settings settings, String key) {
        var rules = new ArrayList<IpSubnetFilterRule>();
        for (String name : settings.getStringList(key)) {
            if (!name.equals(UNIX)) {
                rules.add(rule(settings, key, name));
            }
        }
        return new TrustedProxies(settings.getStringList(key), List.copyOf(rules));
    }

    private static IpSubnetFilterRule rule(Settings settings, String key, String name) {
        int slash = name.indexOf('/');
        InetAddress address =
                NetUtil.createInetAddressFromIpAddressString(
                        slash < 0 ? name : name.substring(0, slash));
        if (address != null) {
            int maxPrefix = address.getAddress().length * Byte.SIZE;
            try {
                int prefix = slash < 0 ? maxPrefix : Integer.parseInt(name.substring(slash + 1));
                return new IpSubnetFilterRule(address, prefix, IpFilterRuleType.ACCEPT);
            } catch (IllegalArgumentException e) {
                // An invalid prefix is reported below, like an invalid address.
            }
        }
        throw settings.invalid(key, "addresses or networks like 10.0.0.0/8, or unix");
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    /** Returns whether the address belongs to a trusted proxy. */
    public boolean contains(SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet)) {
            return names.contains(UNIX);
        }
        for (IpSubnetFilterRule rule : rules) {
            if (inet.getAddress() != null && rule.matches(inet)) {
                return true;
            }
        }
        return false;
    }

    /** Compares only the configured entries. */
    @Override
    public boolean equals(Object other) {
        return other instanceof TrustedProxies that && names.equals(that.names);
    }

    @Override
    public int hashCode() {
        return names.hashCode();
    }
}
