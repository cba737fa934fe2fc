package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.ADMIN;
import static io.patchbay.itests.distribution.AdminClient.PASSWORD;
import static io.patchbay.itests.distribution.AdminClient.expect;
import static io.patchbay.itests.distribution.AdminClient.expectObject;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Map.entry;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/**
 * Tests what the admin API adds to the procedures: authentication, statuses, uploads and auditing.
 * {@code ManagementOperationsTest} checks the mapping of each route.
 */
class AdminApiIT {
    private static final String UNPRIVILEGED = "guest:" + PASSWORD;
    private static final String ACME = "/realms/com.acme";

    /** Adds a user without permissions, and one that may read the metrics, to the master realm. */
    private static final String REALMS =
            """
            , {"uri": "com.leapsight.bondy",
              "users": [{"username": "guest", "password": "correct horse"},
                {"username": "prometheus", "password": "correct horse"}],
              "grants": [{"roles": ["prometheus"], "permissions": ["wamp.call"],
                "uri": "bondy.cluster.health", "match": "exact"}],
              "sources": [
                {"usernames": ["guest", "prometheus"], "authmethod": "password", "cidr": "127.0.0.0/8"}]}]
            """;

    @TempDir private static Path folder;

    private static RouterProcess router;
    private static AdminClient admin;
    private static AdminResponseCheck responses;

