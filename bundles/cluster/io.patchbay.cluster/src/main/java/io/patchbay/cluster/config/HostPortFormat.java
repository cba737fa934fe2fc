package io.patchbay.cluster.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;

/** Parses and formats {@code host:port} addresses. IPv6 hosts may be enclosed in brackets. */
public final class HostPortFormat {
    private static final int MAX_PORT = 65_535;

    private HostPortFormat() {}

    public static String format(String host, int port) {
        return host.indexOf(':') < 0 || host.startsWith("[")
                ? host + ":" + port
                : "[" + host + "]:" + port;
    }

    /** Returns whether the address has a host and a valid port. */
    public static boolean isValid(String address) {
        int port = port(address);
        return port > 0 && port <= MAX_PORT && !host(address).isEmpty();
    }

    public static String host(String address) {
        String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
        return host.startsWith("[") && host.endsWith("]")
                ? host.substring(1, host.length() - 1)
                : host;
    }

    /** Returns the port, or -1 if there is none. */
    public static int port(String address) {
        try {
            return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Returns this machine's IPv4 addresses, excluding loopback and link-local ones. */
    public static List<String> localInterfaceAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(Inet4Address.class::isInstance)
                    .filter(ip -> !ip.isLoopbackAddress() && !ip.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    /** Resolves the host, which may block. Returns an unresolved address if the host is unknown. */
    public static InetSocketAddress resolve(String address) {
        return new InetSocketAddress(host(address), port(address));
    }
}
