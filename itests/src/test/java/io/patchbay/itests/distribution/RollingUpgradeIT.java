package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.PASSWORD;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;
import io.patchbay.spi.cluster.ProtocolVersions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/** Upgrades a cluster under load to a build that has more messages and record fields. */
class RollingUpgradeIT {
    private static final int VERSION = ProtocolVersions.SUPPORTED.newest();
    private static final String SKIPPED = "patchbay_cluster_unknown_skipped_total";
    private static final String USERS = "/realms/com.upgraded/users";
    private static final List<String> PROTOCOLS =
            List.of(
                    "link",
                    "swim",
                    "gossip",
                    "routes",
                    "replica",
                    "bridges",
                    "bundles",
                    "eventlog");

    @TempDir private Path folder;
    private final List<RouterProcess> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(RouterProcess::close);
    }

    private DerivedBuild buildWithVersions(int oldest, int newest) throws IOException {
        String format = "new ProtocolVersions(%d, %d)";
        return new DerivedBuild(folder.resolve("build"))
                .edit(
                        "spi",
                        "cluster/ProtocolVersions",
                        format.formatted(ProtocolVersions.SUPPORTED.oldest(), VERSION),
                        format.formatted(oldest, newest));
    }

    /**
     * Builds a release that sends a new message in every protocol, and stores the {@code team} of a
     * user's metadata in a new field.
     */
    private Path buildNextRelease() throws IOException {
        return buildWithVersions(VERSION, VERSION + 1)
                .edit(
                        "cluster",
                        "channel/ResumableChannel",
                        "handler = current;",
                        "handler = current; send(new byte[] {'[', ']'}, 2, header, 0, 0);")
                .edit(
                        "cluster",
                        "link/LinkSupervisor",
                        "path.send(links.status());",
                        """
                        path.send(links.status().with("newer", 1));
                        path.send(Byte.MIN_VALUE, new byte[1]);
                        path.send(io.patchbay.cluster.wire.FrameType.SWIM, new byte[] {0, 0, 0, 0, 99});
                        """)
                .edit(
                        "cluster",
                        "swim/SwimProtocol",
                        "links.onMemberUpdated(",
                        "gossip.spread(\"newer\", new byte[1]); links.onMemberUpdated(")
                .edit(
                        "security",
                        "record/UserRecord",
                        "json.put(\"meta\", meta);",
                        """
                        var others = new LinkedHashMap<>(meta);
                        json.compute("team", (key, absent) -> others.remove(key));
                        json.put("meta", others);
                        """,
                        "user.get(\"meta\").asMap(),",
                        "user.has(\"team\") ? Map.of(\"team\", user.value(\"team\")) : user.get(\"meta\").asMap(),")
                .home();
    }

    private RouterProcess addNode() throws IOException {
        String name = "n" + (nodes.size() + 1);
        RouterProcess node =
                RouterProcess.in(folder.resolve(name))
                        .withEnv("PATCHBAY_NODE_NAME", name)
                        .withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);
        // No call may fail, so a node that a busy machine pauses must not count as unreachable.
        Files.writeString(
                node.base().resolve("etc/io.patchbay.cluster.cfg"),
                "\nheartbeat.timeout = 60s\n",
                StandardOpenOption.APPEND);
        if (!nodes.isEmpty()) {
            seed(node, nodes.getFirst());
        }
        nodes.add(node);
        return node;
    }

    private static void seed(RouterProcess node, RouterProcess seed) {
        node.withEnv("PATCHBAY_CLUSTER_SEEDS", "127.0.0.1:" + seed.port("cluster"));
    }

    @Test
    void upgradesAndRollsBackNodeByNodeUnderLoad() throws Exception {
        Path next = buildNextRelease();
        RouterProcess first = addNode().start();
        RouterProcess second = addNode().start();
        RouterProcess third = addNode().start();
        AdminClient.of(first)
                .sendOk(
                        "POST",
                        "/realms",
                        Map.of("uri", "com.upgraded", "groups", List.of(Map.of("name", "ops"))));
        awaitVersion(VERSION);
        assertThat(third.metric(SKIPPED)).isZero();

        replace(first, next, second, third);
        awaitVersion(VERSION);
        for (String protocol : PROTOCOLS) {
            eventually()
                    .alias(protocol)
                    .until(
                            () ->
                                    third.get("/metrics")
                                            .body()
                                            .lines()
                                            .anyMatch(
                                                    line ->
                                                            line.startsWith(SKIPPED)
                                                                    && line.contains(
                                                                            '"' + protocol + '"')));
        }
        AdminClient.of(first)
                .sendOk("POST", USERS, Map.of("username", "alice", "meta", Map.of("team", "blue")));
        eventually()
                .until(
                        () ->
                                AdminClient.of(third).send("GET", USERS + "/alice").statusCode()
                                        == 200);
        assertThat(alice(third).toString()).doesNotContain("blue");
        AdminClient.of(third).sendOk("PUT", USERS + "/alice", Map.of("groups", List.of("ops")));

        replace(second, next, first, third);
        replace(third, next, first, second);
        awaitVersion(VERSION + 1);
        for (RouterProcess node : nodes) {
            eventually().until(() -> alice(node).get("groups").equals(List.of("ops")));
            assertThat(alice(node).get("meta")).isEqualTo(Map.of("team", "blue"));
        }

        replace(first, Path.of(System.getProperty("patchbay.distribution")), second, third);
        awaitVersion(VERSION);
        assertThat(alice(first).get("groups")).isEqualTo(List.of("ops"));
        new Traffic(first, third).finish();
    }

    @Test
    void refusesIncompatibleNodeWithSameMessageOnBothSides() throws Exception {
        Path incompatible = buildWithVersions(VERSION + 1, VERSION + 2).home();
        RouterProcess first = addNode().start();
        RouterProcess second = addNode();
        second.upgradeTo(incompatible);
        second.startExpectingNotReady();

        String versions = "node n2 supports versions %d to %d".formatted(VERSION + 1, VERSION + 2);
        nodes.forEach(node -> node.awaitLog("incompatible cluster protocol", versions));
        assertThat(AdminClient.of(first).sendOk("GET", "/cluster/members"))
                .isEqualTo(List.of("n1"));
    }

    /** Restarts a node with another build while the other two exchange calls and events. */
    private static void replace(
            RouterProcess node, Path build, RouterProcess from, RouterProcess to) throws Exception {
        var traffic = new Traffic(from, to);
        node.terminate();
        node.exitCode();
        assertThat(node.log()).doesNotContain("closing the channel", "closing the connection");
        node.upgradeTo(build);
        seed(node, from);
        node.start();
        try {
            traffic.finish();
        } catch (ExecutionException e) {
            throw new AssertionError(
                    "The traffic was interrupted.%nSender:%n%s%nReceiver:%n%s"
                            .formatted(from.log(), to.log()),
                    e);
        }
    }

    private void awaitVersion(long version) {
        for (RouterProcess node : nodes) {
            AdminClient admin = AdminClient.of(node);
            eventually()
                    .untilAsserted(
                            () -> {
                                var info = (Map<?, ?>) admin.sendOk("GET", "/cluster");
                                assertThat(info.get("nodes")).hasToString("3");
                                assertThat(info.get("protocol_version"))
                                        .hasToString(Long.toString(version));
                            });
        }
    }

    private static Map<?, ?> alice(RouterProcess node) throws Exception {
        return (Map<?, ?>) AdminClient.of(node).sendOk("GET", USERS + "/alice");
    }

    /** Numbered events and calls from one node to another, none of which may fail or be lost. */
    private static final class Traffic {
        private static final AtomicLong NEXT_ID = new AtomicLong();
        private static final int MIN_CALLS = 200;

        private final String uri = "com.example.traffic" + NEXT_ID.incrementAndGet();
        private final Client sender;
        private final Client receiver;
        private final FutureTask<Long> sending;
        private final FutureTask<Long> receiving;
        private volatile boolean isStopping;

        Traffic(RouterProcess from, RouterProcess to) throws IOException {
            sender = Client.overRawSocket(from.port("rawsocket-default"), Format.JSON);
            receiver = Client.overRawSocket(to.port("rawsocket-default"), Format.JSON);
            receiver.subscribe(uri);
            receiver.register(uri);
            receiving = start(this::receive);
            // Routes arrive in order, so a call that succeeds proves the subscription too.
            eventually().until(() -> call().getFirst().equals(Wamp.RESULT));
            sending = start(this::send);
        }

        private static FutureTask<Long> start(Callable<Long> task) {
            var future = new FutureTask<>(task);
            Background.start(future);
            return future;
        }

        private List<Object> call() throws IOException {
            sender.request(Wamp.CALL, Map.of(), uri);
            return sender.receive();
        }

        private long send() throws IOException {
            long sent = 0;
            while (!isStopping || sent < MIN_CALLS) {
                sender.request(Wamp.PUBLISH, Map.of(), uri, List.of(++sent));
                assertThat(call()).startsWith(Wamp.RESULT);
            }
            sender.request(Wamp.PUBLISH, Map.of(), uri, List.of(0));
            return sent;
        }

        /** Returns the number of events before the one that marks the end. */
        private long receive() throws IOException {
            long received = 0;
            while (true) {
                List<Object> message = receiver.receive();
                if (message.getFirst().equals(Wamp.INVOCATION)) {
                    receiver.send(Wamp.YIELD, message.get(1), Map.of());
                } else if (message.getLast().equals(List.of(0L))) {
                    return received;
                } else {
                    assertThat(message.getLast()).isEqualTo(List.of(++received));
                }
            }
        }

        void finish() throws Exception {
            isStopping = true;
            try (sender;
                    receiver) {
                long sent = sending.get();
                assertThat(receiving.get()).isEqualTo(sent);
            } catch (ExecutionException e) {
                // A receiver that has failed on a lost event makes the next call time out.
                if (receiving.state() == Future.State.FAILED) {
                    e.addSuppressed(receiving.exceptionNow());
                }
                throw e;
            }
        }
    }
}
