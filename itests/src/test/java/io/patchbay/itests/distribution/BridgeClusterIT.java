package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.patiently;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One mapping on several nodes that route to each other. */
class BridgeClusterIT {
    private static final String TOPIC = "bondy.user.added";

    @TempDir private Path folder;

    private ManagedRouter node(String name, String seeds, WebServer server) throws IOException {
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
                 "subscriptions": [{"name": "people", "bridge": "web",
                   "match": {"realm": "com.acme", "topic": "%s"},
                   "action": {"value": "{{event.args |> last}}",
                     "options": {"encoding": "string"}}}]}
                """
                        .formatted(server.url(), TOPIC));
        try (Caller admin = node.admin()) {
            patiently().until(() -> status(admin).get("state").equals("running"));
        }
        return node;
    }

    private static Map<String, Object> status(Caller admin) throws IOException {
        Caller.Answer answer = admin.call("bondy.bridge.status", "people");
        return answer.error() == null
                ? Caller.dict(answer.args().getFirst())
                : Map.of("state", answer.error());
    }

    @Test
    void eachEventIsSentOnceByTheNodeOnWhichItWasPublished() throws Exception {
        try (var server = new WebServer();
                ManagedRouter n1 = node("n1", "", server);
                ManagedRouter n2 = node("n2", "127.0.0.1:" + n1.process().port("cluster"), server);
                Caller admin2 = n2.admin();
                Caller boss2 = n2.boss()) {
            try (Caller admin1 = n1.admin();
                    Caller boss1 = n1.boss()) {
                boss2.subscribe(TOPIC);

                patiently()
                        .until(
                                () ->
                                        admin2.result("bondy.cluster.members")
                                                .equals(List.of("n1", "n2")));
                int round = 0;
                do { // until what one node publishes is known to reach the other
                    boss1.result("bondy.user.add", Map.of("username", "ann" + ++round));
                    boss2.result("bondy.user.add", Map.of("username", "bob" + round));
                } while (!boss2.event().args().getLast().toString().startsWith("ann"));

                int published = round;
                patiently().until(() -> server.hooks().size() >= 2 * published);
                assertThat(server.bodies()).hasSize(2 * published).doesNotHaveDuplicates();
                assertThat(status(admin1)).containsEntry("in", (long) published);
                assertThat(status(admin2)).containsEntry("in", (long) published);
            }
            n1.process().kill();

            boss2.result("bondy.user.add", Map.of("username", "cid"));

            patiently().until(() -> server.bodies().contains("cid"));
        }
    }

    private RouterProcess follower(String name, String seeds, WebServer server) throws IOException {
        RouterProcess node =
                RouterProcess.in(folder.resolve(name))
                        .with("PATCHBAY_NODE_NAME", name)
                        .with("PATCHBAY_CLUSTER_SEEDS", seeds);
        Files.writeString(node.etc("io.patchbay.bridge.cfg"), "takeover.timeout.ms = 1000\n");
        Files.writeString(
                node.etc("bridges.json"),
                """
                {"links": [{"name": "web", "connector": "http", "url": "%s"}],
                 "subscriptions": [{"name": "orders", "bridge": "web", "queue": {"copies": 2},
                   "match": {"realm": "realm1", "topic": "com.example.orders"},
                   "retry": {"max": "100ms"},
                   "action": {"key": "{{event.args |> nth(2)}}",
                     "value": "{{event.args |> head}}", "options": {"encoding": "string"}}}]}
                """
                        .formatted(server.url()));
        return node;
    }

    @Test
    void whatANodeHadQueuedThatDiesForGoodIsSentByAnotherOne() throws Exception {
        try (var server = new WebServer();
                RouterProcess n1 = follower("n1", "", server).start();
                RouterProcess n2 = follower("n2", seed(n1), server);
                RouterProcess n3 = follower("n3", seed(n1), server)) {
            server.answer(503);
            Thread starting = Thread.ofVirtual().start(() -> start(n2));
            start(n3);
            starting.join();
            try (var publisher = new NumberPublisher(n1)) {
                publisher.publishAtRate(5000, 0, 100).join();
            }
            patiently().until(() -> n1.metric("patchbay_bridge_unfollowed_bytes") == 0);

            n1.kill();
            server.answer(204);

            patiently().until(() -> server.hooks().size() >= 100);
            assertThat(server.bodies()).hasSize(100).doesNotHaveDuplicates();
            NumberPublisher.assertInOrder(server.bodies());
            assertThat(
                            n2.metric("patchbay_bridge_taken_over_total")
                                    + n3.metric("patchbay_bridge_taken_over_total"))
                    .isEqualTo(100);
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
