package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.distribution.RouterProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster with one router per virtual host, into which node and network faults are injected. Not
 * thread-safe.
 */
final class ChaosCluster implements AutoCloseable {
    static final int HTTP_PORT = 18_080;

    private static final int RAW_SOCKET_PORT = 18_082;
    private static final int CLUSTER_PORT = 18_086;
    private static final int MAX_CLOCK_OFFSET_S = 120;
    private static final int RESET_MS = 100;

    /** Longer than the heartbeat timeout, and well within the time in which a channel resumes. */
    private static final int SHORT_CUT_MS = 3000;

    /** Longer than failure detection and the resume timeout together. */
    private static final int LONG_CUT_MS = 20_000;

    private static final String REALMS =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "trust", "password", "ticket", "oauth2"],
              "password_opts": {"protocol": "cra", "params": {"kdf": "pbkdf2", "iterations": 4096}},
              "users": [{"username": "boss"},
                {"username": "app", "password": "secret", "groups": ["api_clients"]}],
              "groups": [{"name": "ops"}, {"name": "api_clients"}, {"name": "resource_owners"}],
              "sources": [
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "password", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"}],
              "grants": [{"roles": ["anonymous", "boss"], "uri": "", "match": "prefix",
                "permissions": ["wamp.register", "wamp.call", "wamp.subscribe", "wamp.publish",
                  "wamp.unsubscribe"]},
                {"roles": "all", "uri": "bondy.ticket.", "match": "prefix",
                  "permissions": ["wamp.call", "bondy.issue", "bondy.revoke"]}]}]
            """;

    private static final String API =
            """
            {"id": "api", "realm_uri": "realm1", "defaults": {"security": {"type": "oauth2"}},
              "versions": {"1": {"base_path": "/api",
                "paths": {"/ping": {"get": {"action": {"type": "static"}}}}}}}
            """;

    private final VirtualHosts hosts;
    private final Random random;
    private final History history;
    private final List<RouterProcess> routers = new ArrayList<>();
    private final List<SkewedClock> clocks = new ArrayList<>();
    private final Executor executor = Background::start;

    /** The latest fault of each router. A router has at most one fault in progress. */
    private final List<CompletableFuture<Void>> activeFaults = new ArrayList<>();

    /**
     * Creates the routers without starting them.
     *
     * @param initialBuild the distribution that each router runs until it is upgraded
     */
    ChaosCluster(
            VirtualHosts hosts,
            int count,
            Path folder,
            Path initialBuild,
            Random random,
            History history)
            throws Exception {
        this.hosts = hosts;
        this.random = random;
        this.history = history;
        Path certificates = certificates(folder.resolve("authority"));
        for (int i = 0; i < count; i++) {
            clocks.add(new SkewedClock(folder.resolve("clock" + i)));
            routers.add(createRouter(i, initialBuild, folder.resolve("n" + i), certificates));
        }
    }

    /** Starts all routers, of which none may be running. */
    ChaosCluster startAll() {
        activeFaults.clear();
        for (RouterProcess router : routers) {
            activeFaults.add(CompletableFuture.runAsync(() -> start(router), executor));
        }
        CompletableFuture.allOf(activeFaults.toArray(CompletableFuture<?>[]::new)).join();
        return this;
    }

    RouterProcess router(int index) {
        return routers.get(index);
    }

    private static Path certificates(Path folder) throws Exception {
        try (RouterProcess tool = RouterProcess.in(folder)) {
            for (String[] command : new String[][] {{"ca"}, {"cert", "*"}}) {
                ProcessBuilder builder = tool.script("cluster");
                builder.command().addAll(List.of(command));
                builder.redirectOutput(folder.resolve("output.txt").toFile());
                if (builder.start().waitFor() != 0) {
                    throw new AssertionError(Files.readString(folder.resolve("output.txt")));
                }
            }
            return tool.etc("tls");
        }
    }

    private RouterProcess createRouter(int index, Path build, Path folder, Path certificates)
            throws IOException {
        var prefix = new ArrayList<>(hosts.commandPrefix(index));
        prefix.addAll(clocks.get(index).commandPrefix());
        RouterProcess router =
                RouterProcess.of(build, folder)
                        .withCommandPrefix(prefix.toArray(String[]::new))
                        .withEnv("PATCHBAY_NODE_NAME", "n" + index)
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", "correct horse")
                        .withEnv("PATCHBAY_CLUSTER_ADDRESS", hosts.ip(index))
                        .withEnv("PATCHBAY_CLUSTER_SEEDS", hosts.ip(0) + ", " + hosts.ip(1))
                        .withEnv("PATCHBAY_CLUSTER_HOST", "0.0.0.0")
                        .withEnv("PATCHBAY_CLUSTER_PORT", Integer.toString(CLUSTER_PORT))
                        .withEnv("PATCHBAY_PUBLIC_HOST", "0.0.0.0")
                        .withEnv("PATCHBAY_PUBLIC_PORT", Integer.toString(HTTP_PORT))
                        .withEnv("PATCHBAY_RAWSOCKET_HOST", "0.0.0.0")
                        .withEnv("PATCHBAY_RAWSOCKET_PORT", Integer.toString(RAW_SOCKET_PORT));
        Files.writeString(router.etc("realms.json"), REALMS);
        Files.writeString(router.etc("apis.json"), API);
        Files.writeString(router.etc("io.patchbay.auth.oauth2.cfg"), "oauth2.access.lifetime = 1d");
        Files.writeString(
                router.etc("io.patchbay.security.cfg"),
                "login.failures.per.address.max = 0\nlogin.failures.per.authid.max = 0\n");
        Files.writeString(
                router.etc("io.patchbay.cluster.cfg"),
                """

                tls.certificate.file = %1$s/any-node.crt
                tls.key.file = %1$s/any-node.key
                tls.client.ca.file = %1$s/cluster-ca.crt
                """
                        .formatted(certificates),
                StandardOpenOption.APPEND);
        return router;
    }

    private static void start(RouterProcess router) {
        try {
            router.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the RawSocket addresses of the nodes. */
    List<InetSocketAddress> addresses() {
        return IntStream.range(0, routers.size())
                .mapToObj(index -> hosts.address(index, RAW_SOCKET_PORT))
                .toList();
    }

    /** The faults after which no event may be missing, in the order of injection. */
    private enum TransientFault {
        RESET,
        ISOLATION,
        ONE_WAY_CUT,
        PAIR_CUT
    }

    /**
     * Injects one transient fault after the other, each with a clock step, for the given duration.
     *
     * @param awaitRecovery waits until the cluster has recovered from a fault
     */
    void injectTransientFaults(Duration duration, Runnable awaitRecovery) throws Exception {
        long deadline = System.nanoTime() + duration.toNanos();
        TransientFault[] faults = TransientFault.values();
        for (int i = 0; i < 2 || System.nanoTime() - deadline < 0; i++) {
            stepClock(random.nextInt(routers.size()));
            int index = random.nextInt(routers.size());
            int other = otherThan(index);
            switch (faults[i % faults.length]) {
                case RESET -> reset(index, other);
                case ISOLATION -> cutBriefly(() -> partition(List.of(index)));
                case ONE_WAY_CUT -> cutBriefly(() -> dropTraffic(index, other));
                case PAIR_CUT ->
                        cutBriefly(
                                () -> {
                                    dropTraffic(index, other);
                                    dropTraffic(other, index);
                                });
            }
            awaitRecovery.run();
        }
    }

    /** Cuts a node off until the others have discarded the events that they buffered for it. */
    void isolateBeyondResumeTimeout(int index) throws Exception {
        partition(List.of(index));
        Thread.sleep(LONG_CUT_MS);
        hosts.heal();
        log("Network healed");
    }

    /**
     * Kills a node of a healthy cluster and starts it again.
     *
     * @param whileDown runs before the start
     * @param whileStarting runs during the start
     */
    void restartAlone(int index, Runnable whileDown, Runnable whileStarting) {
        log("n%d is killed while the network is healthy", index);
        RouterProcess router = routers.get(index);
        router.kill();
        router.handle().onExit().join();
        history.add(new History.Stop(index, System.nanoTime()));
        whileDown.run();
        history.add(new History.Rejoin(index, System.nanoTime()));
        activeFaults.set(index, CompletableFuture.runAsync(() -> start(router), executor));
        whileStarting.run();
        activeFaults.get(index).join();
    }

    private void cutBriefly(Fault cut) throws Exception {
        cut.inject();
        Thread.sleep(SHORT_CUT_MS);
        hosts.heal();
        log("Network healed");
    }

    /** In this order, the first round can apply every fault to three nodes. */
    private enum SevereFault {
        FREEZE,
        KILL,
        PARTITION,
        REPLACE,
        ONE_WAY_CUT,
        THROTTLE,
        RESET,
        CLOCK_STEP
    }

    /** Injects overlapping faults for the given duration, each kind once per round. */
    void injectSevereFaults(Duration duration) throws Exception {
        long deadline = System.nanoTime() + duration.toNanos();
        var round = new ArrayList<>(List.of(SevereFault.values()));
        do {
            for (SevereFault fault : round) {
                List<Integer> running =
                        indexes().filter(i -> activeFaults.get(i).isDone()).toList();
                inject(fault, running.get(random.nextInt(running.size())), duration);
                long pause = 1000 + random.nextInt(3000);
                Thread.sleep(Math.min(pause, duration.toMillis() / round.size()));
                if (random.nextInt(3) == 0) {
                    log("Network healed");
                    hosts.heal();
                }
            }
            Collections.shuffle(round, random);
        } while (System.nanoTime() - deadline < 0);
    }

    private void inject(SevereFault fault, int index, Duration duration) throws Exception {
        switch (fault) {
            case KILL -> restart(index, "killed", RouterProcess::kill);
            case REPLACE -> restart(index, "replaced", ChaosCluster::stopAndUpgrade);
            case FREEZE ->
                    freeze(
                            index,
                            Math.clamp(duration.toMillis() / 4, 0, 1000 + random.nextInt(8000)));
            case PARTITION ->
                    partition(indexes().filter(i -> i == index || random.nextInt(3) == 0).toList());
            case ONE_WAY_CUT -> dropTraffic(index, otherThan(index));
            case THROTTLE -> {
                log("Throttling n%d", index);
                hosts.throttle(index);
            }
            case RESET -> reset(index, otherThan(index));
            case CLOCK_STEP -> stepClock(index);
        }
    }

    private Stream<Integer> indexes() {
        return IntStream.range(0, routers.size()).boxed();
    }

    private int otherThan(int index) {
        return (index + 1 + random.nextInt(routers.size() - 1)) % routers.size();
    }

    private void dropTraffic(int from, int to) throws IOException {
        log("Dropping traffic from n%d to n%d", from, to);
        hosts.dropTraffic(from, to);
    }

    private void reset(int from, int to) throws Exception {
        log("Resetting connections from n%d to n%d", from, to);
        hosts.resetConnections(from, to);
        Thread.sleep(RESET_MS);
        hosts.acceptTraffic(to);
    }

    private void stepClock(int index) throws IOException {
        int seconds = random.nextInt(-MAX_CLOCK_OFFSET_S, MAX_CLOCK_OFFSET_S + 1);
        log("Setting the clock of n%d to %+d s", index, seconds);
        clocks.get(index).setOffset(seconds);
    }

    private interface Shutdown {
        void apply(RouterProcess router) throws Exception;
    }

    private void restart(int index, String description, Shutdown shutdown) {
        RouterProcess router = routers.get(index);
        injectAsync(
                index,
                description,
                () -> {
                    shutdown.apply(router);
                    history.add(new History.Stop(index, System.nanoTime()));
                    log("n%d stopped", index);
                    start(router);
                    log("n%d restarted", index);
                });
    }

    /** Stops the router gracefully and upgrades it, as in a rolling upgrade. */
    private static void stopAndUpgrade(RouterProcess router) throws Exception {
        router.terminate();
        router.exitCode();
        router.upgrade();
    }

    private void freeze(int index, int millis) {
        injectAsync(
                index,
                "frozen for " + millis + " ms",
                () -> {
                    signal(index, "STOP");
                    Thread.sleep(millis);
                    signal(index, "CONT");
                });
    }

    private void signal(int index, String signal) throws Exception {
        String pid = Long.toString(routers.get(index).handle().pid());
        new ProcessBuilder("kill", "-" + signal, pid).start().waitFor();
    }

    private interface Fault {
        void inject() throws Exception;
    }

    private void injectAsync(int index, String description, Fault fault) {
        boolean isLastHealthy = activeFaults.stream().filter(CompletableFuture::isDone).count() < 2;
        if (isLastHealthy || !activeFaults.get(index).isDone()) {
            return;
        }
        log("n%d is %s", index, description);
        activeFaults.set(
                index,
                CompletableFuture.runAsync(
                        () -> {
                            try {
                                fault.inject();
                            } catch (Exception e) {
                                throw new IllegalStateException(e);
                            }
                        },
                        executor));
    }

    private void partition(List<Integer> left) throws IOException {
        List<Integer> right = indexes().filter(index -> !left.contains(index)).toList();
        log("Partitioning %s from %s", left, right);
        for (int leftNode : left) {
            for (int rightNode : right) {
                hosts.dropTraffic(leftNode, rightNode);
                hosts.dropTraffic(rightNode, leftNode);
            }
        }
    }

    /**
     * Heals the network and waits until all routers are running. The cluster may not have converged
     * yet.
     */
    void heal() throws IOException {
        hosts.heal();
        log("Fault injection finished; network healed");
        activeFaults.forEach(CompletableFuture::join);
        log("All routers are running");
    }

    /**
     * Describes the first inconsistency visible to clients of any node, or returns an empty string.
     */
    String findInconsistency(
            List<RoutingWorkload> workloads, GrantWorkload grants, RevocationWorkload revocations) {
        for (InetSocketAddress node : addresses()) {
            try {
                String difference = grants.differenceAt(node) + revocations.differenceAt(node);
                if (!difference.isEmpty()) {
                    return difference;
                }
                try (Caller caller =
                        Caller.join(
                                RawSocketClientConnection.connect(node, Format.JSON),
                                "realm1",
                                "anonymous")) {
                    for (RoutingWorkload workload : workloads) {
                        String inconsistency = findInconsistency(caller, workload);
                        if (!inconsistency.isEmpty()) {
                            return node + ": " + inconsistency;
                        }
                    }
                    Object shared =
                            caller.result(
                                    "wamp.registration.match", RoutingWorkload.SHARED_PROCEDURE);
                    Object callees = caller.result("wamp.registration.count_callees", shared);
                    if (!callees.equals((long) workloads.size())) {
                        return node + ": " + callees + " callees, expected " + workloads.size();
                    }
                }
            } catch (IOException | AssertionError | RuntimeException e) {
                return node + ": " + e;
            }
        }
        return "";
    }

    private static String findInconsistency(Caller caller, RoutingWorkload workload)
            throws IOException {
        Caller.Response response = caller.call(workload.procedure(), System.nanoTime(), 1L);
        if (response.error() != null || !response.args().get(2).equals(workload.session())) {
            return "%s of session %d returned %s"
                    .formatted(workload.procedure(), workload.session(), response);
        }
        return workload.pendingCalls() == 0
                ? ""
                : "%d calls from the client of %s are still pending"
                        .formatted(workload.pendingCalls(), workload.procedure());
    }

    static void log(String format, Object... args) {
        System.out.printf("%tT.%<tL %s%n", System.currentTimeMillis(), format.formatted(args));
    }

    @Override
    public void close() {
        // Closing a running router reads its metrics, which only its own host can reach.
        routers.stream().filter(RouterProcess::isRunning).forEach(RouterProcess::kill);
        routers.forEach(RouterProcess::close);
    }
}
