package io.patchbay.cluster.config;

import io.netty.handler.ssl.ClientAuth;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.TlsSettings;
import io.patchbay.net.TrustedProxies;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The validated cluster configuration.
 *
 * @param cluster the cluster name, identical on all nodes
 * @param address the address advertised to other nodes
 * @param quorum the quorum that this node must reach to serve clients
 * @param evictionTimeout the time after which an unreachable node is evicted; 0 = never
 * @param discoveryTimeout the time after which the node serves standalone if no seed responds
 * @param forceBootstrap whether a cluster may be initialized although seeds are unreachable
 */
public record ClusterSettings(
        String cluster,
        Optional<ListenerSettings> listener,
        String address,
        SeedList seeds,
        LinkSettings links,
        Quorum quorum,
        Duration evictionTimeout,
        Duration discoveryTimeout,
        boolean forceBootstrap) {

    /**
     * The condition for serving clients.
     *
     * @param nodes the minimum number of reachable nodes, including this one
     * @param gracePeriod how long the count may stay below the minimum
     */
    public record Quorum(int nodes, Duration gracePeriod) {}

    public static final int DEFAULT_PORT = 18_086;

    private static final int MAX_PORT = 65_535;
    private static final int DAY_MS = 86_400_000;
    private static final int MAX_RESUME_MS = 600_000;
    private static final int MIN_MESSAGE = 1 << 16;
    private static final int MAX_MESSAGE = 1 << 28;
    private static final int MAX_CONNECTIONS = 10_000;
    private static final int MAX_NODES = 1_000;

    /**
     * Parses and validates the configuration.
     *
     * @param base the directory against which relative paths are resolved
     * @throws ConfigException if a value is invalid
     */
    public static ClusterSettings of(ConfigReader settings, Path base) {
        int port = settings.getInt("port", -1, MAX_PORT);
        return new ClusterSettings(
                settings.getString("cluster.name"),
                port < 0 ? Optional.empty() : Optional.of(listener(settings, port, base)),
                port < 0
                        ? ""
                        : advertisedAddress(settings, HostPortFormat.localInterfaceAddresses()),
                seeds(settings, base),
                new LinkSettings(
                        settings.getInt("message.limit.bytes", MIN_MESSAGE, MAX_MESSAGE),
                        settings.getLong("queue.limit.bytes", MIN_MESSAGE, Long.MAX_VALUE),
                        millis(settings, "heartbeat.interval.ms"),
                        millis(settings, "heartbeat.timeout.ms"),
                        Duration.ofMillis(settings.getInt("resume.timeout.ms", 0, MAX_RESUME_MS)),
                        settings.getLong("resume.buffer.bytes", 0, Long.MAX_VALUE)),
                new Quorum(
                        settings.getInt("nodes.min", 0, MAX_NODES),
                        millis(settings, "nodes.min.timeout.ms")),
                Duration.ofSeconds(
                        settings.getInt("node.eviction.timeout.s", 0, Integer.MAX_VALUE)),
                Duration.ofMillis(settings.getInt("discovery.timeout.ms", 0, DAY_MS)),
                settings.getBoolean("bootstrap.force"));
    }

    /** Returns a copy with other seeds. */
    public ClusterSettings withSeeds(SeedList newSeeds) {
        return new ClusterSettings(
                cluster,
                listener,
                address,
                newSeeds,
                links,
                quorum,
                evictionTimeout,
                discoveryTimeout,
                forceBootstrap);
    }

    private static SeedList seeds(ConfigReader settings, Path base) {
        List<String> entries = settings.getStringList("seeds");
        if (!entries.stream().allMatch(SeedList::isValid)) {
            throw settings.invalid(
                    "seeds", "a comma-separated list of host, host:port, srv:NAME or file:PATH");
        }
        return new SeedList(entries, DEFAULT_PORT, base);
    }

    /**
     * Returns the advertised address, which defaults to the listen address.
     *
     * @param localAddresses the addresses of this machine
     */
    public static String advertisedAddress(ConfigReader settings, List<String> localAddresses) {
        String configured = settings.getString("advertised.address");
        if (!configured.isEmpty()) {
            return configured;
        }
        String host = settings.getString("host");
        if (!resolve(settings, host).isAnyLocalAddress()) {
            return host;
        }
        if (localAddresses.size() == 1) {
            return localAddresses.getFirst();
        }
        throw settings.invalid(
                "advertised.address",
                "one of %s to advertise to other nodes, because host is %s"
                        .formatted(localAddresses, host));
    }

    private static Duration millis(ConfigReader settings, String key) {
        return Duration.ofMillis(settings.getInt(key, 1, DAY_MS));
    }

    private static ListenerSettings listener(ConfigReader settings, int port, Path base) {
        Optional<TlsSettings> tls = tls(settings, base);
        String host = settings.getString("host");
        if (tls.isEmpty() && !resolve(settings, host).isLoopbackAddress()) {
            throw settings.invalid(
                    "host",
                    "a loopback address, because tls.certificate.file is not set;"
                            + " create certificates with `bin/patchbay cluster ca` and"
                            + " `bin/patchbay cluster cert`");
        }
        return new ListenerSettings(
                "cluster",
                settings.source(),
                host,
                OptionalInt.of(ListenerSettings.applyPortOffset(port)),
                Optional.empty(),
                Set.of(),
                128,
                MAX_CONNECTIONS,
                0,
                tls,
                TrustedProxies.NONE,
                false);
    }

    private static InetAddress resolve(ConfigReader settings, String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw settings.invalid("host", "an address of this machine");
        }
    }

    /** Returns the mutual TLS settings. Both sides must present a certificate from the same CA. */
    private static Optional<TlsSettings> tls(ConfigReader settings, Path base) {
        Optional<Path> certificate = settings.getPath("tls.certificate.file");
        if (certificate.isEmpty()) {
            for (String key : List.of("tls.key.file", "tls.client.ca.file")) {
                if (settings.getPath(key).isPresent()) {
                    throw settings.invalid(
                            "tls.certificate.file", "a PEM file, because " + key + " is set");
                }
            }
            return Optional.empty();
        }
        return Optional.of(
                new TlsSettings(
                        base.resolve(certificate.get()),
                        base.resolve(required(settings, "tls.key.file")),
                        Optional.of(base.resolve(required(settings, "tls.client.ca.file"))),
                        ClientAuth.REQUIRE,
                        List.of("TLSv1.3")));
    }

    private static Path required(ConfigReader settings, String key) {
        String expected = "a PEM file, because tls.certificate.file is set";
        return settings.getPath(key).orElseThrow(() -> settings.invalid(key, expected));
    }
}
