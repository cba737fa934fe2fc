package io.patchbay.bench.load;

import io.patchbay.bench.load.ClusterClient.Probe;
import io.patchbay.bench.net.EventLoop;
import io.patchbay.bench.wire.WireProtocolException;

import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Starts a local Patchbay cluster, measures it and prints one JSON line. */
@Command(
        name = "cluster",
        description = {
            "Starts a local Patchbay cluster, measures it and prints one JSON line.",
            "A value of 0 for --idle-seconds, --rounds, --failures or --joins skips that part."
        },
        showDefaultValues = true)
public final class ClusterCommand implements Callable<Integer> {
    private static final String NO_SUCH_PROCEDURE = "wamp.error.no_such_procedure";
    private static final String REGISTRATIONS = "patchbay_realm_registrations";
    private static final String PERMISSION = "com.bench";
    private static final double METRIC_POLL_SECONDS = 0.1;
    private static final double SETTLE_SECONDS = 5;

    @Option(names = "--router", description = "the unpacked distribution")
    private Path distribution = Path.of("distribution/target/patchbay-0.1.0");

    @Option(names = "--nodes", description = "cluster size, at least 2")
    private int nodeCount = 5;

    @Option(names = "--idle-seconds", description = "time to settle, then to measure idle traffic")
    private double idleSeconds = 30;

    @Option(names = "--rounds", description = "registrations and grants to propagate")
    private int rounds = 200;

    @Option(names = "--failures", description = "times to kill, and to freeze, a callee's node")
    private int failures = 10;

    @Option(names = "--joins", description = "joins of an extra node, without and with --entries")
    private int joins = 5;

    @Option(names = "--entries", description = "registrations that the joining node receives")
    private int entries = 100_000;

    private final List<ClusterNode> nodes = new CopyOnWriteArrayList<>();
    private final Report report = new Report();

