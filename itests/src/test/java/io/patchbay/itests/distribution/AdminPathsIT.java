package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.ADMIN;
import static io.patchbay.itests.distribution.AdminClient.PASSWORD;
import static io.patchbay.itests.distribution.AdminClient.expect;
import static io.patchbay.itests.distribution.AdminClient.expectObject;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;
import io.patchbay.itests.client.OperationCoverage;
import io.patchbay.itests.client.PluginJar;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/** Tests the effect of every endpoint of the admin API. */
class AdminPathsIT {
    private static final String REALM = "/realms/com.paths";
    private static final String OTHER_PASSWORD = "another secret";

    @TempDir private static Path folder;

    private static RouterProcess router;
    private static AdminClient admin;
    private static AdminResponseCheck responses;

    @BeforeAll
    static void start() throws Exception {
        router = RouterProcess.in(folder).withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);
        Files.writeString(router.etc("io.patchbay.deployer.cfg"), "api.enabled = true");
        router.start();
        admin = AdminClient.of(router);
        responses = new AdminResponseCheck(admin.send("GET", "/openapi.json").body());
        admin.observe(responses);
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.paths")));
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

    private static void addUser(String user) throws Exception {
        expect(201, admin.send("POST", REALM + "/users", ADMIN, Map.of("username", user)));
    }

    /** Opens a session for a user of the realm. */
    private static Caller caller(String realm, String user) throws IOException {
        return Caller.join(router.port("rawsocket-default"), realm, user);
    }

    @Test
    @Exercises({"GET /log_levels", "PUT /log_levels/{logger}", "DELETE /log_levels/{logger}"})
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
    void everyEndpointIsCovered() throws Exception {
        Map<?, ?> document = expectObject(200, admin.send("GET", "/openapi.json", "", null));
        var served = new TreeSet<String>();
        ((Map<?, ?>) document.get("paths"))
                .forEach(
                        (path, methods) ->
                                ((Map<?, ?>) methods)
                                        .keySet()
                                        .forEach(
                                                method ->
                                                        served.add(
                                                                method.toString()
                                                                                .toUpperCase(
                                                                                        Locale.ROOT)
                                                                        + " "
                                                                        + path)));

        assertThat(served).isNotEmpty();
        // Offsets need a Kafka broker.
        assertThat(OperationCoverage.declaredBy(getClass(), BrokersIT.class))
                .filteredOn(operation -> operation.contains(" /"))
                .containsExactlyElementsOf(served);
    }

