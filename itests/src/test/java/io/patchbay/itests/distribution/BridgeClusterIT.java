package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests a bridge mapping that is configured on several cluster nodes. */
class BridgeClusterIT {
    private static final String TOPIC = "bondy.user.added";

    @TempDir private Path folder;

    private ManagedRouter node(String name, String seeds, WebhookServer server) throws IOException {
        ManagedRouter node =
                ManagedRouter.start(
                        folder.resolve(name),
                        "PATCHBAY_NODE_NAME",
                        name,
                        "PATCHBAY_CLUSTER_SEEDS",
                        seeds);
        Files.writeString(
                node.process().etc("bridges.json"),
                """
                {"links": [{"name": "web", "connector": "http", "url": "%s"}],
                 "mappings": [{"name": "people", "link": "web",
                   "match": {"realm": "com.acme", "topic": "%s"},
                   "action": {"value": "{{event.args |> last}}",
                     "options": {"encoding": "string"}}}]}
                """
                        .formatted(server.url(), TOPIC));
        try (Caller admin = node.admin()) {
            eventually().until(() -> status(admin).get("state").equals("running"));
        }
        return node;
    }

    private static Map<String, Object> status(Caller admin) throws IOException {
        Caller.Response response = admin.call("bondy.bridge.status", "people");
        return response.error() == null
                ? Caller.dict(response.args().getFirst())
                : Map.of("state", response.error());
    }

    @Test
    void onlyPublishingNodeSendsEvent() throws Exception {
        try (var server = new WebhookServer();
                ManagedRouter n1 = node("n1", "", server);
                ManagedRouter n2 = node("n2", "127.0.0.1:" + n1.process().port("cluster"), server);
                Caller admin2 = n2.admin();
                Caller operator2 = n2.operator()) {
            try (Caller admin1 = n1.admin();
                    Caller operator1 = n1.operator()) {
                operator2.subscribe(TOPIC);

                eventually()
                        .until(
                                () ->
                                        admin2.result("bondy.cluster.members")
                                                .equals(List.of("n1", "n2")));
                int round = 0;
                do { // repeat until an event from n1 reaches n2
                    operator1.result("bondy.user.add", Map.of("username", "ann" + ++round));
                    operator2.result("bondy.user.add", Map.of("username", "bob" + round));
                } while (!operator2.event().args().getLast().toString().startsWith("ann"));

                int published = round;
                eventually().until(() -> server.hooks().size() >= 2 * published);
                assertThat(server.bodies()).hasSize(2 * published).doesNotHaveDuplicates();
                assertThat(status(admin1)).containsEntry("received", (long) published);
                assertThat(status(admin2)).containsEntry("received", (long) published);
            }
            n1.process().kill();

            operator2.result("bondy.user.add", Map.of("username", "cid"));

            eventually().until(() -> server.bodies().contains("cid"));
        }
    }

    private RouterProcess replicatingNode(String name, String seeds, WebhookServer server)
            throws IOException {
        RouterProcess node =
                RouterProcess.in(folder.resolve(name))
                        .withEnv("PATCHBAY_NODE_NAME", name)
                        .withEnv("PATCHBAY_CLUSTER_SEEDS", seeds);
        Files.writeString(node.etc("io.patchbay.bridge.cfg"), "failover.timeout = 1s\n");
        Path realms = node.etc("realms.json");
        Files.writeString(
                realms,
                Files.readString(realms)
                        .replace(
                                "\"authmethods\"",
                                "\"history\": [{\"uri\": \"com.example.orders\"}], \"authmethods\""));
        Files.writeString(
                node.etc("bridges.json"),
                """
                {"links": [{"name": "web", "connector": "http", "url": "%s"}],
                 "mappings": [{"name": "orders", "link": "web", "queue": {"copies": 2},
                   "match": {"realm": "realm1", "topic": "com.example.orders"},
                   "retry": {"max": "100ms"},
                   "action": {"key": "{{event.args |> nth(2)}}",
                     "value": "{{event.args |> head}}", "options": {"encoding": "string"}}}]}
                """
                        .formatted(server.url()));
        return node;
    }

    @Test
    void losesNothingWhenNodesCrashOrAreDecommissioned() throws Exception {
        try (var server = new WebhookServer();
                RouterProcess n1 = replicatingNode("n1", "", server).start();
                RouterProcess n2 = replicatingNode("n2", seed(n1), server);
                RouterProcess n3 = replicatingNode("n3", seed(n1), server)) {
            server.respondWith(503);
            Thread starting = Background.start(() -> start(n2));
            start(n3);
            starting.join();
            try (var publisher = new NumberPublisher(n1)) {
                publisher.publishAtRate(5000, 0, 100).join();
            }
            eventually().until(() -> n1.metric("patchbay_bridge_unreplicated_bytes") == 0);

            n1.kill();
            server.respondWith(204);

            eventually().until(() -> server.hooks().size() >= 100);
            assertThat(server.bodies()).hasSize(100).doesNotHaveDuplicates();
            NumberPublisher.assertInOrder(server.bodies());
            assertThat(
                            n2.metric("patchbay_bridge_failover_events_total")
                                    + n3.metric("patchbay_bridge_failover_events_total"))
                    .isEqualTo(100);

            assertThat(Cli.of(n2.base()).expect(1, "cluster decommission n3").err())
                    .contains("n1 is unreachable");
            n1.start();
            decommissionAllButFirst(n1, n2, n3, server);
        }
    }

    private static void decommissionAllButFirst(
            RouterProcess n1, RouterProcess n2, RouterProcess n3, WebhookServer server)
            throws Exception {
        Cli cli = Cli.of(n1.base());
        String position =
                cli.run("call wamp.history.read com.example.orders")
                        .replaceAll("(?s).*\"position\": ?\"([^\"]+).*", "$1");
        server.respondWith(503);
        Cli.of(n3.base()).run("publish com.example.state on -o retain=true");
        try (var second = new NumberPublisher(n2);
                var third = new NumberPublisher(n3)) {
            second.publish(100, 10);
            third.publish(110, 10);
            try (var remote = cli.start("cluster decommission n3");
                    var own = Cli.of(n2.base()).start("cluster decommission n2")) {
                assertThat(remote.awaitExit(0).out()).contains("n3: removed");
                assertThat(own.awaitExit(0).out()).contains("n2: removed");
            }
        }
        eventually()
                .untilAsserted(
                        () -> assertThat(cli.run("cluster status")).doesNotContain("n2", "n3"));
        assertThat(cli.run("cluster decommission n3")).contains("n3: removed");
        assertThat(cli.expect(1, "cluster decommission n1").err()).contains("no other node");

        server.respondWith(204);
        eventually().until(() -> server.hooks().size() >= 120);
        assertThat(server.bodies()).hasSize(120).doesNotHaveDuplicates();
        try (var reader = cli.start("subscribe com.example.orders --count 21 --from " + position)) {
            reader.awaitText("119");
            cli.run("publish com.example.orders 120 0");
            reader.awaitExit(0);
        }
    }

    private static String seed(RouterProcess node) {
        return "127.0.0.1:" + node.port("cluster");
    }

    private static void start(RouterProcess node) {
        try {
            node.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