    @Override
    public Integer call() throws IOException {
        if (nodeCount < 2 || !Files.isExecutable(distribution.resolve("bin/patchbay"))) {
            System.err.println("--nodes must be at least 2 and --router must contain bin/patchbay");
            return ExitCode.USAGE;
        }
        Path directory = Files.createTempDirectory("patchbay-bench");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> nodes.forEach(ClusterNode::kill)));
        report.put("workload", "cluster").put("nodes", nodeCount);
        try (EventLoop loop = new EventLoop()) {
            measureFormation(loop, directory);
            if (idleSeconds > 0) {
                measureIdle(loop);
            }
            if (rounds > 0) {
                measurePropagation(loop);
            }
            if (failures > 0) {
                measureFailureDetection(loop, Fault.KILLED);
                measureFailureDetection(loop, Fault.FROZEN);
            }
            if (joins > 0) {
                measureJoins(loop, directory);
            }
        } catch (LoadRunException | WireProtocolException | IOException | UncheckedIOException e) {
            report.put("failure", String.valueOf(e.getMessage())).put("logs", directory);
            System.out.println(report.toJson());
            return ExitCode.SOFTWARE;
        } finally {
            nodes.forEach(ClusterNode::kill);
        }
        System.out.println(report.toJson());
        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        return ExitCode.OK;
    }

    private void measureFormation(EventLoop loop, Path directory) throws IOException {
        long start = System.nanoTime();
        startAndAwait(loop, addNode(directory));
        while (nodes.size() < nodeCount) {
            addNode(directory).start();
        }
        ClusterClient.await(loop, "startup", () -> nodes.stream().allMatch(ClusterNode::isReady));
        awaitMembership(loop);
        report.put("formation_s", (System.nanoTime() - start) / 1e9);
    }

    private void measureIdle(EventLoop loop) {
        pause(loop, idleSeconds);
        long start = System.nanoTime();
        double before = sentBytes();
        pause(loop, idleSeconds);
        double seconds = (System.nanoTime() - start) / 1e9;
        report.put("idle_bytes_per_s_per_node", (sentBytes() - before) / seconds / nodeCount);
        long resident = 0;
        for (ClusterNode node : nodes) {
            resident += RouterProcess.of(node.process().pid()).usage().residentBytes();
        }
        report.put("idle_resident_bytes_per_node", resident / nodeCount);
    }

    private double sentBytes() {
        return nodes.stream()
                .mapToDouble(node -> node.metric("patchbay_cluster_link_sent_bytes_total"))
                .sum();
    }

    private void measurePropagation(EventLoop loop) throws IOException {
        var origin = new ClusterClient(loop, nodes.getFirst());
        measureChange(
                loop,
                "registration",
                uri -> origin.register(List.of(uri)),
                (client, uri) -> client.new Probe(MessageType.RESULT, NO_SUCH_PROCEDURE, uri));
        measureChange(loop, "grant", uri -> grant(origin, uri), ClusterCommand::grantProbe);
        origin.session().disconnect();
    }

    private static void grant(ClusterClient client, String uri) {
        List<String> roles = List.of(ClusterNode.USER);
        client.call(
                "bondy.grant.create",
                Map.of("roles", roles, "permissions", List.of(PERMISSION), "uri", uri));
    }

    private static Probe grantProbe(ClusterClient client, String uri) {
        String[] arguments = {ClusterNode.USER, PERMISSION, uri};
        return client.new Probe(MessageType.RESULT, "[false]", "bondy.rbac.authorize", arguments);
    }

    /** Measures from the first node's acknowledgement until a probe succeeds on each other node. */
    private void measureChange(
            EventLoop loop,
            String name,
            Consumer<String> change,
            BiFunction<ClusterClient, String, Probe> newProbe)
            throws IOException {
        List<ClusterClient> clients = new ArrayList<>();
        for (ClusterNode node : nodes.subList(1, nodeCount)) {
            clients.add(new ClusterClient(loop, node));
        }
        List<Long> nanos = new ArrayList<>();
        List<Long> slowestNanos = new ArrayList<>();
        int warmup = rounds / 4;
        for (int round = 0; round < warmup + rounds; round++) {
            String uri = "com.bench." + name + "." + round;
            change.accept(uri);
            long start = System.nanoTime();
            List<Probe> probes = clients.stream().map(c -> newProbe.apply(c, uri)).toList();
            // No short-circuit evaluation: all nodes are polled concurrently.
            ClusterClient.await(
                    loop, uri, () -> probes.stream().filter(Probe::poll).count() == probes.size());
            if (round >= warmup) {
                probes.forEach(probe -> nanos.add(probe.replyNanos() - start));
                slowestNanos.add(
                        Collections.max(nanos.subList(nanos.size() - probes.size(), nanos.size())));
            }
        }
        clients.forEach(client -> client.session().disconnect());
        reportLatency(name, nanos);
        reportLatency(name + "_everywhere", slowestNanos);
    }

    /** Measures from a fault of the last node until a pending call from the first node fails. */
    private void measureFailureDetection(EventLoop loop, Fault fault) throws IOException {
        String name = LoadOptions.lowerCaseName(fault);
        ClusterNode node = nodes.getLast();
        var caller = new ClusterClient(loop, nodes.getFirst());
        List<Long> nanos = new ArrayList<>();
        for (int round = 0; round < failures; round++) {
            String uri = "com.bench." + name + "." + round;
            var callee = new ClusterClient(loop, node);
            callee.register(List.of(uri));
            var invoked = new AtomicBoolean();
            callee.session()
                    .setReceiver((type, body) -> invoked.set(type == MessageType.INVOCATION));
            Probe probe = caller.new Probe(MessageType.ERROR, NO_SUCH_PROCEDURE, uri);
            ClusterClient.await(loop, "INVOCATION", () -> probe.poll() || invoked.get());
            if (probe.poll()) {
                throw new LoadRunException("the call failed before the node was " + name);
            }
            long start = System.nanoTime();
            if (fault == Fault.KILLED) {
                node.kill();
            } else {
                node.signal("STOP");
            }
            callee.session().disconnect();
            ClusterClient.await(loop, "the call to fail", probe::poll);
            nanos.add(probe.replyNanos() - start);
            if (fault == Fault.KILLED) {
                startAndAwait(loop, node);
            } else {
                node.signal("CONT");
            }
            awaitMembership(loop);
        }
        caller.session().disconnect();
        reportLatency(name, nanos);
    }

    private void measureJoins(EventLoop loop, Path directory) throws IOException {
        ClusterNode joiner = addNode(directory);
        reportLatency("join_empty", joinNanos(loop, joiner, 0));
        double expected = nodes.getFirst().metric(REGISTRATIONS) + entries;
        for (int i = 0; i < nodeCount; i++) {
            IntStream share = IntStream.iterate(i, n -> n < entries, n -> n + nodeCount);
            new ClusterClient(loop, nodes.get(i))
                    .register(share.mapToObj(UriFamily.EXACT::pattern).toList());
        }
        awaitMetric(loop, REGISTRATIONS, expected);
        report.put("entries", entries);
        reportLatency("join_filled", joinNanos(loop, joiner, expected));
    }

    private List<Long> joinNanos(EventLoop loop, ClusterNode joiner, double registrations)
            throws IOException {
        List<Long> nanos = new ArrayList<>();
        for (int i = 0; i < joins; i++) {
            long start = System.nanoTime();
            startAndAwait(loop, joiner);
            nanos.add(System.nanoTime() - start);
            if (joiner.metric(REGISTRATIONS) < registrations) {
                throw new LoadRunException(
                        "the joining node was ready before it had all registrations");
            }
            joiner.process().destroy();
            ClusterClient.await(loop, "shutdown", () -> !joiner.process().isAlive());
            pause(loop, SETTLE_SECONDS);
        }
        return nanos;
    }

    private ClusterNode addNode(Path directory) throws IOException {
        String seeds = nodes.isEmpty() ? "" : nodes.getFirst().address("cluster");
        Path base = directory.resolve("n" + nodes.size());
        nodes.add(new ClusterNode(distribution.toAbsolutePath(), base, seeds));
        return nodes.getLast();
    }

    private static void startAndAwait(EventLoop loop, ClusterNode node) throws IOException {
        node.start();
        ClusterClient.await(loop, "startup", node::isReady);
    }

    private void awaitMembership(EventLoop loop) {
        awaitMetric(loop, "patchbay_cluster_nodes", nodeCount);
    }

    private void awaitMetric(EventLoop loop, String name, double minimum) {
        ClusterClient.await(
                loop,
                name + " >= " + minimum,
                () -> {
                    pause(loop, METRIC_POLL_SECONDS);
                    return nodes.stream().limit(nodeCount).allMatch(n -> n.metric(name) >= minimum);
                });
    }

    private static void pause(EventLoop loop, double seconds) {
        loop.runUntil(System.nanoTime() + LoadOptions.nanos(seconds));
    }

    private void reportLatency(String name, List<Long> nanos) {
        List<Long> sorted = nanos.stream().sorted().toList();
        report.put(name + "_samples", sorted.size())
                .put(name + "_p50_ms", sorted.get(sorted.size() / 2) / 1e6)
                .put(name + "_p99_ms", sorted.get(sorted.size() * 99 / 100) / 1e6)
                .put(name + "_max_ms", sorted.getLast() / 1e6);
    }

    private enum Fault {
        KILLED,
        FROZEN
    }
}
