package io.patchbay.net;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The socket settings of a {@link SocketListener}. Equal settings do not require a new listener.
 *
 * @param name the name shown to operators, such as {@code rawsocket-default}
 * @param source the configuration file name, for error messages
 * @param host the address to bind; {@code 0.0.0.0} for all interfaces
 * @param port the TCP port; 0 for any free port, empty to disable TCP
 * @param unixPath the path of an additional Unix domain socket
 * @param unixPermissions the file permissions of that socket
 * @param backlog the length of the operating system's accept queue
 * @param connectionsMax the maximum number of concurrent connections; 0 for no limit
 * @param connectionsPerAddress the maximum per client address, except trusted proxies; 0 for no
 *     limit
 * @param tls the TLS settings; empty for cleartext
 * @param proxies the proxies trusted to report the client address
 * @param proxyProtocol whether every connection must come from a trusted proxy and start with a
 *     PROXY protocol header (version 1 or 2)
 */
public record ListenerSettings(
        String name,
        String source,
        String host,
        OptionalInt port,
        Optional<Path> unixPath,
        Set<PosixFilePermission> unixPermissions,
        int backlog,
        int connectionsMax,
        int connectionsPerAddress,
        Optional<TlsSettings> tls,
        TrustedProxies proxies,
        boolean proxyProtocol) {

    /** The longest path that fits the socket address of all systems. */
    private static final int MAX_UNIX_PATH = 103;

    private static final int MAX_PORT = 65_535;

    /** Returns a copy that offers the given protocols through ALPN (RFC 7301) if TLS is enabled. */
    public ListenerSettings withAlpnProtocols(List<String> protocols) {
        return with(connectionsMax, tls.map(keys -> keys.withAlpnProtocols(protocols)), proxies);
    }

    /**
     * Returns a copy with the other's connection limit and trusted proxies, which need no rebind.
     */
    ListenerSettings withAdmissionSettingsOf(ListenerSettings other) {
        return with(other.connectionsMax, tls, other.proxies);
    }

    private ListenerSettings with(
            int maxConnections, Optional<TlsSettings> tlsSettings, TrustedProxies trusted) {
        return new ListenerSettings(
                name,
                source,
                host,
                port,
                unixPath,
                unixPermissions,
                backlog,
                maxConnections,
                connectionsPerAddress,
                tlsSettings,
                trusted,
                proxyProtocol);
    }

    /**
     * Reads the keys {@code host}, {@code port}, {@code unix.path}, {@code unix.permissions},
     * {@code backlog}, {@code connections.max}, {@code connections.per.address.max}, {@code
     * proxy.*} and {@code tls.*}, which the component's configuration type must declare.
     *
     * @throws ConfigException if a value is invalid
     */
    public static ListenerSettings of(String name, ConfigReader settings) {
        int port = settings.getInt("port", -1, MAX_PORT);
        Optional<Path> unixPath = settings.getPath("unix.path");
        if (port < 0 && unixPath.isEmpty()) {
            throw settings.invalid("port", "0 to " + MAX_PORT + " when unix.path is not set");
        }
        if (unixPath.isPresent() && unixPath.get().toString().length() > MAX_UNIX_PATH) {
            throw settings.invalid("unix.path", "at most " + MAX_UNIX_PATH + " characters");
        }
        TrustedProxies proxies = TrustedProxies.of(settings, "proxy.trusted");
        boolean proxyProtocol = settings.getBoolean("proxy.protocol");
        if (proxyProtocol && proxies.isEmpty()) {
            throw settings.invalid("proxy.trusted", "the addresses of the proxies, or unix");
        }
        return new ListenerSettings(
                name,
                settings.source(),
                settings.getString("host"),
                port < 0 ? OptionalInt.empty() : OptionalInt.of(applyPortOffset(port)),
                unixPath,
                permissions(settings),
                settings.getInt("backlog", 1, MAX_PORT),
                settings.getInt("connections.max", 0, Integer.MAX_VALUE),
                settings.getInt("connections.per.address.max", 0, Integer.MAX_VALUE),
                TlsSettings.of(settings),
                proxies,
                proxyProtocol);
    }

    /**
     * Adds the system property {@code patchbay.port.offset} to a nonzero port, so that several
     * routers can run on one machine with the same configuration.
     */
    public static int applyPortOffset(int port) {
        return port == 0 ? 0 : port + Integer.getInteger("patchbay.port.offset", 0);
    }

    /**
     * Returns whether both settings use the same TCP port or socket file and cannot be bound
     * together.
     */
    public boolean collidesWith(ListenerSettings other) {
        boolean samePort = port.isPresent() && port.getAsInt() != 0 && port.equals(other.port);
        return samePort || (unixPath.isPresent() && unixPath.equals(other.unixPath));
    }

    private static Set<PosixFilePermission> permissions(ConfigReader settings) {
        try {
            return PosixFilePermissions.fromString(settings.getString("unix.permissions"));
        } catch (IllegalArgumentException e) {
            throw settings.invalid("unix.permissions", "nine characters like rw-rw----");
        }
    }
}
