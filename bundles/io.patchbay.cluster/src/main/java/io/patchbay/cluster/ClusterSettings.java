package io.patchbay.cluster;

import io.netty.handler.ssl.ClientAuth;
import io.patchbay.api.config.InvalidSetting;
import io.patchbay.api.config.Settings;
import io.patchbay.transport.netty.ListenerSettings;
import io.patchbay.transport.netty.TlsSettings;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A valid configuration.
 *
 * @param cluster the name that all nodes of the cluster have in common
 * @param address where others reach this node
 * @param minimum of nodes that this one must reach to serve clients
 * @param absence after so long a node that is gone is forgotten; 0 = never
 * @param searchTimeout after so long without an answer of any seed the node serves alone
 * @param forceBootstrap whether a cluster may be initialised although seeds are unreachable
 */
record ClusterSettings(
        String cluster,
        Optional<ListenerSettings> listener,
        String address,
        Seeds seeds,
        LinkSettings links,
        Reach.Minimum minimum,
        Duration absence,
        Duration searchTimeout,
        boolean forceBootstrap) {

    static final int PORT = 18_086;

    private static final int PORT_MAX = 65_535;
    private static final int DAY_MS = 86_400_000;
    private static final int MESSAGE_MIN = 1 << 16;
    private static final int MESSAGE_MAX = 1 << 28;
    private static final int NODES_CHANNELS_MAX = 10_000;
    private static final int NODES_MAX = 1_000;

    /**
     * @param base what relative paths begin at
     * @throws InvalidSetting naming the key that cannot be used
     */
    static ClusterSettings of(Settings settings, Path base) {
        int port = settings.integer("port", -1, PORT_MAX);
        return new ClusterSettings(
                settings.text("cluster"),
                port < 0 ? Optional.empty() : Optional.of(listener(settings, port, base)),
                port < 0 ? "" : address(settings, Addresses.ofThisMachine()),
                seeds(settings, base),
                new LinkSettings(
                        settings.integer("message.limit.bytes", MESSAGE_MIN, MESSAGE_MAX),
                        settings.number("queue.limit.bytes", MESSAGE_MIN, Long.MAX_VALUE),
                        millis(settings, "heartbeat.interval.ms"),
                        millis(settings, "heartbeat.timeout.ms")),
                new Reach.Minimum(
                        settings.integer("nodes.min", 0, NODES_MAX),
                        millis(settings, "nodes.min.timeout.ms")),
                Duration.ofSeconds(settings.integer("absence.limit.s", 0, Integer.MAX_VALUE)),
                Duration.ofMillis(settings.integer("search.timeout.ms", 0, DAY_MS)),
                settings.flag("bootstrap.force"));
    }

    /** With more places where other nodes may be. */
    ClusterSettings withSeeds(List<String> more) {
        return new ClusterSettings(
                cluster,
                listener,
                address,
                seeds.and(more),
                links,
                minimum,
                absence,
                searchTimeout,
                forceBootstrap);
    }

    /** Whether the links that there are can stay. */
    boolean differsInSeedsOnly(ClusterSettings other) {
        return equals(
                new ClusterSettings(
                        other.cluster,
                        other.listener,
                        other.address,
                        seeds,
                        other.links,
                        other.minimum,
                        other.absence,
                        other.searchTimeout,
                        other.forceBootstrap));
    }

    private static Seeds seeds(Settings settings, Path base) {
        List<String> entries = settings.list("seeds");
        if (!entries.stream().allMatch(Seeds::isValid)) {
            throw settings.invalid("seeds", "host, host:port, srv:NAME or file:PATH, by commas");
        }
        return new Seeds(entries, PORT, base);
    }

    /**
     * Where others reach this node; if nobody has said it, where it listens.
     *
     * @param own the addresses of this machine
     */
    static String address(Settings settings, List<String> own) {
        String given = settings.text("address");
        if (!given.isEmpty()) {
            return given;
        }
        String host = settings.text("host");
        if (!resolved(settings, host).isAnyLocalAddress()) {
            return host;
        }
        if (own.size() == 1) {
            return own.getFirst();
        }
        throw settings.invalid(
                "address", "one of " + own + ", where others reach this node, as host is " + host);
    }

    private static Duration millis(Settings settings, String key) {
        return Duration.ofMillis(settings.integer(key, 1, DAY_MS));
    }

    private static ListenerSettings listener(Settings settings, int port, Path base) {
        Optional<TlsSettings> tls = tls(settings, base);
        String host = settings.text("host");
        if (tls.isEmpty() && !isLoopback(settings, host)) {
            throw settings.invalid(
                    "host",
                    "a loopback address, as there is no tls.certificate.file; `bin/patchbay cluster"
                            + " ca` and `bin/patchbay cluster cert` make certificates");
        }
        return new ListenerSettings(
                "cluster",
                settings.source(),
                host,
                OptionalInt.of(ListenerSettings.moved(port)),
                Optional.empty(),
                Set.of(),
                128,
                NODES_CHANNELS_MAX,
                tls);
    }

    private static boolean isLoopback(Settings settings, String host) {
        return resolved(settings, host).isLoopbackAddress();
    }

    private static InetAddress resolved(Settings settings, String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw settings.invalid("host", "an address of this machine");
        }
    }

    /** Both sides show a certificate, and of the same authority. */
    private static Optional<TlsSettings> tls(Settings settings, Path base) {
        Optional<Path> certificate = settings.path("tls.certificate.file");
        if (certificate.isEmpty()) {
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

    private static Path required(Settings settings, String key) {
        return settings.path(key)
                .orElseThrow(() -> settings.invalid(key, "a PEM file, as there is a certificate"));
    }
}
