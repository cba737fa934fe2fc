package io.patchbay.itests.distribution;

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
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Tests the procedures that manage bridge links and mappings at runtime. */
class BridgeManagementIT {
    private static final String TOPIC = "bondy.user.added";

    @TempDir private static Path folder;
    private static ManagedRouter router;
    private static WebhookServer server;

    @BeforeAll
    static void start() throws IOException {
        server = new WebhookServer();
        router = ManagedRouter.start(folder);
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
        server.close();
    }

    private static Map<String, Object> link(String name) {
        return Map.of(
                "name",
                name,
                "connector",
                "http",
                "url",
                server.url(),
                "secret",
                "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
    }

    /** Returns a mapping that sends a webhook for each user added to the realm. */
    private static Map<String, Object> mapping(String name, String link, String value) {
        return Map.of(
                "name",
                name,
                "link",
                link,
                "match",
                Map.of("realm", ManagedRouter.REALM, "topic", TOPIC),
                "retry",
                Map.of("min", "10ms", "max", "50ms"),
                "action",
                Map.of("topic", name, "value", value, "options", Map.of("encoding", "string")));
    }

    private static Map<String, Object> withClientId(String name, String link, String id) {
        return with(mapping(name, link, ""), "action", Map.of("options", Map.of("client_id", id)));
    }

    private static Map<String, Object> status(Caller admin, String name) throws IOException {
        return Caller.dict(admin.result("bondy.bridge.status", name));
    }

    private static void addUser(String name) throws IOException {
        try (Caller operator = router.operator()) {
            operator.result("bondy.user.add", Map.of("username", name));
        }
    }

    private static void awaitHook(String mapping, String body) {
        eventually()
                .until(
                        () ->
                                server.hooks().stream()
                                        .anyMatch(
                                                hook ->
                                                        hook.path().equals("/" + mapping)
                                                                && hook.body().equals(body)));
    }

    @Test
    @Exercises({
        "bondy.bridge.link.add",
        "bondy.bridge.link.get",
        "bondy.bridge.link.list",
        "bondy.bridge.link.update",
        "bondy.bridge.link.remove",
        "bondy.bridge.add",
        "bondy.bridge.get",
        "bondy.bridge.list",
        "bondy.bridge.update",
        "bondy.bridge.remove",
        "bondy.bridge.pause",
        "bondy.bridge.resume",
        "bondy.bridge.restart",
        "bondy.bridge.status",
        "bondy.bridge.check"
    })
    void managesMappingWhileEventsFlow() throws Exception {
        try (Caller admin = router.admin();
                Caller watcher = router.admin()) {
            Map<String, Object> added =
                    Caller.dict(admin.result("bondy.bridge.link.add", link("web")));
            assertThat(added).containsEntry("secret", "***");
            assertThat(Caller.list(admin.result("bondy.bridge.link.list"))).hasSize(1);
            Map<String, Object> mapping = mapping("people", "web", "{{event.args |> last}}");
            assertThat(admin.result("bondy.bridge.check", mapping, Map.of("args", List.of("joe"))))
                    .asString()
                    .contains("value=joe", "topic=people", "would_send=true");

            watcher.subscribe("bondy.bridge.added");
            admin.result("bondy.bridge.add", mapping);
            assertThat(watcher.event().args()).containsExactly("people");
            assertThat(admin.result("bondy.bridge.get", "people")).isEqualTo(mapping);
            assertThat(Caller.list(admin.result("bondy.bridge.list"))).containsExactly(mapping);
            addUser("ann");
            awaitHook("people", "ann");

            admin.result("bondy.bridge.pause", "people");
            addUser("bob");
            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(status(admin, "people"))
                                            .containsEntry("state", "paused")
                                            .containsEntry("queued", 1L));
            admin.result("bondy.bridge.restart", "people");
            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(status(admin, "people"))
                                            .containsEntry("recovered", 1L)
                                            .containsEntry("queued", 1L));
            admin.result("bondy.bridge.resume", "people");
            awaitHook("people", "bob");

            admin.result("bondy.bridge.update", "people", mapping("people", "web", "somebody"));
            addUser("cid");
            awaitHook("people", "somebody");

            var updatedLink =
                    new HashMap<>(Caller.dict(admin.result("bondy.bridge.link.get", "web")));
            updatedLink.put("url", server.url() + "/more");
            admin.result("bondy.bridge.link.update", "web", updatedLink);
            assertThat(admin.result("bondy.bridge.link.get", "web")).asString().contains("/more");
            addUser("dan");
            awaitHook("more/people", "somebody");

            admin.result("bondy.bridge.remove", "people");
            admin.result("bondy.bridge.link.remove", "web");
            assertRejected(admin, "bondy.error.not_found", "name", "bondy.bridge.get", "people");
            assertRejected(admin, "bondy.error.not_found", "name", "bondy.bridge.link.get", "web");
        }
    }

    @Test
    @Exercises({
        "bondy.bridge.dead_letter.list",
        "bondy.bridge.dead_letter.replay",
        "bondy.bridge.dead_letter.purge"
    })
    void deadLettersRejectedRecordsUntilReplayedOrPurged() throws Exception {
        try (Caller admin = router.admin()) {
            admin.result("bondy.bridge.link.add", link("picky"));
            admin.result("bondy.bridge.add", mapping("letters", "picky", "{{event.args |> last}}"));
            server.respondWith(400);
            addUser("eva");
            addUser("fay");
            eventually().until(() -> status(admin, "letters").get("dead_letters").equals(2L));
            List<Object> deadLetters =
                    Caller.list(admin.result("bondy.bridge.dead_letter.list", "letters"));
            assertThat(deadLetters)
                    .asString()
                    .contains("the server returned HTTP status 400", "eva", "fay");

            server.respondWith(204);
            Object first = Caller.dict(deadLetters.getFirst()).get("id");
            assertThat(admin.result("bondy.bridge.dead_letter.replay", "letters", List.of(first)))
                    .isEqualTo(1L);
            awaitHook("letters", "eva");
            Object second = Caller.dict(deadLetters.getLast()).get("id");
            for (String verb : List.of("replay", "purge")) {
                assertRejected(
                        admin,
                        "bondy.error.not_found",
                        "ids",
                        "bondy.bridge.dead_letter." + verb,
                        "letters",
                        List.of(first, second));
            }
            assertThat(admin.result("bondy.bridge.dead_letter.purge", "letters")).isEqualTo(1L);

            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(status(admin, "letters"))
                                            .containsEntry("dead_letters", 0L)
                                            .containsEntry("delivered", 1L)
                                            .containsEntry("failed", 2L));
            admin.result("bondy.bridge.remove", "letters");
        } finally {
            server.respondWith(204);
        }
    }

    @Test
    @Exercises("bondy.bridge.skip")
    void skipsEventThatIsBeingRetried() throws Exception {
        try (Caller admin = router.admin()) {
            admin.result("bondy.bridge.link.add", link("broken"));
            admin.result("bondy.bridge.add", mapping("stuck", "broken", "{{event.args |> last}}"));
            assertThat(admin.result("bondy.bridge.skip", "stuck")).isEqualTo(0L);
            server.respondWith(503);
            addUser("gus");
            addUser("hal");
            eventually().until(() -> !status(admin, "stuck").get("retried").equals(0L));

            assertThat(admin.result("bondy.bridge.skip", "stuck")).isEqualTo(1L);

            assertThat(admin.result("bondy.bridge.dead_letter.list", "stuck"))
                    .asString()
                    .contains("skipped", "503", "gus")
                    .doesNotContain("hal");
            server.respondWith(204);
            awaitHook("stuck", "hal");
            admin.result("bondy.bridge.remove", "stuck");
            admin.result("bondy.bridge.link.remove", "broken");
        } finally {
            server.respondWith(204);
        }
    }

    @Test
    void keepsEventsAndReportsProblemWhileEndpointRefusesThem() throws Exception {
        String kind = "bridge_mapping_blocked";
        try (Caller admin = router.admin()) {
            admin.result("bondy.bridge.link.add", link("expired"));
            admin.result("bondy.bridge.add", mapping("kept", "expired", "{{event.args |> last}}"));
            server.respondWith(401);
            addUser("kim");
            eventually().until(() -> router.process().problems(kind).containsKey("kept"));

            server.respondWith(204);
            awaitHook("kept", "kim");
            eventually().until(() -> router.process().problems(kind).isEmpty());
            admin.result("bondy.bridge.remove", "kept");
            admin.result("bondy.bridge.link.remove", "expired");
        } finally {
            server.respondWith(204);
        }
    }

    @Test
    void rejectsInvalidMappingWithoutSideEffects() throws Exception {
        try (Caller admin = router.admin()) {
            String add = "bondy.bridge.add";
            Map<String, Object> valid = mapping("bad", "web", "x");
            assertRejected(
                    admin, "bondy.error.invalid_value", "mapping", add, without(valid, "match"));
            assertRejected(
                    admin, "bondy.error.invalid_value", "mapping", add, with(valid, "shrads", 2));
            admin.result("bondy.bridge.link.add", link("checked"));
            eventually()
                    .untilAsserted(
                            () ->
                                    assertRejected(
                                            admin,
                                            "bondy.error.invalid_value",
                                            "mapping",
                                            add,
                                            mapping("bad", "checked", "{{evnt.topic}}")));
            admin.result("bondy.bridge.link.remove", "checked");
            assertRejected(
                    admin,
                    "bondy.error.invalid_value",
                    "mapping",
                    "bondy.bridge.check",
                    mapping("bad", "web", "{{evnt.topic}}"));
            try (Caller operator = router.operator()) {
                assertRejected(operator, ManagedRouter.NOT_AUTHORIZED, "", add, valid);
            }
            assertRejected(admin, "bondy.error.not_found", "name", "bondy.bridge.get", "bad");
        }
    }

    @Test
    @Exercises("bondy.bridge.connector.list")
    void describesSettingsOfConnectors() throws Exception {
        try (Caller admin = router.admin()) {
            assertThat(admin.result("bondy.bridge.connector.list"))
                    .asString()
                    .contains("name=http", "key=url", "key=oauth.client_secret", "default=POST");
        }
    }

    @Test
    @Exercises("bondy.bridge.link.test")
    void testsLinkWithoutStoringIt() throws Exception {
        String test = "bondy.bridge.link.test";
        try (Caller admin = router.admin();
                Caller operator = router.operator()) {
            assertThat(Caller.dict(admin.result(test, link("trial")))).containsKey("result");
            assertRejected(admin, "bondy.error.not_found", "", test, Map.of("name", "trial"));
            Map<String, Object> unknown = with(link("trial"), "connector", "none");
            assertRejected(admin, "bondy.error.invalid_value", "link", test, unknown);
            assertRejected(operator, ManagedRouter.NOT_AUTHORIZED, "", test, link("trial"));
        }
    }

    @Test
    void rejectsLinkUpdateThatWouldBreakAMapping() throws Exception {
        Map<String, Object> link =
                Map.of("name", "broker", "connector", "mqtt", "endpoint", "127.0.0.1:1");
        var action = Map.of("options", Map.of("message_expiry", "60s"));
        router.process().deploy("io.patchbay.bridge.mqtt");
        try (Caller admin = router.admin()) {
            admin.result("bondy.bridge.link.add", link);
            router.process().awaitLog("Link broker is open");
            admin.result(
                    "bondy.bridge.add", with(mapping("expiring", "broker", ""), "action", action));

            String update = "bondy.bridge.link.update";
            String invalid = "bondy.error.invalid_value";
            assertRejected(
                    admin, invalid, "link", update, "broker", with(link, "version", "3.1.1"));
            assertRejected(admin, invalid, "link", update, "broker", link("broker"));
            assertRejected(admin, invalid, "link", update, "broker", with(link, "name", "renamed"));
            admin.result(update, "broker", with(link, "keep_alive", "10s"));

            // Client IDs must differ on one broker, also across links and after expansion.
            Map<String, Object> other = with(link, "name", "other");
            admin.result("bondy.bridge.add", withClientId("first", "broker", "a-{{broker.node}}"));
            admin.result(
                    "bondy.bridge.update",
                    "first",
                    withClientId("first", "broker", "a-{{broker.node}}"));
            Map<String, Object> second = withClientId("second", "other", "a-{{broker.node}}");
            admin.result("bondy.bridge.add", second);
            assertRejected(
                    admin,
                    invalid,
                    "link",
                    "bondy.bridge.link.add",
                    with(other, "endpoint", "mqtt://localhost:1"));
            admin.result("bondy.bridge.link.add", with(other, "endpoint", "127.0.0.1:2"));
            assertRejected(admin, invalid, "link", update, "other", other);
            assertRejected(
                    admin, invalid, "mapping", "bondy.bridge.add", with(second, "name", "third"));
            assertRejected(
                    admin,
                    invalid,
                    "mapping",
                    "bondy.bridge.update",
                    "second",
                    with(second, "link", "broker"));

            admin.result("bondy.bridge.remove", "first");
            admin.result("bondy.bridge.remove", "second");
            admin.result("bondy.bridge.link.remove", "other");

            admin.result("bondy.bridge.remove", "expiring");
            admin.result("bondy.bridge.link.remove", "broker");
        }
    }

    @Test
    void isNotReadyWhileRequiredMappingIsDown() throws Exception {
        try (Caller admin = router.admin()) {
            var required = with(mapping("needed", "nowhere", "x"), "ready", true);
            admin.result("bondy.bridge.add", required);

            assertThat(router.process().get("/ready").statusCode()).isEqualTo(503);
            assertThat(router.process().get("/ready").body())
                    .contains("mapping needed: link nowhere: not configured");

            admin.result("bondy.bridge.remove", "needed");
            assertThat(router.process().get("/ready").statusCode()).isEqualTo(204);
        }
    }

    private static Map<String, Object> encodedWith(Map<String, Object> encoding) {
        var options = Map.of("encoding", encoding);
        var action = Map.of("topic", "t", "value", "{{event.args |> last}}", "options", options);
        return with(mapping("encoded", "hooks", ""), "action", action);
    }

    @Test
    void validatesAndRedactsSettingsOfHotDeployedConverters() throws Exception {
        var registry =
                Map.of("url", "http://localhost:1", "username", "joe", "password", "hunter2");
        var mapping = encodedWith(Map.of("type", "avro", "registry", registry));
        String url = server.url().replace("//", "//joe:hunter2@");
        try (Caller admin = router.admin()) {
            assertThat(admin.result("bondy.bridge.link.add", with(link("hooks"), "url", url)))
                    .asString()
                    .contains("joe:***@")
                    .doesNotContain("hunter2");
            assertThat(admin.result("bondy.bridge.add", mapping))
                    .asString()
                    .contains("type=avro", "url=***")
                    .doesNotContain("hunter2");
            eventually()
                    .until(
                            () ->
                                    status(admin, "encoded")
                                            .toString()
                                            .contains("converter avro is not installed"));

            router.process().deploy("io.patchbay.bridge.avro");
            eventually().until(() -> status(admin, "encoded").get("state").equals("running"));
            Object shown = admin.result("bondy.bridge.get", "encoded");
            assertThat(shown).asString().contains("username=joe", "password=***");
            admin.result("bondy.bridge.update", "encoded", shown);
            for (Map<String, Object> invalid :
                    List.<Map<String, Object>>of(
                            Map.of("type", "avro", "schema_file", "missing.avsc"),
                            Map.of("type", "avro", "registry", with(link(""), "url", url)),
                            Map.of("type", "avro", "registry", registry, "subjcet", "s"),
                            Map.of("type", "json", "registry", registry))) {
                assertRejected(
                        admin,
                        "bondy.error.invalid_value",
                        "mapping",
                        "bondy.bridge.update",
                        "encoded",
                        encodedWith(invalid));
            }

            router.process().deploy("io.patchbay.bridge.protobuf");
            router.process().awaitLog("Installed bundle io.patchbay.bridge.protobuf");
            router.process().deploy("io.patchbay.bridge.mqtt");
            admin.result(
                    "bondy.bridge.link.add",
                    Map.of("name", "samples", "connector", "mqtt", "endpoint", "127.0.0.1:1"));
            router.process().awaitLog("Link samples is open");
            assertEncodesExample(admin, "avro", "order.avsc", "020407cfd00f00");
            assertEncodesExample(admin, "protobuf", "order.proto", "0801120531392e39391a020801");

            assertThat(router.process().log()).doesNotContain("hunter2");
            admin.result("bondy.bridge.remove", "encoded");
            admin.result("bondy.bridge.link.remove", "hooks");
            admin.result("bondy.bridge.link.remove", "samples");
        }
    }

    /** Converts the order of the documentation, which loads the bundle's embedded libraries. */
    private static void assertEncodesExample(Caller admin, String type, String file, String hex)
            throws Exception {
        Path schema = Path.of("../distribution/docs/examples/schemas", file).toAbsolutePath();
        Map<String, Object> encoding = Map.of("type", type, "schema_file", schema.toString());
        var mapping = encodedWith(encoding);
        var order = Map.of("id", 1, "total", "19.99", "placed", "1970-01-01T00:00:01Z");
        var sample = Map.of("args", List.of(order));
        String expected = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(
                                                Caller.dict(
                                                        admin.result(
                                                                "bondy.bridge.check",
                                                                mapping,
                                                                sample)))
                                        .containsEntry("value", expected));

        var action =
                Map.of("type", "wamp_publish", "realm", ManagedRouter.REALM, "topic", "orders");
        var inbound =
                Map.of(
                        "link",
                        "samples",
                        "from",
                        Map.of("topics", "t", "encoding", encoding),
                        "action",
                        action);
        assertThat(admin.result("bondy.bridge.check", inbound, Map.of("value_base64", expected)))
                .asString()
                .contains("total=19.99");
        var json = with(inbound, "from", Map.of("topics", "t", "encoding", "json"));
        assertThat(admin.result("bondy.bridge.check", json, Map.of("value_base64", "MTI=")))
                .asString()
                .contains("args=[12]");
    }

    private static Map<String, Object> without(Map<String, Object> map, String key) {
        var changed = new HashMap<>(map);
        changed.remove(key);
        return changed;
    }

    private static Map<String, Object> with(Map<String, Object> map, String key, Object value) {
        var changed = new HashMap<>(map);
        changed.put(key, value);
        return changed;
    }
}
