package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.ADMIN;
import static io.patchbay.itests.distribution.AdminClient.PASSWORD;
import static io.patchbay.itests.distribution.AdminClient.expect;
import static io.patchbay.itests.distribution.AdminClient.expectObject;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Map.entry;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterAll;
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

/** Tests authentication, errors and auditing of the admin REST API. */
class AdminApiIT {
    private static final String UNPRIVILEGED = "guest:" + PASSWORD;
    private static final String ACME = "/realms/com.acme";

    /** Adds a user without permissions to the master realm. */
    private static final String REALMS =
            """
            , {"uri": "com.leapsight.bondy",
              "users": [{"username": "guest", "password": "correct horse"}],
              "sources": [
                {"usernames": ["guest"], "authmethod": "password", "cidr": "127.0.0.0/8"}]}]
            """;

    @TempDir private static Path folder;

    private static RouterProcess router;
    private static AdminClient admin;

    @BeforeAll
    static void start() throws Exception {
        router = RouterProcess.in(folder).withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);
        Path file = router.etc("realms.json");
        String shipped = Files.readString(file).strip();
        Files.writeString(file, shipped.substring(0, shipped.length() - 1) + REALMS);
        router.start();
        admin = AdminClient.of(router);
        expect(
                201,
                send(
                        "POST",
                        "/realms",
                        ADMIN,
                        Map.of("uri", "com.acme", "authmethods", List.of("password"))));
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
                        .filter(line -> line.contains("eve"))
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
}