    @BeforeAll
    static void start() throws Exception {
        router = RouterProcess.in(folder).withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);
        Path file = router.etc("realms.json");
        String shipped = Files.readString(file).strip();
        Files.writeString(file, shipped.substring(0, shipped.length() - 1) + REALMS);
        Files.writeString(router.etc("io.patchbay.deployer.cfg"), "api.enabled = true");
        router.start();
        admin = AdminClient.of(router);
        responses = new AdminResponseCheck(admin.send("GET", "/openapi.json").body());
        admin.observe(responses);
        expect(
                201,
                send(
                        "POST",
                        "/realms",
                        ADMIN,
                        Map.of("uri", "com.acme", "authmethods", List.of("password"))));
    }

    @AfterEach
    void responsesMatchOpenApiDocument() {
        List<String> violations = List.copyOf(responses.violations);
        responses.violations.clear();
        assertThat(violations).as("responses that contradict the declared results").isEmpty();
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
    }

    private static HttpResponse<String> send(
            String method, String path, String credentials, Object body) throws Exception {
        return admin.send(method, path, credentials, body);
    }

    private static HttpResponse<String> send(String method, String path) throws Exception {
        return admin.send(method, path);
    }

    @Test
    void rejectsMissingOrInvalidCredentials() throws Exception {
        HttpResponse<String> response = send("GET", "/realms", "", null);

        assertThat(expectObject(401, response).get("code")).isEqualTo(Wamp.AUTHENTICATION_FAILED);
        assertThat(response.headers().firstValue("www-authenticate"))
                .contains("Basic realm=\"Patchbay\", charset=\"UTF-8\"");
        expect(401, send("GET", "/realms", "admin:wrong horse", null));
        expect(401, send("GET", "/realms", "nobody:wrong horse", null));
    }

    @Test
    void forbidsRequestWithoutCallPermission() throws Exception {
        Map<?, ?> error = expectObject(403, send("GET", "/realms", UNPRIVILEGED, null));

        assertThat(error.get("code")).isEqualTo("wamp.error.not_authorized");
    }

    @Test
    void userAndGrantChangesApplyToOpenSession() throws Exception {
        HttpResponse<String> added =
                send(
                        "POST",
                        ACME + "/users",
                        ADMIN,
                        Map.of("username", "joe", "password", PASSWORD));
        assertThat(expectObject(201, added).get("has_password")).isEqualTo(true);
        assertThat(added.headers().firstValue("location")).contains(ACME + "/users/joe");
        expect(201, send("POST", ACME + "/groups", ADMIN, Map.of("name", "ops")));
        send("PUT", ACME + "/users/joe/groups/ops");
        Map<String, Object> grant =
                Map.of(
                        "roles",
                        List.of("ops"),
                        "permissions",
                        List.of("wamp.register"),
                        "uri",
                        "com.acme.",
                        "match",
                        "prefix");
        send("POST", ACME + "/grants", ADMIN, grant);
        send(
                "POST",
                ACME + "/sources",
                ADMIN,
                Map.of("usernames", "all", "authmethod", "password", "cidr", "127.0.0.0/8"));

        try (Client joe = joinAsJoe()) {
            assertThat(joe.register("com.acme.procedure")).isPositive();
            assertThat(send("GET", ACME + "/registrations").body()).contains("com.acme.procedure");

            assertSuccess(send("PUT", ACME + "/grants", ADMIN, grant));
            joe.send(Wamp.REGISTER, 2, Map.of(), "com.acme.other");
            assertThat(joe.expect(Wamp.ERROR).get(4)).isEqualTo("wamp.error.not_authorized");
            assertSuccess(send("DELETE", ACME + "/users/joe"));
            joe.expect(Wamp.GOODBYE);
        }
        expect(404, send("GET", ACME + "/users/joe"));
    }

    private static void assertSuccess(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    }

    private static Client joinAsJoe() throws IOException {
        Client client =
                Client.wrap(
                        RawSocketClientConnection.connect(
                                router.port("rawsocket-default"), Format.JSON),
                        Format.JSON);
        client.send(
                Wamp.HELLO,
                "com.acme",
                Map.ofEntries(
                        entry("roles", Map.of("callee", Map.of())),
                        entry("authmethods", List.of("password")),
                        entry("authid", "joe")));
        client.expect(Wamp.CHALLENGE);
        client.send(Wamp.AUTHENTICATE, PASSWORD, Map.of());
        client.expect(Wamp.WELCOME);
        return client;
    }

    @Test
    void auditsChangesWithoutSecrets() throws Exception {
        send("POST", ACME + "/users", ADMIN, Map.of("username", "eve", "password", PASSWORD));
        send("GET", ACME + "/users/eve");

        List<String> lines =
                Files.readAllLines(router.base().resolve("log/audit.log")).stream()
                        .filter(line -> line.contains("\"eve\""))
                        .toList();

        assertThat(lines).hasSize(1);
        assertThat(lines.getFirst())
                .contains(
                        "\"procedure\":\"bondy.user.add\"",
                        "\"outcome\":\"done\"",
                        "\"authid\":\"admin\"",
                        "\"fields\":[\"password\",\"username\"]")
                .doesNotContain(PASSWORD);
    }

    @Test
    void doesNotAuditReadOnlyProcedures() throws Exception {
        expect(200, send("GET", ACME + "/quota_usage"));
        expect(200, send("GET", "/cluster"));
        expect(200, send("GET", "/cluster/members"));
        expect(201, send("POST", ACME + "/groups", ADMIN, Map.of("name", "auditors")));

        assertThat(router.base().resolve("log/audit.log"))
                .content()
                .contains("auditors")
                .doesNotContain("bondy.quota.usage", "bondy.cluster.info", "bondy.cluster.members");
    }

    @Test
    void callsArbitraryProcedure() throws Exception {
        Map<?, ?> result =
                expectObject(
                        200,
                        send("POST", "/services/call", ADMIN, Map.of("procedure", "bondy.ping")));

        assertThat(result.get("args")).isEqualTo(List.of("pong"));
        assertThat(result.get("kwargs")).isEqualTo(Map.of());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET|/realms/com.nowhere|404|bondy.error.not_found",
                "GET|/nothing|404|wamp.error.no_such_procedure",
                "GET|/realms/com.acme/users/nobody|404|bondy.error.not_found",
                "PATCH|/realms|405|bondy.error.invalid_data",
                "GET|/realms/com.acme?colour=red|400|bondy.error.invalid_data",
                "DELETE|/realms/com.acme?force=perhaps|400|bondy.error.invalid_data",
                "POST|/realms|415|bondy.error.invalid_data"
            })
    void returnsStatusAndErrorCodeForInvalidRequest(
            String method, String path, int status, String code) throws Exception {
        assertThat(expectObject(status, send(method, path)).get("code")).isEqualTo(code);
    }

    @Test
    void reportsInvalidBodyField() throws Exception {
        Object realm = expect(400, send("POST", "/realms", ADMIN, Map.of("uri", 7)));
        Object user =
                expect(
                        400,
                        send(
                                "POST",
                                ACME + "/users",
                                ADMIN,
                                Map.of("username", "ann", "shoe_size", 43)));
        Object password =
                expect(400, send("POST", ACME + "/users/joe/change_password", ADMIN, Map.of()));
        Object duplicate = expect(409, send("POST", "/realms", ADMIN, Map.of("uri", "com.acme")));

        assertThat(realm.toString()).contains("uri", "7");
        assertThat(user.toString()).contains("shoe_size");
        assertThat(password.toString()).contains("body field 'password' is missing");
        assertThat(duplicate.toString()).contains("already_exists");
    }

    @Test
    void allowHeaderMatchesOpenApiDocument() throws Exception {
        Map<?, ?> document = expectObject(200, send("GET", "/openapi.json", "", null));
        var mismatches = new ArrayList<String>();

        for (var path : ((Map<?, ?>) document.get("paths")).entrySet()) {
            String actual = path.getKey().toString().replaceAll("\\{[a-z]+}", "x");
            for (String prefix : List.of("", "/v1.0")) {
                HttpResponse<String> options = send("OPTIONS", prefix + actual, "", null);
                var methods = new TreeSet<String>(List.of("OPTIONS"));
                ((Map<?, ?>) path.getValue())
                        .keySet()
                        .forEach(m -> methods.add(m.toString().toUpperCase(Locale.ROOT)));
                if (!options.headers()
                                .firstValue("allow")
                                .orElse("")
                                .equals(String.join(", ", methods))
                        && !List.of("/ping", "/ready", "/metrics").contains(actual)) {
                    mismatches.add(prefix + actual + " " + options.statusCode());
                }
            }
        }

        assertThat(document.get("openapi")).isEqualTo("3.1.0");
        assertThat(mismatches).isEmpty();
    }

    @Test
    void acceptsTicketUntilRevoked() throws Exception {
        String ticket = ticket();
        expect(200, send("GET", "/realms", ticket, null));

        Map<String, Object> call =
                Map.of("procedure", "bondy.ticket.revoke", "args", List.of(ticket));
        expect(200, send("POST", "/services/call", ADMIN, call));

        expect(401, send("GET", "/realms", ticket, null));
        expect(401, send("GET", "/realms", "no.such.ticket", null));
    }

    private static String ticket() throws Exception {
        Map<String, Object> call = Map.of("procedure", "bondy.ticket.issue");
        Map<?, ?> result = expectObject(200, send("POST", "/services/call", ADMIN, call));
        return ((Map<?, ?>) ((List<?>) result.get("args")).get(0)).get("ticket").toString();
    }

    private static Map<String, Object> realm(String uri) {
        return Map.of(
                "uri",
                uri,
                "authmethods",
                List.of("trust"),
                "sources",
                List.of(Map.of("usernames", "all", "authmethod", "trust", "cidr", "127.0.0.0/8")));
    }

    private static Map<?, ?> getObject(String path) throws Exception {
        return expectObject(200, admin.send("GET", path));
    }

    private static List<?> getList(String path) throws Exception {
        return (List<?>) expect(200, admin.send("GET", path));
    }

    /** Fetches a list and returns the given field of each element. */
    private static List<Object> listField(String path, String field) throws Exception {
        return getList(path).stream().<Object>map(entry -> ((Map<?, ?>) entry).get(field)).toList();
    }

    /** Opens a session for a user of the realm. */
    private static Caller caller(String realm, String user) throws IOException {
        return Caller.join(router.port("rawsocket-default"), realm, user);
    }

    @Test
    void enablesAndDisablesAccessLogAtRuntime() throws Exception {
        String path = "/log_levels/io.patchbay.access";
        Map<String, String> off = Map.of("logger", "io.patchbay.access", "level", "OFF");
        Path file = router.base().resolve("log/access.log");
        expect(400, admin.send("PUT", path, ADMIN, Map.of("level", "LOUD")));
        expect(
                400,
                admin.send("PUT", "/log_levels/io.patchbay.audit", ADMIN, Map.of("level", "OFF")));
        assertThat(file).isEmptyFile();

        admin.sendOk("PUT", path, Map.of("level", "INFO"));
        assertThat(getList("/log_levels").contains(off)).isFalse();
        router.get("/logged?token=secret");
        RouterProcess.eventually()
                .untilAsserted(
                        () ->
                                assertThat(file)
                                        .content()
                                        .contains("path=\"/logged\" status=\"404\""));
        assertThat(file).content().doesNotContain("secret");

        admin.sendOk("DELETE", path);
        assertThat(getList("/log_levels").contains(off)).isTrue();
    }

    @Test
    void showsRealmNamesInMetricsOnlyToUsersWithTheGrant() throws Exception {
        String name = "realm=\"com.acme\"";
        for (String credentials : List.of(ADMIN, "prometheus:" + PASSWORD)) {
            assertThat(send("GET", "/metrics", credentials, null).body()).contains(name);
        }
        assertThat(router.getAsAdmin("/metrics")).contains(name);

        for (String credentials : List.of("", UNPRIVILEGED, "prometheus:wrong")) {
            assertThat(send("GET", "/metrics", credentials, null).body())
                    .contains("patchbay_realm_sessions{realm=\"_other\"}")
                    .doesNotContain("com.acme", "realm1");
        }
    }

    @Test
    void servesHealthMetricsAndOpenApiWithoutAuthentication() throws Exception {
        expect(204, admin.send("GET", "/ping", "", null));
        expect(204, admin.send("GET", "/ready", "", null));
        assertThat(expect(200, admin.send("GET", "/problems", "", null))).isInstanceOf(List.class);
        var metrics = admin.send("GET", "/metrics", "", null);
        assertThat(metrics.statusCode()).isEqualTo(200);
        assertThat(metrics.body()).contains("patchbay_sessions");
        assertThat(expectObject(200, admin.send("GET", "/openapi.json", "", null)))
                .matches(document -> document.containsKey("paths"));
    }

    @Test
    void managesApiSpec() throws Exception {
        String path = "/api_specs/com.acme.api";
        admin.sendOk("POST", "/services/validate_api_spec", api("first"));
        expect(404, admin.send("GET", path));
        var created = admin.send("POST", "/api_specs?details=true", ADMIN, api("first"));
        expect(201, created);
        assertThat(created.headers().firstValue("location")).hasValue(path);
        expect(204, admin.send("POST", "/services/load_api_spec", ADMIN, api("second")));
        assertThat(getObject(path).get("name")).isEqualTo("second");
        assertThat(listField("/api_specs", "id")).contains("com.acme.api");

        assertThat(getObject(path + "/openapi").get("info"))
                .hasToString("{title=second, version=1}");

        admin.sendOk("PUT", path + "/revision/1");
        assertThat(getObject(path + "/info").get("name")).isEqualTo("first");
        assertThat(getList(path + "/history")).hasSize(3);
        expect(204, admin.send("POST", "/api_specs", ADMIN, api("third")));
        expect(204, admin.send("DELETE", path));
        expect(404, admin.send("GET", path));
        expect(204, admin.send("DELETE", path));
    }

    private static Map<String, Object> api(String name) {
        return Map.of(
                "id",
                "com.acme.api",
                "name",
                name,
                "realm_uri",
                "com.acme",
                "versions",
                Map.of("1", Map.of("base_path", "/", "paths", Map.of())));
    }

    @Test
    void changesPassword() throws Exception {
        String master = "/realms/com.leapsight.bondy";
        Map<String, Object> eve =
                Map.of(
                        "username",
                        "ida",
                        "password",
                        "another secret",
                        "groups",
                        List.of("bondy.administrators"));
        expect(201, admin.send("POST", master + "/users", ADMIN, eve));
        expect(200, admin.send("GET", ACME, "ida:another secret", null));

        admin.sendOk(
                "POST",
                master + "/users/ida/change_password",
                Map.of("password", "a third secret", "old_password", "another secret"));
        expect(401, admin.send("GET", ACME, "ida:another secret", null));
        expect(200, admin.send("GET", ACME, "ida:a third secret", null));

        admin.sendOk(
                "POST",
                master + "/services/change_password",
                Map.of("username", "ida", "password", "a fourth secret"));
        expect(401, admin.send("GET", ACME, "ida:a third secret", null));
        expect(200, admin.send("GET", ACME, "ida:a fourth secret", null));
    }

    @Test
    void cachesPasswordVerification() throws Exception {
        expect(200, admin.send("GET", ACME));
        double before = router.metric("patchbay_passwords_hashed_total");

        for (int i = 0; i < 10; i++) {
            expect(200, admin.send("GET", ACME));
        }
        expect(401, admin.send("GET", ACME, "admin:wrong horse", null));

        assertThat(router.metric("patchbay_passwords_hashed_total") - before).isLessThan(3);
        assertThat(router.metric("patchbay_password_cache_hits_total")).isGreaterThan(8);
    }

    @Test
    void searchesUsersSessionsAndRegistry() throws Exception {
        String path = "/realms/com.joined";
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.joined")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "joe")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "sue")));
        try (Caller joe = caller("com.joined", "joe");
                Caller sue = caller("com.joined", "sue")) {
            assertThat(getObject(path + "/sessions_summary").get("sessions")).hasToString("2");
            assertThat(listField(path + "/sessions?search=JOE", "authid")).containsExactly("joe");
            assertThat(listField(path + "/users?search=SU", "username")).containsExactly("sue");
            List<String> permissions = List.of("wamp.register", "wamp.subscribe");
            admin.sendOk(
                    "POST",
                    path + "/grants",
                    Map.of("roles", "joe", "permissions", permissions, "uri", "com.a."));
            long registration = joe.register("com.a.procedure");
            long subscription = joe.subscribe("com.a.topic");
            assertThat(getList(path + "/registrations?search=A.proc")).hasSize(1);
            assertThat(getList(path + "/registrations?search=topic")).isEmpty();
            assertThat(getList(path + "/registrations?after=" + registration)).isEmpty();
            assertThat(listField(path + "/subscriptions?search=a.topic", "entry_id"))
                    .containsExactly(subscription);
            Object id = listField(path + "/sessions?search=joe&limit=1", "session").get(0);
            assertThat(getObject(path + "/sessions/" + id).get("authid")).isEqualTo("joe");

            admin.sendOk("DELETE", path + "/sessions/" + id + "?message=maintenance");

            assertThat(joe.awaitClosed()).isTrue();
            assertThat(sue.result("bondy.ping")).isEqualTo("pong");
        }
        expect(404, admin.send("DELETE", path + "/sessions/1"));
    }

    @Test
    void explainsInheritedGrantAndDisabledSecurity() throws Exception {
        var grant = Map.of("roles", "all", "permissions", List.of("wamp.subscribe"), "uri", "a.");
        var prototype = Map.of("uri", "com.base", "is_prototype", true, "grants", List.of(grant));
        var users = List.of(Map.of("username", "joe"));
        var realm = Map.of("uri", "com.derived", "prototype_uri", "com.base", "users", users);
        expect(201, admin.send("POST", "/realms", ADMIN, prototype));
        expect(201, admin.send("POST", "/realms", ADMIN, realm));
        String check = "/realms/com.derived/permission_check?authid=joe&permission=wamp.subscribe";

        Map<?, ?> allowed = getObject(check + "&uri=a.b.&match=prefix");
        assertThat(allowed.get("reason")).isEqualTo("allow_grant");
        assertThat(allowed.get("grants")).asString().contains("realm=com.base");
        assertThat(getObject(check + "&uri=a&match=prefix").get("reason")).isEqualTo("no_grant");

        admin.sendOk("DELETE", "/realms/com.derived/security_enabled");
        assertThat(getObject(check + "&uri=b").get("reason")).isEqualTo("security_disabled");
    }

    @Test
    void browserLoginNeedsCookieAndCsrfTokenUntilLogout() throws Exception {
        var login = admin.send("POST", "/login");
        String token = (String) expectObject(200, login).get("csrf_token");
        String setCookie = login.headers().firstValue("set-cookie").orElseThrow();
        String cookie = setCookie.substring(0, setCookie.indexOf(';'));
        String[] both = {"cookie", cookie, "x-csrf-token", token};
        assertThat(setCookie).contains("HttpOnly", "SameSite=Strict");

        expect(200, admin.send("GET", "/realms", "", null, both));
        expect(401, admin.send("GET", "/realms", "", null, "cookie", cookie));
        expect(401, admin.send("GET", "/realms", "", null, "x-csrf-token", token));

        expect(204, admin.send("DELETE", "/login", "", null, both));
        var rejected = admin.send("GET", "/realms", "", null, both);
        expect(401, rejected);
        assertThat(rejected.headers().firstValue("www-authenticate"))
                .hasValue("Bearer realm=\"Patchbay\"");
    }

    @Test
    void setsQuotasAndReportsTheirUsage() throws Exception {
        String path = "/realms/com.limited";
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.limited")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "joe")));
        try (Caller joe = caller("com.limited", "joe")) {
            admin.sendOk("PUT", path, Map.of("quotas", Map.of("sessions_max", 7)));

            assertThat(getObject(path).get("quotas")).hasToString("{sessions_max=7}");
            assertThat(getObject(path + "/quota_usage").toString())
                    .contains("limits={sessions_max=7}", "{sessions=1,");
            assertThat(admin.send("GET", "/metrics").body())
                    .contains(
                            "patchbay_quota_usage{quota=\"sessions_max\",realm=\"com.limited\"} 1");
            assertThat(joe.call("bondy.quota.usage").error())
                    .isEqualTo("wamp.error.not_authorized");
        }
        expect(404, admin.send("GET", "/realms/com.none/quota_usage"));
    }

    @Test
    void installsRollsBackAndRemovesBundle() throws Exception {
        String kafka = "io.patchbay.bridge.kafka";
        String path = "/bundles/" + kafka;
        byte[] jar = Files.readAllBytes(router.shipped(kafka));
        expect(403, admin.send("POST", "/bundles", ADMIN, jar));
        admin.sendOk(
                "POST",
                "/realms/com.leapsight.bondy/grants",
                Map.of(
                        "roles",
                        List.of("admin"),
                        "permissions",
                        List.of("patchbay.deploy"),
                        "uri",
                        "bondy.bundle.",
                        "match",
                        "prefix"));
        expect(415, admin.send("POST", "/bundles", ADMIN, Map.of()));

        admin.sendOk("POST", "/bundles", jar);
        admin.sendOk("POST", "/bundles", PluginJar.withVersion(router.shipped(kafka), "0.2.0"));
        assertThat(listField(path, "version")).containsExactly("0.2.0", "0.1.0");
        admin.sendOk("POST", path + "/rollback");
        assertThat(listField(path, "version")).containsExactly("0.1.0");
        assertThat((List<?>) getObject("/cluster/bundles").get("differences")).isEmpty();

        admin.sendOk("DELETE", path);
        assertThat(listField("/bundles", "name"))
                .contains("io.patchbay.core")
                .doesNotContain(kafka);
    }

    @Test
    void routesFollowInstalledFeatures() throws Exception {
        expect(200, send("GET", "/bridges"));

        admin.sendOk("DELETE", "/features/bridge");
        RouterProcess.eventually().until(() -> send("GET", "/bridges").statusCode() == 404);
        assertThat(send("GET", "/openapi.json").body()).doesNotContain("/bridges");

        admin.sendOk("PUT", "/features/bridge");
        RouterProcess.eventually().until(() -> send("GET", "/bridges").statusCode() == 200);
    }
}
