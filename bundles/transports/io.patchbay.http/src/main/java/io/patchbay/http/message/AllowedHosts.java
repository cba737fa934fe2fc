package io.patchbay.http.message;

import static io.patchbay.api.config.SettingsBinder.require;

import io.netty.util.NetUtil;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.util.List;
import java.util.Locale;

/**
 * The host names that local clients may request. A web page can resolve its own domain to a
 * loopback address (DNS rebinding), and then differs from a local client only in {@code Host}.
 * Immutable.
 *
 * @param patterns lowercase names, {@code *.domain} or {@code *}
 */
public record AllowedHosts(
        @Setting(key = "allowed.hosts")
                @Description(
                        "Comma-separated domain names that clients on the same machine may"
                                + " request without TLS, such as `example.com`, `*.example.com` or `*`. IP"
                                + " addresses, `localhost` and names without a dot are always allowed.")
                List<String> patterns) {
    private static final String ANY = "*";
    private static final String SUBDOMAINS = "*.";

    public AllowedHosts {
        patterns =
                patterns.stream()
                        .map(pattern -> withoutFinalDot(pattern.toLowerCase(Locale.ROOT)))
                        .toList();
        require(
                patterns.stream().allMatch(pattern -> pattern.matches("\\*|(\\*\\.)?\\w[\\w.-]*")),
                "allowed.hosts",
                "* or host names like example.com and *.example.com, without a port");
    }

    /** Returns whether a lowercase host without a port is allowed. */
    boolean allows(String host) {
        String name = withoutFinalDot(host);
        return !isRegistrable(host)
                || patterns.stream().anyMatch(pattern -> matches(pattern, name));
    }

    /** Returns whether a third party could control the name in the public DNS. */
    private static boolean isRegistrable(String host) {
        boolean isAddress = host.startsWith("[") || NetUtil.isValidIpV4Address(host);
        return !isAddress
                && host.contains(".")
                && !("." + withoutFinalDot(host)).endsWith(".localhost");
    }

    private static boolean matches(String pattern, String name) {
        return pattern.startsWith(SUBDOMAINS)
                ? name.endsWith(pattern.substring(1))
                : pattern.equals(ANY) || pattern.equals(name);
    }

    private static String withoutFinalDot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }
}
