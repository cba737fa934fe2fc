package io.patchbay.itests.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Simulated hosts, implemented as Linux network namespaces on a bridge that the test process can
 * also reach. Traffic between hosts can be dropped silently, reset or throttled.
 */
final class VirtualHosts implements AutoCloseable {
    /** The names and addresses derive from the process ID, so tests must hold this lock. */
    static final String RESOURCE = "virtual hosts";

    private static final String DEVICE = "eth0";

    private final long pid = ProcessHandle.current().pid();
    private final String name = "pb" + pid % 100_000;
    private final String network = "10.213." + pid % 250 + ".";
    private final int count;

    private VirtualHosts(int count) {
        this.count = count;
    }

    /**
     * Creates the bridge and the namespaces.
     *
     * @throws IOException if the process lacks the privileges or {@code ip} or {@code nft} is not
     *     installed
     */
    static VirtualHosts create(int count) throws IOException {
        var hosts = new VirtualHosts(count);
        try {
            hosts.run("ip link add %s type bridge", hosts.name);
            hosts.run("ip addr add %s254/24 dev %s", hosts.network, hosts.name);
            hosts.run("ip link set %s up", hosts.name);
            for (int i = 0; i < count; i++) {
                hosts.add(i);
            }
            return hosts;
        } catch (IOException e) {
            hosts.close();
            throw e;
        }
    }

    private void add(int host) throws IOException {
        String namespace = namespace(host);
        String veth = name + "v" + host;
        run("ip netns add %s", namespace);
        run("ip link add %s type veth peer name %s netns %s", veth, DEVICE, namespace);
        run("ip link set %s master %s up", veth, name);
        run("ip -n %s addr add %s/24 dev %s", namespace, ip(host), DEVICE);
        run("ip -n %s link set %s up", namespace, DEVICE);
        run("ip -n %s link set lo up", namespace);
        nft(host, "add table ip faults");
        nft(host, "add chain ip faults input { type filter hook input priority 0 ; }");
    }

    private void nft(int host, String command) throws IOException {
        run("ip netns exec %s nft %s", namespace(host), command);
    }

    private String namespace(int host) {
        return name + "-" + host;
    }

    String ip(int host) {
        return network + (host + 1);
    }

    /** Returns the address at which the hosts reach the test process. */
    String ipOfTest() {
        return network + "254";
    }

    /** Sends a GET request from a host, and returns the body of a successful response. */
    String get(int host, String url, String token) throws IOException {
        return run(
                "ip netns exec %s curl -sS --fail-with-body --noproxy * -m 10 --oauth2-bearer %s %s",
                namespace(host), token, url);
    }

    InetSocketAddress address(int host, int port) {
        return new InetSocketAddress(ip(host), port);
    }

    /**
     * Returns the prefix that runs a command on the given host. The command gets its own {@code
     * /dev/shm}, in which libfaketime leaves files behind.
     */
    List<String> commandPrefix(int host) {
        String script = "mount -t tmpfs tmpfs /dev/shm && exec \"$@\"";
        return List.of("ip", "netns", "exec", namespace(host), "sh", "-c", script, "sh");
    }

    /** Drops all packets from one host to another, in that direction only. */
    void dropTraffic(int from, int to) throws IOException {
        nft(to, "add rule ip faults input ip saddr %s drop".formatted(ip(from)));
    }

    /** Answers all TCP segments from one host to another with a reset. */
    void resetConnections(int from, int to) throws IOException {
        String match = "ip saddr %s ip protocol tcp".formatted(ip(from));
        nft(to, "add rule ip faults input %s reject with tcp reset".formatted(match));
    }

    /** Ends the dropping and resetting of the packets that a host receives. */
    void acceptTraffic(int host) throws IOException {
        nft(host, "flush chain ip faults input");
    }

    /** Removes all network faults. */
    void heal() throws IOException {
        for (int from = 0; from < count; from++) {
            acceptTraffic(from);
            runIgnoringFailure("tc -n %s qdisc del dev %s root", namespace(from), DEVICE);
        }
    }

    /**
     * Limits the host's outbound rate. Packets are queued for up to 50 ms and dropped beyond that.
     */
    void throttle(int host) {
        runIgnoringFailure(
                "tc -n %s qdisc replace dev %s root tbf rate 2mbit burst 4kb latency 50ms",
                namespace(host), DEVICE);
    }

    @Override
    public void close() {
        for (int host = 0; host < count; host++) {
            runIgnoringFailure("ip netns del %s", namespace(host));
        }
        runIgnoringFailure("ip link del %s", name);
    }

    /** Runs a command that may fail because its effect is already in place. */
    private void runIgnoringFailure(String command, Object... args) {
        try {
            run(command, args);
        } catch (IOException e) {
            // There was nothing to undo.
        }
    }

    private String run(String command, Object... args) throws IOException {
        List<String> commandLine = List.of(command.formatted(args).split(" "));
        Process process = new ProcessBuilder(commandLine).redirectErrorStream(true).start();
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", commandLine) + ": " + output);
            }
            return output;
        } catch (InterruptedException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }
}
