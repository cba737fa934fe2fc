package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.NOT_AUTHORIZED;
import static io.patchbay.itests.distribution.ManagedRouter.REALM;
import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Diagnoses, through one node, what the clients of another node do. */
class TrafficIT {
    @TempDir private static Path folder;
    private static ManagedRouter near;
    private static ManagedRouter far;
    private static Cli cli;

    @BeforeAll
    static void start() throws IOException {
        near = ManagedRouter.start(folder.resolve("n1"), "PATCHBAY_NODE_NAME", "n1");
        String seed = "127.0.0.1:" + near.process().port("cluster");
        far =
                ManagedRouter.start(
                        folder.resolve("n2"),
                        "PATCHBAY_NODE_NAME",
                        "n2",
                        "PATCHBAY_CLUSTER_SEEDS",
                        seed);
        cli = Cli.of(near.process().base());
        eventually().until(() -> cli.run("top nodes").contains("n2\t"));
    }

    @AfterAll
    static void stop() {
        near.close();
        far.close();
    }

    private static List<Map<String, Object>> rows(Object result, String member) {
        return Caller.list(Caller.dict(result).get(member)).stream().map(Caller::dict).toList();
    }

    @Test
    @Exercises({
        "bondy.traffic.sessions",
        "bondy.traffic.session",
        "bondy.traffic.uris",
        "bondy.traffic.totals",
        "bondy.traffic.all.totals"
    })
    void findsTheBusiestSessionAndItsFailingProcedure() throws IOException {
        try (Caller noisy = far.caller(REALM, "limited");
                Caller tenant = near.operator();
                Caller admin = near.admin()) {
            noisy.subscribe("com.news");
            for (int i = 0; i < 200; i++) {
                noisy.call("com.missing");
            }

            assertThat(cli.run("top --sort messages_in --limit 1"))
                    .startsWith("limited\t")
                    .contains("\tcom.acme\tn2\t");
            assertThat(cli.run("top procedures --sort errors --limit 1"))
                    .contains("com.missing", "\twamp.error.no_such_procedure\t", "\t200\t200\n");
            Object session =
                    rows(tenant.result("bondy.traffic.sessions"), "sessions").stream()
                            .filter(row -> row.get("authid").equals("limited"))
                            .findAny()
                            .orElseThrow()
                            .get("session");
            assertThat(cli.run("session get " + session + " -r " + REALM))
                    .contains("\"messages_in\": 201", "com.news");
            assertThat(rows(tenant.result("bondy.traffic.session", session), "subscriptions"))
                    .hasSize(1);
            assertThat(rows(tenant.result("bondy.traffic.uris"), "uris")).isNotEmpty();
            assertThat(rows(tenant.result("bondy.traffic.totals"), "nodes"))
                    .hasSize(2)
                    .allMatch(node -> node.containsKey("quotas"));
            eventually()
                    .until(
                            () ->
                                    rows(admin.result("bondy.traffic.all.totals"), "history")
                                            .stream()
                                            .anyMatch(
                                                    sample ->
                                                            ((Number) sample.get("call_errors"))
                                                                            .doubleValue()
                                                                    > 0));
        }
    }

    @Test
    void showsTheTimeOfLongTasksByRealm() throws Exception {
        String metric = "patchbay_realm_task_seconds_total\\{realm=\"" + REALM + "\"}";
        try (Caller client = near.caller(REALM, "limited")) {
            double before = near.process().metric(metric);

            client.subscribe("com.news.", Map.of("match", "prefix", "get_retained", true));

            eventually().until(() -> near.process().metric(metric) > before);
            assertThat(cli.run("top realms --json")).contains("\"task_ms\"");
        }
    }

    @Test
    void sortsASubscriberThatDoesNotReadFirst() throws IOException {
        cli.run("grant add boss publish com.feed -r " + REALM);
        try (Caller stalled = far.caller(REALM, "limited");
                Caller publisher = near.operator();
                Caller admin = near.admin()) {
            stalled.subscribe("com.feed");
            Map<String, Object> query = Map.of("sort", "queue_bytes", "limit", 1);

            // The buffers of both sockets fill first.
            eventually()
                    .untilAsserted(
                            () -> {
                                publisher.publish("com.feed", "x".repeat(200_000));
                                Object top =
                                        admin.call("bondy.traffic.all.sessions", List.of(), query)
                                                .args()
                                                .getFirst();
                                assertThat(rows(top, "sessions").getFirst())
                                        .containsEntry("authid", "limited")
                                        .matches(row -> (long) row.get("queue_bytes") > 400_000);
                            });
        }
    }

