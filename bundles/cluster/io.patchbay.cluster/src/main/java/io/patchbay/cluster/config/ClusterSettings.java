package io.patchbay.cluster.config;

import static io.patchbay.api.config.SettingsBinder.require;

import io.netty.handler.ssl.ClientAuth;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.net.ConnectionLimits;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.TlsFiles;
import io.patchbay.net.TlsSettings;
import io.patchbay.net.TrustedProxies;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The settings of the cluster listener and of this node's membership. */
@SettingsFile(pid = ClusterSettings.PID)
@Description(
        "Cluster membership; see docs/guides/clustering.md. A change of the address closes"
                + " and reopens the links, which loses events between nodes.")
public record ClusterSettings(
        @Setting(key = "node.name", restart = true)
                @Description("Unique, stable name of this node. If empty, the host name is used.")
                Optional<String> nodeName,
        @Setting(key = "cluster.name", byDefault = "patchbay", restart = true)
                @Description("Cluster name, which must be the same on all nodes.")
                String cluster,
        @Setting(key = "seeds")
                @Description(
                        "Comma-separated seed nodes: `HOST`, `HOST:PORT`, `srv:NAME` or"
                                + " `srv:NAME@SERVER` (DNS SRV record), or `file:PATH` (one seed per line)."
                                + " One reachable seed is sufficient to join a cluster. A new cluster is"
                                + " initialized only when all seeds are reachable.")
                List<String> seeds,
        @Setting(key = "host", byDefault = "127.0.0.1")
                @Description(
                        "Address to listen on. An address other than loopback requires TLS"
                                + " certificates; create them with `bin/patchbay cluster`.")
                String host,
        @Setting(key = "port", byDefault = "18086", min = "-1", max = "65535")
                @Description(
                        "TCP port. 0 selects a free port, which is logged; -1 disables"
                                + " clustering.")
                int port,
        @Setting(key = "advertised.address")
                @Description(
                        "`HOST` or `HOST:PORT` at which other nodes reach this node. If empty,"
                                + " the listen address is used. Required if `host` is `0.0.0.0` and the"
                                + " machine has several addresses.")
                Optional<String> advertisedAddress,
        @Setting(key = "discovery.timeout", byDefault = "30s")
                @Description(
                        "Time after which a node that has data but reaches no seed serves clients"
                                + " on its own. Discovery continues.")
                Duration discoveryTimeout,
        @Setting(key = "bootstrap.force", byDefault = "false")
                @Description(
                        "Whether empty nodes initialize a new cluster although a seed is"
                                + " unreachable. Set it on one node, only if no unreachable node holds data,"
                                + " and remove it afterwards.")
                boolean forceBootstrap,
        Quorum quorum,
        @Setting(key = "node.eviction.timeout", byDefault = "0", max = "3650d")
                @Description(
                        "Time after which an unreachable node is removed, as by `patchbay cluster"
                                + " forget`. 0 means never.")
                Duration evictionTimeout,
        LinkSettings links,
        ConnectionLimits limits,
        TlsFiles tls) {

    public static final String PID = "io.patchbay.cluster";
    public static final int DEFAULT_PORT = 18_086;

    /** The condition for serving clients. */
    public record Quorum(
            @Setting(key = "nodes.min", byDefault = "0", max = "1000")
                    @Description(
                            "Number of reachable nodes, including this one, that is required to serve"
                                    + " clients. 0 means no minimum.")
                    int nodes,
            @Setting(key = "nodes.min.timeout", byDefault = "10s", min = "1ms")
                    @Description(
                            "Time that the node may stay below `nodes.min` before it stops serving"
                                    + " clients.")
                    Duration gracePeriod) {}

    public ClusterSettings {
        require(
                seeds.stream().allMatch(SeedList::isValid),
                "seeds",
                "a comma-separated list of host, host:port, srv:NAME or file:PATH");
        if (port >= 0) {
            boolean isSecure = !tls.certificates().isEmpty();
            require(
                    tls.certificates().size() <= 1,
                    "tls.certificate.file",
                    "one file, with the certificate of this node");
            require(
                    !isSecure || tls.clientCa().isPresent(),
                    "tls.client.ca.file",
                    "a PEM file, because tls.certificate.file is set");
            require(
                    isSecure || resolve(host).isLoopbackAddress(),
                    "host",
                    "a loopback address, because tls.certificate.file is not set;"
                            + " create certificates with `bin/patchbay cluster ca` and"
                            + " `bin/patchbay cluster cert`");
            if (advertisedAddress.isEmpty()) {
                advertisedAddress =
                        Optional.of(defaultAddress(host, HostPortFormat.localInterfaceAddresses()));
            }
        }
    }

    /** Returns the address to advertise, with or without a port; empty without a listener. */
    public String address() {
        return advertisedAddress.orElse("");
    }

    /**
     * Returns the address at which other nodes reach a listener that is bound to the host.
     *
     * @param localAddresses the addresses of this machine
     */
    public static String defaultAddress(String host, List<String> localAddresses) {
        if (!resolve(host).isAnyLocalAddress()) {
            return host;
        }
        String expected = "one of %s to advertise to other nodes, because host is %s";
        require(
                localAddresses.size() == 1,
                "advertised.address",
                expected.formatted(localAddresses, host));
        return localAddresses.getFirst();
    }

    private static InetAddress resolve(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new ConfigException(PID + ".cfg", "host", host, "an address of this machine");
        }
    }

    /** Returns the settings of the listener. With TLS, both nodes must present a certificate. */
    public ListenerSettings listener() {
        Optional<TlsSettings> mutualTls =
                tls.with(ClientAuth.REQUIRE, List.of("TLSv1.3"), List.of());
        return new ListenerSettings(
                "cluster",
                PID + ".cfg",
                host,
                ListenerSettings.tcpPort(port),
                Optional.empty(),
                Set.of(),
                limits,
                port < 0 ? Optional.empty() : mutualTls,
                TrustedProxies.NONE,
                false);
    }
}
