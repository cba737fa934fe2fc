package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests webhook delivery across outages of the web server, the router and the connector. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BridgeIT {
    private static final String CONNECTOR = "io.patchbay.bridge.webhook";

    private static final RouterProcess router = new RouterProcess();
    private static WebhookServer server;

    @BeforeAll
    static void start() throws IOException {
        server = new WebhookServer();
        router.withDeployed(CONNECTOR, "webhook");
        Files.writeString(
                router.etc("bridges.json"),
                """
                {"id": "com.example.bridges",
                 "links": [{"name": "shop", "connector": "http", "url": "%s"}],
                 "mappings": [{
                   "name": "orders", "link": "shop",
                   "match": {"realm": "realm1", "topic": "com.example.orders"},
                   "retry": {"min": "10ms", "max": "100ms"},
                   "action": {"topic": "orders", "key": "{{event.args |> nth(2)}}",
                     "value": "{{event.args |> head}}", "options": {"encoding": "string"}}},
                  {"name": "public", "link": "shop", "action": {"value": "{{event.args |> head}}"},
                   "match": {"realm": "realm1", "topic": "com.example.notices"}},
                  {"name": "archive", "link": "shop", "action": {"topic": "archive"},
                   "match": {"realm": "realm1", "topic": "com.example.notices",
                     "include_private": true}}]}
                """
                        .formatted(server.url()));
        router.start();
    }

    @AfterAll
    static void stop() {
        try {
            router.close();
        } finally {
            server.close();
        }
    }

    @BeforeEach
    void resetServer() {
        server.respondWith(204);
        server.hooks().clear();
    }

    /** Runs first, because the restart may deliver the events of an earlier test again. */
    @Test
    @Order(1)
    void deliversAcknowledgedEventsAfterServerAndRouterOutage() throws Exception {
        var acknowledged = new ArrayList<String>();
        try (var publisher = new NumberPublisher(router)) {
            publisher.publish(0, 100);
            server.respondWith(503);
            publisher.publish(100, 400);
            acknowledged.addAll(publisher.acknowledged());
        }
        router.kill();
        router.start();
        try (var publisher = new NumberPublisher(router)) {
            publisher.publish(500, 100);
            server.respondWith(204);
            publisher.publish(600, 100);
            acknowledged.addAll(publisher.acknowledged());
        }

        eventually().until(() -> server.bodies().containsAll(acknowledged));

        assertThat(acknowledged).hasSize(700);
        NumberPublisher.assertInOrder(server.bodies());
        assertThat(server.hooks().stream().map(WebhookServer.Hook::id).distinct()).hasSize(700);
    }

    @Test
    void countsPrivateEventsUnlessTheMappingIncludesThem() throws Exception {
        try (Client publisher =
                Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK)) {
            for (var list :
                    Map.of("eligible", 1L, "eligible_authid", "ada", "eligible_authrole", "staff")
                            .entrySet()) {
                var options = Map.of("acknowledge", true, list.getKey(), List.of(list.getValue()));
                publisher.request(Wamp.PUBLISH, options, "com.example.notices", List.of("private"));
                publisher.expect(Wamp.PUBLISHED);
            }
        }

        eventually().until(() -> server.hooks().size() == 3);
        assertThat(server.hooks()).allMatch(hook -> hook.path().equals("/archive"));
        assertThat(router.metric("patchbay_bridge_filtered_total")).isEqualTo(3);
    }

    @Test
    void redeploysConnectorUnderLoadWithoutLoss() throws Exception {
        try (var publisher = new NumberPublisher(router)) {
            var stopped = new AtomicBoolean();
            Thread load = publisher.publishUntil(stopped);
            eventually().until(() -> server.hooks().size() > 50);

            router.markLog();
            router.undeploy(CONNECTOR);
            router.awaitLog("Link shop is closed");
            int countBefore = server.hooks().size();
            router.deploy(CONNECTOR);
            eventually().until(() -> server.hooks().size() > countBefore + 50);
            router.markLog();
            Files.write(
                    router.deployed(CONNECTOR),
                    PluginJar.withVersion(router.shipped(CONNECTOR), "0.2.0"));
            router.awaitLog("Link shop is closed");
            router.awaitLog("Link shop is open");
            stopped.set(true);
            load.join();

            eventually().until(() -> server.bodies().containsAll(publisher.acknowledged()));
            NumberPublisher.assertInOrder(server.bodies());
            assertThat(server.bodies()).doesNotHaveDuplicates();
        }
    }
}
