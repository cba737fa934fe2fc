package io.patchbay.net;

import io.patchbay.api.config.ConfigException;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The complete settings of a {@link SocketListener}.
 *
 * @param name the name shown to operators, such as {@code rawsocket-default}
 * @param source the configuration file name, for error messages
 * @param host the address to bind; {@code 0.0.0.0} for all interfaces
 * @param port the TCP port; 0 for any free port, empty to disable TCP
 * @param unixPath the path of an additional Unix domain socket
 * @param unixPermissions the file permissions of that socket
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
        ConnectionLimits limits,
        Optional<TlsSettings> tls,
        TrustedProxies proxies,
        boolean proxyProtocol) {

    /**
     * Interprets the setting {@code port}. The system property {@code patchbay.port.offset} is
     * added to a positive one, so that several routers can run on one machine with the same
     * configuration.
     */
    public static OptionalInt tcpPort(int configured) {
        if (configured < 0) {
            return OptionalInt.empty();
        }
        int offset = configured == 0 ? 0 : Integer.getInteger("patchbay.port.offset", 0);
        return OptionalInt.of(configured + offset);
    }

    /** Returns the parent of {@code etc/}, which is not the router's working directory. */
    public static Path baseDirectory() {
        return Path.of(System.getProperty("patchbay.base", ""));
    }

    /** Returns the addresses of the sockets as they are configured, without resolving the host. */
    List<SocketAddress> addresses() {
        var addresses = new ArrayList<SocketAddress>();
        if (port.orElse(0) > 65_535) {
            throw invalid("port", port.getAsInt(), "at most 65535, including the port offset");
        }
        port.ifPresent(number -> addresses.add(InetSocketAddress.createUnresolved(host, number)));
        unixPath.ifPresent(path -> addresses.add(UnixDomainSocketAddress.of(path)));
        return addresses;
    }

    /** Returns whether sockets that were bound with the other settings also satisfy these. */
    boolean hasSameSockets(ListenerSettings other) {
        return addresses().equals(other.addresses())
                && name.equals(other.name)
                && tls.isPresent() == other.tls.isPresent()
                && limits.backlog() == other.limits.backlog()
                && unixPermissions.equals(other.unixPermissions);
    }

    ConfigException invalid(String key, Object value, String expectation) {
        return new ConfigException(source, key, value, expectation);
    }
}
