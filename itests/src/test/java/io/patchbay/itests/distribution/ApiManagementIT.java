package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;
import io.patchbay.json.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests the {@code bondy.http_gateway.api.*} procedures. */
class ApiManagementIT {
    private static final String API = "bondy.http_gateway.api.";
    private static final String ID = "com.example.note";

    @TempDir private static Path folder;

    private static ManagedRouter router;
    private static HttpClient http;

    @BeforeAll
    static void start() throws IOException {
        router = ManagedRouter.start(folder);
        http = HttpClient.newHttpClient();
        RouterProcess.eventually().until(ApiManagementIT::isApiManagementReady);
    }

    private static boolean isApiManagementReady() throws IOException {
        try (Caller admin = router.admin()) {
            return admin.call(API + "list").error() == null;
        }
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
    }

    /** Returns the specification of an API with one static response. */
    private static Map<String, Object> spec(String id, String path, Object body) {
        Map<String, Object> get =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", body)));
        return Map.of(
                "id",
                id,
                "realm_uri",
                "com.acme",
                "versions",
                Map.of("1", Map.of("base_path", "/", "paths", Map.of(path, Map.of("get", get)))));
    }

    private static String get(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + router.process().port("http-public") + path);
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        return response.statusCode() == 200 ? response.body() : "" + response.statusCode();
    }

    @Test
    @Exercises({
        API + "load",
        API + "get",
        API + "info",
        API + "list",
        API + "status",
        API + "history",
        API + "rollback",
        API + "delete"
    })
    void servesApiFromLoadUntilDelete() throws Exception {
        try (Caller admin = router.admin()) {
            Caller.Response response = admin.call(API + "load", spec(ID, "/note", "one"));
            assertThat(response.error()).isNull();
            assertThat(response.args()).isEmpty();
            assertThat(response.kwargs()).isEmpty();
            assertThat(get("/note")).isEqualTo("\"one\"");
            admin.result(API + "load", spec(ID, "/note", "two"));
            assertThat(get("/note")).isEqualTo("\"two\"");

            assertThat(admin.result(API + "get", ID).toString()).contains("two", "realm_uri");
            assertThat(Caller.dict(admin.result(API + "info", ID)))
                    .containsEntry("revision", 2L)
                    .containsEntry("author", "admin")
                    .containsEntry("active", true);
            Object loaded = admin.result(API + "get", ID);
            assertThat(Caller.dict(loaded).get("ts"))
                    .isInstanceOf(Long.class)
                    .isEqualTo(Caller.dict(admin.result(API + "info", ID)).get("ts"));
            assertThat(Caller.list(admin.result(API + "list"))).contains(loaded);
            assertThat(Caller.list(admin.result(API + "status")))
                    .contains(admin.result(API + "info", ID));
            assertThat((List<?>) admin.result(API + "history", ID)).hasSize(2);

            admin.result(API + "rollback", ID, 1);
            assertThat(get("/note")).isEqualTo("\"one\"");

            assertThat(admin.result(API + "delete", ID)).isEqualTo("ok");
            assertThat(get("/note")).isEqualTo("404");
            assertThat(admin.result(API + "delete", ID)).isEqualTo("ok");
            assertRejected(admin, "bondy.error.not_found", "id", API + "get", ID);
        }
    }

    @Test
    @Exercises(API + "request")
    void sendsTestRequestAndCutsLongResponse() throws Exception {
        String request = API + "request";
        try (Caller admin = router.admin();
                Caller operator = router.operator()) {
            admin.result(API + "load", spec("echo", "/echo", "{{request.query_params.a}}"));
            try {
                assertThat(
                                Caller.dict(
                                        admin.result(
                                                request,
                                                Map.of("path", "/echo", "query", "a=b%20c"))))
                        .containsEntry("status", 200L)
                        .containsEntry("body", "\"b c\"")
                        .containsEntry("complete", true);
                Map<String, Object> large =
                        Map.of("path", "/echo", "query", "a=" + "x".repeat(70_000));
                assertThat(Caller.dict(admin.result(request, large)))
                        .containsEntry("complete", false);
                assertThat(
                                Caller.dict(
                                        admin.result(
                                                request, Map.of("path", "/echo", "method", "PUT"))))
                        .containsEntry("status", 405L);
                assertRejected(
                        admin,
                        "bondy.error.invalid_value",
                        "request",
                        request,
                        Map.of("path", "/%"));
                assertRejected(
                        operator,
                        ManagedRouter.NOT_AUTHORIZED,
                        "",
                        request,
                        Map.of("path", "/echo"));
            } finally {
                admin.result(API + "delete", "echo");
            }
        }
    }

    @Test
    @Exercises("bondy.quota.usage")
    void appliesQuotasThatOnlyTheMasterRealmCanChange() throws Exception {
        Map<String, Object> call =
                Map.of("action", Map.of("type", "wamp_call", "procedure", "wamp.session.count"));
        var spec = new HashMap<>(spec("com.example.count", "/count", ""));
        spec.put(
                "versions",
                Map.of(
                        "1",
                        Map.of("base_path", "/", "paths", Map.of("/count", Map.of("get", call)))));
        try (Caller admin = router.admin();
                Caller operator = router.operator()) {
            admin.result(API + "load", spec);
            Map<String, Object> none = Map.of("quotas", Map.of());
            Map<String, Object> full = Map.of("quotas", Map.of("sessions_max", 0));
            try {
                admin.result("bondy.realm.update", "com.acme", full);
                assertThat(get("/count")).isEqualTo("429");
                assertRejected(
                        operator,
                        ManagedRouter.NOT_AUTHORIZED,
                        "",
                        "bondy.realm.update",
                        "com.acme",
                        none);
                assertThat(Caller.dict(operator.result("bondy.quota.usage")))
                        .containsEntry("limits", Map.of("sessions_max", 0L))
                        .containsEntry("exceeded", Map.of("sessions_max", Map.of("refused", 1L)));
                assertRejected(
                        admin,
                        "bondy.error.invalid_data",
                        "",
                        "bondy.realm.update",
                        ManagedRouter.MASTER,
                        full);

                admin.result(
                        "bondy.realm.update",
                        "com.acme",
                        Map.of("quotas", Map.of("bytes_per_s", 1)));
                assertThat(get("/count")).isEqualTo("204");
                RouterProcess.eventually().until(() -> get("/count").equals("429"));
            } finally {
                admin.result("bondy.realm.update", "com.acme", none);
                admin.result(API + "delete", "com.example.count");
            }
        }
    }

    @Test
    @Exercises(API + "validate")
    void rejectsInvalidSpecAtomically() throws Exception {
        try (Caller admin = router.admin()) {
            Object invalid = spec("com.example.wrong", "/wrong", "{{request.boddy |> hed}}");

            Caller.Response response = admin.call(API + "load", invalid);

            assertThat(response.error()).isEqualTo("bondy.error.invalid_value");
            assertThat(response.kwargs().get("field"))
                    .isEqualTo("/versions/1/paths/~1wrong/get/response/on_result/body");
            assertThat(response.kwargs().get("message").toString())
                    .contains("unknown operator 'hed'", "character 20", "head");
            assertThat(get("/wrong")).isEqualTo("404");

            admin.result(API + "validate", spec("com.example.wrong", "/wrong", "right"));
            assertThat(get("/wrong")).isEqualTo("404");
        }
    }

    @Test
    void rejectsSpecForUnknownRealm() throws Exception {
        try (Caller admin = router.admin()) {
            var spec = new HashMap<>(spec("com.example.lost", "/lost", "found"));
            spec.put("realm_uri", "com.acmee");

            Caller.Response response = admin.call(API + "load", spec);

            assertThat(response.kwargs())
                    .containsEntry("field", "/realm_uri")
                    .containsEntry(
                            "message", "/realm_uri is \"com.acmee\", expected an existing realm");
            assertThat(get("/lost")).isEqualTo("404");
        }
    }

    @Test
    @Exercises({API + "openapi", API + "load"})
    void loadsExportedOpenApiDocument() throws Exception {
        try (Caller admin = router.admin()) {
            admin.result(API + "load", spec("com.example.told", "/told/:id", "{{request.path}}"));

            Object document = admin.result(API + "openapi", "com.example.told");
            admin.result(API + "delete", "com.example.told");
            assertThat(Caller.dict(admin.result(API + "load", document)))
                    .containsKeys("revision", "warnings");

            assertThat(get("/told/7")).isEqualTo("\"/told/7\"");
        }
    }

    @Test
    void rejectsPathConflictWithAnotherApi() throws Exception {
        try (Caller admin = router.admin()) {
            admin.result(API + "load", spec("com.example.first", "/taken/:id", 1));

            Caller.Response response =
                    admin.call(API + "load", spec("com.example.second", "/taken/:name", 2));

            assertThat(response.error()).isEqualTo("bondy.error.invalid_value");
            assertThat(response.kwargs().get("message").toString()).contains("/taken/:id");
            assertThat(get("/taken/x")).isEqualTo("1");
        }
    }

    @Test
    void rejectsLoadOutsideMasterRealm() throws Exception {
        try (Caller operator = router.operator()) {
            assertRejected(
                    operator,
                    ManagedRouter.NOT_AUTHORIZED,
                    "",
                    API + "load",
                    spec("com.example.boss", "/boss", 1));
        }
    }

    @Test
    void reloadsFileOnChange() throws Exception {
        Path file = router.process().etc("apis.json");
        Files.write(file, Json.write(List.of(spec("com.example.file", "/file", "there"))));

        RouterProcess.eventually().until(() -> get("/file").equals("\"there\""));

        var misspelled = new HashMap<>(spec("com.example.typo", "/typo", "open"));
        misspelled.put("auth", Map.of("type", "basic"));
        Files.write(
                file,
                Json.write(List.of(spec("com.example.file", "/file", "changed"), misspelled)));

        RouterProcess.eventually()
                .until(() -> router.process().log().contains("/auth is an unknown key"));
        assertThat(get("/file")).isEqualTo("\"there\"");
        assertThat(get("/typo")).isEqualTo("404");
        Files.delete(file);
    }
}
