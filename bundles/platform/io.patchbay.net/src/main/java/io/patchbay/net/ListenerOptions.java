package io.patchbay.net;

import static io.patchbay.api.config.SettingsBinder.require;

import io.netty.handler.ssl.ClientAuth;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of a listener for clients, except for {@code host} and {@code port}, whose defaults
 * differ between listeners.
 */
public record ListenerOptions(
        @Setting(key = "unix.path", writable = true)
                @Description("Path of an additional Unix domain socket (Linux only).")
                Optional<Path> unixPath,
        @Setting(key = "unix.permissions", byDefault = "rw-rw----")
                @Description("File permissions of the Unix domain socket.")
                String unixPermissions,
        ConnectionLimits limits,
        @Setting(key = "proxy.trusted")
                @Description(
                        "Comma-separated addresses and CIDR ranges of the proxies that may report"
                                + " a client's address. `unix` trusts all peers of the Unix domain socket.")
                List<String> trustedProxies,
        @Setting(key = "proxy.protocol", byDefault = "false")
                @Description(
                        "Whether every connection must come from a trusted proxy and start with a"
                                + " PROXY protocol header (version 1 or 2).")
                boolean proxyProtocol,
        TlsFiles tls,
        @Setting(key = "tls.client.auth", byDefault = "none")
                @Description(
                        "Client certificate authentication: `none`, `want` (optional) or `need`"
                                + " (required).")
                ClientCertificate clientCertificate,
        @Setting(key = "tls.protocols", byDefault = "TLSv1.3,TLSv1.2")
                @Description("Comma-separated TLS versions to enable.")
                Set<String> tlsVersions) {

    /** The longest path that fits the socket address of all systems. */
    private static final int MAX_UNIX_PATH = 103;

    private static final Set<String> TLS_VERSIONS = Set.of("TLSv1.3", "TLSv1.2");

    /** Whether a client must present a certificate. */
    public enum ClientCertificate {
        NONE(ClientAuth.NONE),
        WANT(ClientAuth.OPTIONAL),
        NEED(ClientAuth.REQUIRE);

        private final ClientAuth mode;

        ClientCertificate(ClientAuth mode) {
            this.mode = mode;
        }
    }

    public ListenerOptions {
        int pathLength = unixPath.map(path -> path.toString().length()).orElse(0);
        require(
                pathLength <= MAX_UNIX_PATH,
                "unix.path",
                "at most " + MAX_UNIX_PATH + " characters");
        require(
                unixPermissions.matches("([r-][w-][x-]){3}"),
                "unix.permissions",
                "nine characters like rw-rw----");
        boolean hasProxies = !TrustedProxies.parse(trustedProxies).isEmpty();
        require(
                hasProxies || !proxyProtocol,
                "proxy.trusted",
                "the addresses of the proxies, or unix");
        require(
                !tlsVersions.isEmpty() && TLS_VERSIONS.containsAll(tlsVersions),
                "tls.protocols",
                "TLSv1.3, TLSv1.2 or both");
        boolean asksForCertificate = clientCertificate != ClientCertificate.NONE;
        TlsFiles.requireCertificate(tls.certificates(), asksForCertificate, "tls.client.auth");
        TlsFiles.requireCertificate(
                tls.certificates(), !tlsVersions.equals(TLS_VERSIONS), "tls.protocols");
        require(
                !asksForCertificate || tls.clientCa().isPresent(),
                TlsFiles.CLIENT_CA,
                "a PEM file, because tls.client.auth is enabled");
    }

    /** Rejects a listener without any socket. For the constructor of the enclosing record. */
    public void requireSocket(int port) {
        require(port >= 0 || unixPath.isPresent(), "port", "0 to 65535 when unix.path is not set");
    }

    /**
     * Completes the settings; see {@link ListenerSettings} for the parameters.
     *
     * @param alpn the protocols to offer through ALPN (RFC 7301) if TLS is enabled
     */
    public ListenerSettings toSettings(
            String name, String source, String host, int port, List<String> alpn) {
        return new ListenerSettings(
                name,
                source,
                host,
                ListenerSettings.tcpPort(port),
                unixPath,
                PosixFilePermissions.fromString(unixPermissions),
                limits,
                tls.with(clientCertificate.mode, List.copyOf(tlsVersions), alpn),
                TrustedProxies.parse(trustedProxies),
                proxyProtocol);
    }
}