    @Test
    @Exercises("bondy.cluster.health")
    void reportsCalleesQuotasAndHealthOfTheOtherNode() throws IOException {
        try (Caller callee = far.operator();
                Caller admin = near.admin()) {
            callee.register("com.named");

            assertThat(cli.run("session registrations --search com.named -r " + REALM))
                    .containsPattern("\t1\t[a-z]+\t\\d+\tcom.named");
            assertThat(cli.run("realm quotas " + REALM))
                    .containsSubsequence("\"n1\"", "\"usage\"", "\"n2\"", "\"usage\"");
            Map<String, Object> query = Map.of("metrics", "patchbay_cluster_nodes");
            Map<String, Object> health =
                    Caller.dict(
                            admin.call("bondy.cluster.health", List.of(), query).args().getFirst());
            assertThat(health).containsEntry("local_node", "n1");
            assertThat(rows(Caller.dict(health.get("nodes")).get("n2"), "samples"))
                    .singleElement()
                    .matches(sample -> ((Number) sample.get("value")).intValue() == 2);
        }
    }

    @Test
    @Exercises({"bondy.trace.start", "bondy.trace.read", "bondy.trace.stop"})
    void tracesOnAllNodesAndShowsPayloadsOnlyWithPermission() throws IOException {
        try (Caller client = far.operator();
                Caller tenant = near.operator();
                var operator =
                        cli.start("trace com.traced. --payloads --duration 10m -n 3 -r " + REALM)) {
            assertRejected(
                    tenant,
                    NOT_AUTHORIZED,
                    "",
                    "bondy.trace.start",
                    Map.of("uri", "*", "payloads", true));
            Object id =
                    Caller.dict(
                                    tenant.result(
                                            "bondy.trace.start",
                                            Map.of("uri", "com.traced.", "duration", 600)))
                            .get("id");
            operator.awaitText("Tracing");

            client.call("com.traced.missing", "secret");

            assertThat(operator.awaitExit(0).out())
                    .containsSubsequence(
                            "n2  received",
                            "[\"secret\"]",
                            "allowed",
                            "group/operators",
                            "answered",
                            "no_such_procedure");
            assertThat(rows(client.result("bondy.trace.read", id), "steps"))
                    .hasSize(3)
                    .noneMatch(step -> step.containsKey("payload"));
            tenant.result("bondy.trace.stop", id);
            assertThat(Caller.dict(tenant.result("bondy.trace.read", id)))
                    .containsEntry("running", false);
        }
        Path audit = near.process().base().resolve("log/audit.log");
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(Files.readString(audit))
                                        .contains(
                                                "bondy.trace.start",
                                                "\"payloads\":true",
                                                "\"remote\":\"127.0.0.1\"")
                                        .containsPattern("bondy.trace.start.*\"id\":")
                                        .containsPattern(
                                                "bondy.trace.stop.*\"uri\":\"com.traced.\""));
    }

    @Test
    @Exercises({"bondy.traffic.failures", "bondy.traffic.all.failures"})
    void explainsDenialsAndDisconnects() throws IOException {
        try (Caller guest = far.caller(REALM, "guest")) {
            guest.call("com.forbidden");
        }

        assertThat(cli.run("failures --kind denial --search guest"))
                .contains("\tn2\t", "com.forbidden", "the nearest is the grant to");
        eventually()
                .until(
                        () ->
                                cli.run("failures --kind disconnect --search guest")
                                        .contains("without GOODBYE"));
        try (Caller tenant = near.operator();
                Caller admin = near.admin()) {
            assertThat(rows(admin.result("bondy.traffic.all.failures"), "failures")).isNotEmpty();
            assertThat(rows(tenant.result("bondy.traffic.failures"), "failures"))
                    .isNotEmpty()
                    .allMatch(row -> row.get("realm").equals(REALM));
        }
    }

    @Test
    void confinesATenantToItsRealm() throws IOException {
        cli.run("realm create shop");
        cli.withInput("open sesame").run("user add ann -r shop --password-file -");
        cli.run("source add ann --method password --cidr 127.0.0.0/8 -r shop");
        cli.run("grant add ann call * -r shop");
        Cli ann = cli.withEnv("PATCHBAY_ADMIN_PASSWORD", "open sesame");
        String login = " --admin-realm shop --admin-user ann";

        assertThat(ann.run("top realms" + login)).startsWith("shop\t").hasLineCount(1);
        for (String command : List.of("top", "top uris", "top nodes", "failures", "trace *")) {
            ann.expect(4, command + " -r " + REALM + login);
        }
        ann.expect(4, "realm list" + login);
        assertThat(ann.run("room show a.b -r shop" + login)).isEqualTo("Members:\n");
        try (Caller tenant = near.operator()) {
            for (String view : List.of("totals", "sessions", "uris", "failures")) {
                assertRejected(tenant, NOT_AUTHORIZED, "", "bondy.traffic.all." + view);
            }
        }
    }
}
