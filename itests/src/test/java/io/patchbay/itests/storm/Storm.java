package io.patchbay.itests.storm;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketLink;
import io.patchbay.itests.distribution.RouterProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** Routers of one cluster, each on a host of its own, and what befalls them. For one thread. */
final class Storm implements AutoCloseable {
    private static final int RAW_SOCKET = 18_082;
    private static final int CLUSTER = 18_086;
    private static final String REALMS =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "trust"], "users": [{"username": "boss"}],
              "sources": [
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "0.0.0.0/0"},
                {"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"}],
              "grants": [{"roles": ["anonymous", "boss"], "uri": "", "match": "prefix",
                "permissions": ["wamp.register", "wamp.call", "wamp.subscribe", "wamp.publish"]}]}]
            """;

    private final Hosts hosts;
    private final Random random;
    private final List<RouterProcess> routers = new ArrayList<>();
    private final Executor hands = task -> Thread.ofVirtual().start(task);

    /** What is being done to each router; nothing else is, meanwhile. */
    private final List<CompletableFuture<Void>> troubles = new ArrayList<>();

    /**
     * Starts the routers.
     *
     * @param first the build that they are of before their first restart
     */
    Storm(Hosts hosts, int count, Path folder, Path first, Random random) throws Exception {
        this.hosts = hosts;
        this.random = random;
        Path certificates = certificates(folder.resolve("authority"));
        for (int i = 0; i < count; i++) {
            routers.add(router(i, first, folder.resolve("n" + i), certificates));
        }
        for (RouterProcess router : routers) {
            troubles.add(CompletableFuture.runAsync(() -> start(router), hands));
        }
        try {
            troubles.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            close(); // nobody else knows of those that run
            throw e;
        }
    }

    private static Path certificates(Path folder) throws Exception {
        try (RouterProcess tool = RouterProcess.in(folder)) {
            for (String[] command : new String[][] {{"ca"}, {"cert", "*"}}) {
                ProcessBuilder builder = tool.script("cluster");
                builder.command().addAll(List.of(command));
                builder.redirectOutput(folder.resolve("said.txt").toFile());
                if (builder.start().waitFor() != 0) {
                    throw new AssertionError(Files.readString(folder.resolve("said.txt")));
                }
            }
            return tool.etc("tls");
        }
    }

    private RouterProcess router(int index, Path build, Path folder, Path certificates)
            throws IOException {
        RouterProcess router =
                RouterProcess.of(build, folder)
                        .by(hosts.command(index))
                        .with("PATCHBAY_NODE_NAME", "n" + index)
                        .with("PATCHBAY_ADMIN_PASSWORD", "correct horse")
                        .with("PATCHBAY_CLUSTER_ADDRESS", hosts.ip(index))
                        .with("PATCHBAY_CLUSTER_SEEDS", hosts.ip(0) + ", " + hosts.ip(1))
                        .with("PATCHBAY_CLUSTER_HOST", "0.0.0.0")
                        .with("PATCHBAY_CLUSTER_PORT", Integer.toString(CLUSTER))
                        .with("PATCHBAY_RAWSOCKET_HOST", "0.0.0.0")
                        .with("PATCHBAY_RAWSOCKET_PORT", Integer.toString(RAW_SOCKET));
        Files.writeString(router.etc("realms.json"), REALMS);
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

    /** Where clients connect. */
    List<InetSocketAddress> addresses() {
        return IntStream.range(0, routers.size())
                .mapToObj(index -> hosts.address(index, RAW_SOCKET))
                .toList();
    }

    /** One trouble after another, for so long. */
    void rage(Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            befall(random.nextInt(routers.size()));
            Thread.sleep(1000 + random.nextInt(3000));
            if (random.nextInt(3) == 0) {
                say("the network is whole");
                hosts.mend();
            }
        }
    }

    private void befall(int index) {
        switch (random.nextInt(6)) {
            case 0 -> restart(index, "killed", RouterProcess::kill);
            case 1 -> restart(index, "replaced", Storm::replace);
            case 2 -> freeze(index, 1000 + random.nextInt(8000));
            case 3 -> split();
            case 4 -> {
                int other = random.nextInt(routers.size());
                say("what n%d sends to n%d is lost", index, other);
                hosts.cut(index, other);
            }
            default -> {
                say("n%d is slow", index);
                hosts.slowDown(index);
            }
        }
    }

    private interface End {
        void of(RouterProcess router) throws Exception;
    }

    private void restart(int index, String how, End end) {
        RouterProcess router = routers.get(index);
        trouble(
                index,
                how,
                () -> {
                    end.of(router);
                    say("n%d has ended", index);
                    start(router);
                    say("n%d is back", index);
                });
    }

    /** As an operator does it. */
    private static void replace(RouterProcess router) throws Exception {
        router.terminate();
        router.exitCode();
        router.upgrade();
    }

    private void freeze(int index, int millis) {
        trouble(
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

    private interface Trouble {
        void happen() throws Exception;
    }

    private void trouble(int index, String what, Trouble trouble) {
        boolean isLast = troubles.stream().filter(CompletableFuture::isDone).count() < 2;
        if (isLast || !troubles.get(index).isDone()) {
            return;
        }
        say("n%d is %s", index, what);
        troubles.set(
                index,
                CompletableFuture.runAsync(
                        () -> {
                            try {
                                trouble.happen();
                            } catch (Exception e) {
                                throw new IllegalStateException(e);
                            }
                        },
                        hands));
    }

    private void split() {
        List<Integer> left = new ArrayList<>();
        List<Integer> right = new ArrayList<>();
        for (int i = 0; i < routers.size(); i++) {
            (random.nextBoolean() ? left : right).add(i);
        }
        say("%s and %s do not reach each other", left, right);
        for (int one : left) {
            for (int other : right) {
                hosts.cut(one, other);
                hosts.cut(other, one);
            }
        }
    }

    /** All is well again when this returns, but nobody has had time to recover. */
    void end() {
        hosts.mend();
        say("the network is whole for good");
        troubles.forEach(CompletableFuture::join);
        say("all routers run");
    }

    /** What clients of any node do not find as it must be; empty if all is in order. */
    String disorder(List<Talker> talkers, Clerk clerk) {
        for (InetSocketAddress node : addresses()) {
            try {
                String difference = clerk.differenceAt(node);
                if (!difference.isEmpty()) {
                    return difference;
                }
                try (Caller caller =
                        Caller.join(
                                RawSocketLink.connect(node, Format.JSON), "realm1", "anonymous")) {
                    for (Talker talker : talkers) {
                        String wrong = disorder(caller, talker);
                        if (!wrong.isEmpty()) {
                            return node + ": " + wrong;
                        }
                    }
                    Object shared = caller.result("wamp.registration.match", Talker.SHARED);
                    Object callees = caller.result("wamp.registration.count_callees", shared);
                    if (!callees.equals((long) talkers.size())) {
                        return node + ": " + callees + " callees for " + talkers.size();
                    }
                }
            } catch (IOException | AssertionError | RuntimeException e) {
                return node + ": " + e;
            }
        }
        return "";
    }

    private static String disorder(Caller caller, Talker talker) throws IOException {
        Caller.Answer answer = caller.call(talker.procedure(), System.nanoTime(), 1L);
        if (answer.error() != null || !answer.args().get(2).equals(talker.session())) {
            return "%s of session %d answers %s"
                    .formatted(talker.procedure(), talker.session(), answer);
        }
        return talker.openCalls() == 0
                ? ""
                : "%d calls of %s have no answer".formatted(talker.openCalls(), talker.procedure());
    }

    private static void say(String what, Object... about) {
        System.out.printf("%tT.%<tL %s%n", System.currentTimeMillis(), what.formatted(about));
    }

    @Override
    public void close() {
        routers.forEach(RouterProcess::close);
    }
}