    @Test
    @Exercises({"GET /ping", "GET /ready", "GET /problems", "GET /metrics", "GET /openapi.json"})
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
    @Exercises({
        "GET /api_specs",
        "POST /api_specs",
        "POST /services/load_api_spec",
        "POST /services/validate_api_spec",
        "GET /api_specs/{api}",
        "GET /api_specs/{api}/info",
        "GET /api_specs/{api}/openapi",
        "GET /api_specs/{api}/history",
        "PUT /api_specs/{api}/revision/{revision}",
        "DELETE /api_specs/{api}"
    })
    void managesApiSpec() throws Exception {
        String path = "/api_specs/com.paths.api";
        admin.sendOk("POST", "/services/validate_api_spec", api("first"));
        expect(404, admin.send("GET", path));
        var created = admin.send("POST", "/api_specs?details=true", ADMIN, api("first"));
        expect(201, created);
        assertThat(created.headers().firstValue("location")).hasValue(path);
        expect(204, admin.send("POST", "/services/load_api_spec", ADMIN, api("second")));
        assertThat(getObject(path).get("name")).isEqualTo("second");
        assertThat(listField("/api_specs", "id")).contains("com.paths.api");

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
                "com.paths.api",
                "name",
                name,
                "realm_uri",
                "com.paths",
                "versions",
                Map.of("1", Map.of("base_path", "/", "paths", Map.of())));
    }

    @Test
    @Exercises("POST /services/call")
    void callsProcedure() throws Exception {
        Map<String, Object> call =
                Map.of(
                        "procedure",
                        "bondy.rbac.authorize",
                        "args",
                        List.of("anonymous", "wamp.call", "com.paths"));
        Map<?, ?> result = (Map<?, ?>) admin.sendOk("POST", "/services/call", call);

        assertThat(result.get("args")).isEqualTo(List.of(false));
        assertThat(result.get("kwargs").toString()).contains("wamp.call on 'com.paths'");
    }

    @Test
    @Exercises({
        "GET /realms",
        "POST /realms",
        "GET /realms/{realm}",
        "PUT /realms/{realm}",
        "DELETE /realms/{realm}",
        "GET /realms/{realm}/security_enabled",
        "PUT /realms/{realm}/security_enabled",
        "DELETE /realms/{realm}/security_enabled"
    })
    void managesRealm() throws Exception {
        String path = "/realms/com.made";
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.made")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "joe")));
        assertThat(listField("/realms", "uri")).contains("com.made");
        admin.sendOk("PUT", path, Map.of("description", "made by hand"));
        assertThat(getObject(path).get("description")).isEqualTo("made by hand");

        String security = path + "/security_enabled";
        try (Caller joe = caller("com.made", "joe")) {
            assertThat(expect(200, admin.send("GET", security))).isEqualTo(true);
            assertThat(callUnknownProcedure(joe)).isEqualTo("wamp.error.not_authorized");
            admin.sendOk("DELETE", security);
            assertThat(expect(200, admin.send("GET", security))).isEqualTo(false);
            assertThat(callUnknownProcedure(joe)).isEqualTo("wamp.error.no_such_procedure");
            admin.sendOk("PUT", security);
            assertThat(expect(200, admin.send("GET", security))).isEqualTo(true);
            assertThat(callUnknownProcedure(joe)).isEqualTo("wamp.error.not_authorized");
        }

        expect(409, admin.send("DELETE", path));
        admin.sendOk("DELETE", path + "?force=true");
        expect(404, admin.send("GET", path));
        assertThat(listField("/realms", "uri")).doesNotContain("com.made");
    }

    /** Calls an unregistered procedure and returns the error URI. */
    private static String callUnknownProcedure(Caller caller) throws IOException {
        return caller.call("com.paths.nothing").error();
    }

    @Test
    @Exercises({
        "GET /realms/{realm}/users",
        "POST /realms/{realm}/users",
        "GET /realms/{realm}/users/{user}",
        "PUT /realms/{realm}/users/{user}",
        "DELETE /realms/{realm}/users/{user}",
        "POST /realms/{realm}/users/{user}/aliases",
        "PUT /realms/{realm}/users/{user}/aliases/{alias}",
        "DELETE /realms/{realm}/users/{user}/aliases/{alias}"
    })
    void managesUser() throws Exception {
        String users = REALM + "/users";
        String ann = users + "/ann";
        addUser("ann");
        addUser("ann2");
        assertThat(listField(users, "username")).contains("ann", "ann2");
        assertThat(listField(users + "?after=ann&limit=1", "username")).containsExactly("ann2");
        assertThat(listField(users + "?search=NN2", "username")).containsExactly("ann2");
        admin.sendOk("PUT", ann, Map.of("meta", Map.of("floor", 3)));
        assertThat(getObject(ann).get("meta")).hasToString("{floor=3}");

        admin.sendOk("POST", ann + "/aliases", Map.of("alias", "anna"));
        admin.sendOk("PUT", ann + "/aliases/annie");
        assertThat(getObject(users + "/annie").get("aliases")).isEqualTo(List.of("anna", "annie"));
        admin.sendOk("DELETE", ann + "/aliases/anna");
        assertThat(getObject(ann).get("aliases")).isEqualTo(List.of("annie"));
        expect(404, admin.send("GET", users + "/anna"));

        try (Caller session = caller("com.paths", "annie")) {
            admin.sendOk("DELETE", ann);
            assertThat(session.awaitClosed()).isTrue();
        }
        expect(404, admin.send("GET", ann));
    }

    @Test
    void reportsInvalidUserRequests() throws Exception {
        String joe = REALM + "/users/joe";
        addUser("joe");
        Map<String, Object> none = Map.of();
        assertProblem(400, "missing_required_value", "alias", "POST", joe + "/aliases", none);
        assertProblem(
                400, "invalid_datatype", "alias", "POST", joe + "/aliases", Map.of("alias", 1));
        assertProblem(
                400, "invalid_data", "aliases", "POST", joe + "/aliases", Map.of("alias", "x"));
        addUser("jim");
        assertProblem(409, "already_exists", "aliases", "PUT", joe + "/aliases/jim", null);
        assertProblem(404, "not_found", "nobody", "GET", REALM + "/users/nobody/enabled", null);
        assertProblem(404, "not_found", "nobody", "PUT", REALM + "/users/nobody", none);
        assertProblem(400, "invalid_data", "enabled", "PUT", joe, Map.of("enabled", 1));
        assertProblem(404, "no_such_groups", "groups", "PUT", joe, Map.of("groups", List.of("no")));
        assertProblem(404, "no_such_groups", "groups", "PUT", joe + "/groups/no", null);
        assertProblem(400, "missing_required_value", "cidr", "DELETE", joe + "/sources", null);
        assertProblem(400, "invalid_value", "cidr", "DELETE", joe + "/sources?cidr=10", null);
        assertProblem(404, "not_found", "joe", "DELETE", joe + "/sources?cidr=10.0.0.0/8", null);
        assertProblem(400, "invalid_data", "limit", "GET", REALM + "/users?limit=many", null);
    }

    private static void assertProblem(
            int status, String code, String messagePart, String method, String path, Object body)
            throws Exception {
        Map<?, ?> problem = expectObject(status, admin.send(method, path, ADMIN, body));
        assertThat(problem.get("code")).isEqualTo("bondy.error." + code);
        assertThat(problem.get("message").toString()).contains(messagePart);
    }

    @Test
    @Exercises({
        "GET /realms/{realm}/users/{user}/enabled",
        "PUT /realms/{realm}/users/{user}/enabled",
        "DELETE /realms/{realm}/users/{user}/enabled"
    })
    void disablesAndEnablesUser() throws Exception {
        addUser("bob");
        String enabled = REALM + "/users/bob/enabled";
        assertThat(expect(200, admin.send("GET", enabled))).isEqualTo(true);
        try (Caller session = caller("com.paths", "bob")) {
            admin.sendOk("DELETE", enabled);
            assertThat(session.awaitClosed()).isTrue();
        }
        assertThat(expect(200, admin.send("GET", enabled))).isEqualTo(false);
        admin.sendOk("PUT", enabled);
        assertThat(expect(200, admin.send("GET", enabled))).isEqualTo(true);
        caller("com.paths", "bob").close();
    }

    @Test
    @Exercises({
        "POST /realms/{realm}/users/{user}/change_password",
        "POST /realms/{realm}/services/change_password"
    })
    void changesPassword() throws Exception {
        String master = "/realms/com.leapsight.bondy";
        Map<String, Object> eve =
                Map.of(
                        "username",
                        "eve",
                        "password",
                        OTHER_PASSWORD,
                        "groups",
                        List.of("bondy.administrators"));
        expect(201, admin.send("POST", master + "/users", ADMIN, eve));
        expect(200, admin.send("GET", REALM, "eve:" + OTHER_PASSWORD, null));

        admin.sendOk(
                "POST",
                master + "/users/eve/change_password",
                Map.of("password", "a third secret", "old_password", OTHER_PASSWORD));
        expect(401, admin.send("GET", REALM, "eve:" + OTHER_PASSWORD, null));
        expect(200, admin.send("GET", REALM, "eve:a third secret", null));

        admin.sendOk(
                "POST",
                master + "/services/change_password",
                Map.of("username", "eve", "password", "a fourth secret"));
        expect(401, admin.send("GET", REALM, "eve:a third secret", null));
        expect(200, admin.send("GET", REALM, "eve:a fourth secret", null));
    }

    @Test
    void cachesPasswordVerification() throws Exception {
        expect(200, admin.send("GET", REALM));
        double before = router.metric("patchbay_passwords_hashed_total");

        for (int i = 0; i < 10; i++) {
            expect(200, admin.send("GET", REALM));
        }
        expect(401, admin.send("GET", REALM, "admin:wrong horse", null));

        assertThat(router.metric("patchbay_passwords_hashed_total") - before).isLessThan(3);
        assertThat(router.metric("patchbay_password_cache_hits_total")).isGreaterThan(8);
    }

    @Test
    @Exercises({
        "GET /realms/{realm}/groups",
        "POST /realms/{realm}/groups",
        "GET /realms/{realm}/groups/{group}",
        "PUT /realms/{realm}/groups/{group}",
        "DELETE /realms/{realm}/groups/{group}",
        "PUT /realms/{realm}/users/{user}/groups/{group}",
        "DELETE /realms/{realm}/users/{user}/groups/{group}"
    })
    void managesGroup() throws Exception {
        addUser("kim");
        String groups = REALM + "/groups";
        expect(201, admin.send("POST", groups, ADMIN, Map.of("name", "night")));
        assertThat(listField(groups, "name")).contains("night", "anonymous");
        assertThat(listField("/realms/realm1/groups/anonymous/grants", "roles"))
                .containsOnly(List.of("anonymous"));
        assertThat(getObject("/realms/com.leapsight.bondy").get("authmethods"))
                .asString()
                .contains("wampcra");
        admin.sendOk("PUT", groups + "/night", Map.of("meta", Map.of("from", 22)));
        assertThat(getObject(groups + "/night").get("meta")).hasToString("{from=22}");

        admin.sendOk("PUT", REALM + "/users/kim/groups/night");
        assertThat(getObject(REALM + "/users/kim").get("groups")).isEqualTo(List.of("night"));
        admin.sendOk("DELETE", REALM + "/users/kim/groups/night");
        assertThat(getObject(REALM + "/users/kim").get("groups")).isEqualTo(List.of());

        admin.sendOk("DELETE", groups + "/night");
        expect(404, admin.send("GET", groups + "/night"));
    }

    @Test
    @Exercises({
        "GET /realms/{realm}/grants",
        "POST /realms/{realm}/grants",
        "PUT /realms/{realm}/grants",
        "GET /realms/{realm}/users/{user}/grants",
        "GET /realms/{realm}/groups/{group}/grants"
    })
    void createsAndRevokesGrant() throws Exception {
        addUser("liz");
        expect(201, admin.send("POST", REALM + "/groups", ADMIN, Map.of("name", "day")));
        Map<String, Object> toLiz = grant("liz");
        admin.sendOk("POST", REALM + "/grants", toLiz);
        admin.sendOk("POST", REALM + "/grants", grant("day"));
        assertThat(getList(REALM + "/grants").toString()).contains("liz", "day");
        assertThat(getList(REALM + "/users/liz/grants")).hasSize(1);
        assertThat(getList(REALM + "/groups/day/grants")).hasSize(1);
        try (Caller liz = caller("com.paths", "liz")) {
            assertThat(liz.call("com.liz.call").error()).isEqualTo("wamp.error.no_such_procedure");
            admin.sendOk("PUT", REALM + "/grants", toLiz);
            assertThat(liz.call("com.liz.call").error()).isEqualTo("wamp.error.not_authorized");
        }
        assertThat(getList(REALM + "/users/liz/grants")).isEmpty();
    }

    private static Map<String, Object> grant(String role) {
        return Map.of(
                "roles", List.of(role), "permissions", List.of("wamp.call"), "uri", "com.liz.");
    }

    @Test
    @Exercises({
        "GET /realms/{realm}/sources",
        "POST /realms/{realm}/sources",
        "GET /realms/{realm}/users/{user}/sources",
        "DELETE /realms/{realm}/users/{user}/sources"
    })
    void addsAndDeletesSource() throws Exception {
        addUser("may");
        Map<String, Object> source =
                Map.of(
                        "type",
                        "source",
                        "version",
                        "1.1",
                        "username",
                        "may",
                        "usernames",
                        List.of("may"),
                        "authmethod",
                        "trust",
                        "cidr",
                        "10.0.0.0/8",
                        "meta",
                        Map.of());
        expect(201, admin.send("POST", REALM + "/sources", ADMIN, source));
        assertThat(getList(REALM + "/sources").contains(source)).isTrue();
        String sources = REALM + "/users/may/sources";
        assertThat(getList(sources).contains(source)).isTrue();

        admin.sendOk("DELETE", sources + "?cidr=10.0.0.0/8");

        assertThat(getList(sources).contains(source)).isFalse();
        assertThat(getList(REALM + "/sources").contains(source)).isFalse();
        assertThat(listField(REALM + "/sources", "cidr")).containsExactly("127.0.0.0/8");
    }

    @Test
    @Exercises({
        "POST /realms/{realm}/clients",
        "PUT /realms/{realm}/clients/{client}",
        "DELETE /realms/{realm}/clients/{client}"
    })
    void managesOAuthClient() throws Exception {
        String clients = REALM + "/clients";
        Map<?, ?> created = expectObject(201, admin.send("POST", clients, ADMIN, Map.of()));
        String id = created.get("client_id").toString();
        assertThat(created.get("client_secret").toString()).hasSizeGreaterThan(20);
        assertThat(getObject(REALM + "/users/" + id).get("groups"))
                .isEqualTo(List.of("api_clients"));

        admin.sendOk("PUT", clients + "/" + id, Map.of("meta", Map.of("floor", 1)));
        assertThat(getObject(REALM + "/users/" + id).get("meta")).hasToString("{floor=1}");
        admin.sendOk("DELETE", clients + "/" + id);
        expect(404, admin.send("GET", REALM + "/users/" + id));
    }

    @Test
    @Exercises({
        "POST /realms/{realm}/resource_owners",
        "PUT /realms/{realm}/resource_owners/{owner}",
        "DELETE /realms/{realm}/resource_owners/{owner}"
    })
    void managesResourceOwner() throws Exception {
        String owners = REALM + "/resource_owners";
        Map<String, Object> nan = Map.of("username", "nan", "password", OTHER_PASSWORD);
        assertThat(expectObject(201, admin.send("POST", owners, ADMIN, nan)).get("username"))
                .isEqualTo("nan");
        assertThat(getObject(REALM + "/users/nan").get("groups"))
                .isEqualTo(List.of("resource_owners"));

        admin.sendOk("PUT", owners + "/nan", Map.of("meta", Map.of("floor", 2)));
        assertThat(getObject(REALM + "/users/nan").get("meta")).hasToString("{floor=2}");
        admin.sendOk("DELETE", owners + "/nan");
        expect(404, admin.send("GET", REALM + "/users/nan"));
    }

    @Test
    @Exercises({
        "GET /realms/{realm}/registrations",
        "GET /realms/{realm}/registrations_summary",
        "GET /realms/{realm}/registrations/{registration}",
        "GET /realms/{realm}/registrations/{registration}/callees",
        "GET /realms/{realm}/callees",
        "GET /realms/{realm}/callees/{session}",
        "GET /realms/{realm}/subscriptions",
        "GET /realms/{realm}/subscriptions_summary",
        "GET /realms/{realm}/subscriptions/{subscription}"
    })
    void listsRegistrationsAndSubscriptions() throws Exception {
        String path = "/realms/com.routed";
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.routed")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "joe")));
        List<String> permissions = List.of("wamp.register", "wamp.subscribe");
        admin.sendOk(
                "POST",
                path + "/grants",
                Map.of("roles", "joe", "permissions", permissions, "uri", "com.routed."));
        try (Caller joe = caller("com.routed", "joe")) {
            long registration = joe.register("com.routed.procedure");
            long subscription = joe.subscribe("com.routed.topic");

            assertThat(listField(path + "/registrations", "entry_id"))
                    .containsExactly(registration);
            assertThat(getList(path + "/registrations?after=" + registration + "&limit=5"))
                    .isEmpty();
            assertThat(getList(path + "/registrations?search=ROUTED.proc")).hasSize(1);
            assertThat(getList(path + "/registrations?search=topic")).isEmpty();
            assertThat(listField(path + "/subscriptions?search=routed.topic", "entry_id"))
                    .containsExactly(subscription);
            assertThat(getObject(path + "/registrations/" + registration).get("uri"))
                    .isEqualTo("com.routed.procedure");
            Map<?, ?> summary = getObject(path + "/registrations_summary");
            assertThat(summary.get("registrations")).hasToString("1");
            assertThat(summary.get("callees")).hasToString("1");
            assertThat(summary.get("invoke")).hasToString("{single=1}");

            List<?> callees = getList(path + "/callees");
            assertThat(callees).hasSize(1);
            assertThat(getList(path + "/registrations/" + registration + "/callees"))
                    .isEqualTo(callees);
            Object session = ((Map<?, ?>) callees.get(0)).get("session_id");
            Map<?, ?> callee = getObject(path + "/callees/" + session);
            assertThat(callee.get("session_id")).isEqualTo(session);
            assertThat(callee.get("registrations").toString()).contains("com.routed.procedure");

            assertThat(listField(path + "/subscriptions", "entry_id")).contains(subscription);
            assertThat(getObject(path + "/subscriptions/" + subscription).get("uri"))
                    .isEqualTo("com.routed.topic");
            assertThat(getObject(path + "/subscriptions_summary").get("match_policy").toString())
                    .contains("exact");
        }
        for (String kind : List.of("registrations", "callees", "subscriptions")) {
            expect(404, admin.send("GET", path + "/" + kind + "/1"));
            assertProblem(400, "invalid_data", "x", "GET", path + "/" + kind + "/x", null);
            assertProblem(400, "invalid_value", "0", "GET", path + "/" + kind + "/0", null);
        }
    }

    @Test
    @Exercises({
        "GET /realms/{realm}/sessions",
        "GET /realms/{realm}/sessions_summary",
        "GET /realms/{realm}/sessions/{session}",
        "DELETE /realms/{realm}/sessions/{session}"
    })
    void searchesAndKillsSessions() throws Exception {
        String path = "/realms/com.joined";
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.joined")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "joe")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "sue")));
        try (Caller joe = caller("com.joined", "joe");
                Caller sue = caller("com.joined", "sue")) {
            assertThat(getObject(path + "/sessions_summary").get("sessions")).hasToString("2");
            assertThat(listField(path + "/sessions?search=JOE", "authid")).containsExactly("joe");
            Object id = listField(path + "/sessions?search=joe&limit=1", "session").get(0);
            assertThat(getObject(path + "/sessions/" + id).get("authid")).isEqualTo("joe");

            admin.sendOk("DELETE", path + "/sessions/" + id + "?message=maintenance");

            assertThat(joe.awaitClosed()).isTrue();
            assertThat(sue.result("bondy.ping")).isEqualTo("pong");
        }
        expect(404, admin.send("DELETE", path + "/sessions/1"));
    }

    @Test
    @Exercises("GET /realms/{realm}/permission_check")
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
    @Exercises({"POST /login", "DELETE /login"})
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
    @Exercises("GET /realms/{realm}/quota_usage")
    void setsQuotasAndReportsTheirUsage() throws Exception {
        String path = "/realms/com.limited";
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.limited")));
        expect(201, admin.send("POST", path + "/users", ADMIN, Map.of("username", "joe")));
        try (Caller joe = caller("com.limited", "joe")) {
            admin.sendOk("PUT", path, Map.of("quotas", Map.of("sessions_max", 7)));

            assertThat(getObject(path).get("quotas")).hasToString("{sessions_max=7}");
            assertThat(getObject(path + "/quota_usage").toString())
                    .contains("limits={sessions_max=7}", "{sessions=1,");
            assertThat(admin.send("GET", "/metrics", "", null).body())
                    .contains(
                            "patchbay_quota_usage{quota=\"sessions_max\",realm=\"com.limited\"} 1");
            assertThat(joe.call("bondy.quota.usage").error())
                    .isEqualTo("wamp.error.not_authorized");
        }
        expect(404, admin.send("GET", "/realms/com.none/quota_usage"));
    }

    @Test
    @Exercises({
        "GET /bridge_links",
        "POST /bridge_links",
        "GET /bridge_links/{link}",
        "PUT /bridge_links/{link}",
        "DELETE /bridge_links/{link}",
        "GET /bridges",
        "POST /bridges",
        "GET /bridges/{mapping}",
        "PUT /bridges/{mapping}",
        "DELETE /bridges/{mapping}",
        "GET /bridges/{mapping}/status",
        "PUT /bridges/{mapping}/paused",
        "DELETE /bridges/{mapping}/paused",
        "POST /bridges/{mapping}/restart",
        "GET /bridges/{mapping}/dead_letters",
        "POST /bridges/{mapping}/dead_letters",
        "DELETE /bridges/{mapping}/dead_letters",
        "POST /services/check_bridge"
    })
    void managesBridge() throws Exception {
        try (var server = new WebhookServer()) {
            Map<String, Object> link =
                    Map.of("name", "web", "connector", "http", "url", server.url());
            expect(201, admin.send("POST", "/bridge_links", ADMIN, link));
            assertThat(listField("/bridge_links", "name")).containsExactly("web");
            admin.sendOk("PUT", "/bridge_links/web", link);
            assertThat(getObject("/bridge_links/web").get("url")).isEqualTo(server.url());

            Map<String, Object> mapping =
                    Map.of(
                            "name",
                            "people",
                            "bridge",
                            "web",
                            "match",
                            Map.of("realm", "com.paths", "topic", "bondy.user.added"),
                            "action",
                            Map.of("topic", "people"));
            Map<String, Object> sample = Map.of("args", List.of("joe"));
            assertThat(
                            admin.send(
                                            "POST",
                                            "/services/check_bridge",
                                            ADMIN,
                                            Map.of("mapping", mapping, "sample", sample))
                                    .body())
                    .contains("people", "joe");
            expect(201, admin.send("POST", "/bridges", ADMIN, mapping));
            admin.sendOk("PUT", "/bridges/people", mapping);
            assertThat(listField("/bridges", "name")).containsExactly("people");
            assertThat(getObject("/bridges/people").get("bridge")).isEqualTo("web");
            admin.sendOk("PUT", "/bridges/people/paused");
            assertThat(getObject("/bridges/people/status").get("state")).isEqualTo("paused");
            server.respondWith(400);
            addUser("bridged");
            admin.sendOk("DELETE", "/bridges/people/paused");

            String deadLetters = "/bridges/people/dead_letters";
            RouterProcess.eventually().until(() -> getList(deadLetters).size() == 1);
            server.respondWith(204);
            admin.sendOk("POST", deadLetters);
            RouterProcess.eventually().until(() -> server.hooks().size() == 1);
            assertThat(server.bodies().getFirst()).contains("bridged");
            admin.sendOk("POST", "/bridges/people/restart");
            expect(404, admin.send("POST", "/bridges/nothing/restart"));
            server.respondWith(400);
            addUser("bridged2");
            addUser("bridged3");
            RouterProcess.eventually().until(() -> getList(deadLetters).size() == 2);
            List<?> ids = listField(deadLetters, "id");
            admin.sendOk("DELETE", deadLetters + "?ids=" + ids.getFirst());
            assertThat(getList(deadLetters)).hasSize(1);
            server.respondWith(204);
            admin.sendOk("POST", deadLetters + "?ids=" + ids.getLast());
            assertThat(getList(deadLetters)).isEmpty();

            admin.sendOk("DELETE", "/bridges/people");
            admin.sendOk("DELETE", "/bridge_links/web");
            expect(404, admin.send("GET", "/bridges/people"));
            expect(404, admin.send("GET", "/bridge_links/web"));
        }
    }

    @Test
    @Exercises({
        "GET /cluster",
        "GET /cluster/members",
        "GET /cluster/connections",
        "GET /cluster/conflicts",
        "POST /cluster/members",
        "DELETE /cluster/members/{node}",
        "POST /services/leave_cluster"
    })
    void joinsNodeAndRemovesItAfterCrash(@TempDir Path other) throws Exception {
        String name = getObject("/cluster").get("nodename").toString();
        try (RouterProcess second =
                RouterProcess.in(other).withEnv("PATCHBAY_NODE_NAME", "second").start()) {
            String address = "127.0.0.1:" + second.port("cluster");
            admin.sendOk("POST", "/cluster/members", Map.of("address", address));
            RouterProcess.eventually()
                    .until(() -> getList("/cluster/members").containsAll(List.of(name, "second")));
            assertThat(listField("/cluster/connections", "address")).containsExactly(address);
            assertThat(getList("/cluster/conflicts")).isEmpty();
            second.kill();
        }
        RouterProcess.eventually().until(() -> getList("/cluster/members").size() == 1);

        admin.sendOk("DELETE", "/cluster/members/second");

        assertThat(getList("/cluster/connections")).isEmpty();
        admin.sendOk("POST", "/services/leave_cluster");
        assertThat(getObject("/cluster").get("address")).isEqualTo("");
    }

    @Test
    @Exercises({
        "GET /bundles",
        "POST /bundles",
        "GET /bundles/{bundle}",
        "DELETE /bundles/{bundle}",
        "POST /bundles/{bundle}/rollback",
        "GET /cluster/bundles"
    })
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
    @Exercises({"GET /features", "PUT /features/{feature}", "DELETE /features/{feature}"})
    void installsAndUninstallsFeature() throws Exception {
        assertThat(listField("/features", "name")).contains("mqtt");

        admin.sendOk("PUT", "/features/mqtt");
        assertThat(listField("/bundles/io.patchbay.bridge.mqtt", "state"))
                .containsExactly("active");

        admin.sendOk("DELETE", "/features/mqtt");
        expect(404, admin.send("GET", "/bundles/io.patchbay.bridge.mqtt"));
    }

    @Test
    @Exercises({
        "POST /services/create_backup",
        "POST /services/restore_backup",
        "GET /services/backup_status"
    })
    void createsAndRestoresBackup() throws Exception {
        expect(201, admin.send("POST", "/realms", ADMIN, realm("com.kept")));
        Map<?, ?> created = (Map<?, ?>) admin.sendOk("POST", "/services/create_backup", Map.of());
        Object file = created.get("filename");
        String name = URLEncoder.encode(file.toString(), StandardCharsets.UTF_8);
        String status = "/services/backup_status?filename=" + name;
        RouterProcess.eventually().until(() -> getObject(status).containsKey("bytes"));

        admin.sendOk("DELETE", "/realms/com.kept");
        admin.sendOk("POST", "/services/restore_backup", Map.of("filename", file));

        RouterProcess.eventually()
                .until(() -> admin.send("GET", "/realms/com.kept").statusCode() == 200);
    }
}
