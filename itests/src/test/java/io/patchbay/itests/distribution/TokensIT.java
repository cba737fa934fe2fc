package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Exercises;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.OperationCoverage;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.json.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Tests the procedures for tickets and OAuth 2 tokens. */
class TokensIT {
    private static final String REALMS =
            """
            [{"uri": "com.sso", "is_sso_realm": true,
              "users": [{"username": "jane", "password": "correct horse"}]},
             {"uri": "com.acme", "authmethods": ["password", "ticket", "trust", "cookie", "oauth2"],
              "sso_realm_uri": "com.sso",
              "groups": [{"name": "ops"}],
              "users": [
                {"username": "boss", "groups": ["ops"]},
                {"username": "joe", "password": "correct horse"},
                {"username": "jane", "sso_realm_uri": "com.sso"}],
              "sources": [
                {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "cookie", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "127.0.0.0/8"},
                {"usernames": ["boss"], "authmethod": "trust", "cidr": "127.0.0.0/8"}],
              "grants": [
                {"roles": "all", "permissions": ["wamp.call"], "uri": "bondy.ticket.",
                  "match": "prefix"},
                {"roles": "all", "permissions": ["wamp.call"], "uri": "bondy.user.change_password"},
                {"roles": ["jane"], "permissions": ["bondy.issue"], "uri": "bondy.ticket.scope.",
                  "match": "prefix"},
                {"roles": ["joe"], "permissions": ["bondy.issue"],
                  "uri": "bondy.ticket.scope.local"},
                {"roles": ["ops"], "permissions": ["bondy.revoke"], "uri": "bondy.ticket.scope.",
                  "match": "prefix"},
                {"roles": ["ops"], "permissions": ["wamp.call"], "uri": "bondy.oauth2.",
                  "match": "prefix"}]},
             {"uri": "com.api", "authmethods": ["password", "oauth2"],
              "groups": [{"name": "api_clients"}, {"name": "resource_owners"}],
              "users": [
                {"username": "app", "password": "correct horse", "groups": ["api_clients"]},
                {"username": "owner", "password": "correct horse", "groups": ["resource_owners"]}],
              "sources": [
                {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": ["app"], "permissions": ["wamp.call"],
                "uri": "bondy.oauth2.token.", "match": "prefix"}]},
             {"uri": "com.shop", "authmethods": ["ticket"], "close_on_token_expiry": false, "sso_realm_uri": "com.sso",
              "users": [{"username": "jane", "sso_realm_uri": "com.sso"}],
              "sources": [{"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}]}]
            """;

    @TempDir private static Path folder;

    private static RouterProcess router;
    private static int port;

    @BeforeAll
    static void start() throws IOException {
        router = RouterProcess.in(folder);
        Files.writeString(router.etc("realms.json"), REALMS);
        Files.writeString(
                router.etc("io.patchbay.identity.endpoints-api.cfg"),
                "realm = com.api\nbase.path = /api\n");
        router.start();
        port = router.port("rawsocket-default");
        eventually().until(TokensIT::issuesTickets);
    }

    /**
     * Checks that tickets can be issued, because the router reports readiness without waiting for
     * plug-ins.
     */
    private static boolean issuesTickets() throws IOException {
        try (Client jane = login("com.acme", "password", "jane", "correct horse")) {
            if ((long) jane.receive().get(0) != Wamp.WELCOME) {
                return false;
            }
            return (long) call(jane, "bondy.ticket.issue", List.of(), Map.of()).get(0)
                    == Wamp.RESULT;
        }
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
    }

    private static Client login(String realm, String method, String authid, String secret)
            throws IOException {
        Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON);
        client.send(
                Wamp.HELLO,
                realm,
                Map.of(
                        "roles", Map.of("caller", Map.of()),
                        "authmethods", List.of(method),
                        "authid", authid));
        if (!method.equals("trust")) {
            client.expect(Wamp.CHALLENGE);
            client.send(Wamp.AUTHENTICATE, secret, Map.of());
        }
        return client;
    }

    private static Client join(String realm, String method, String authid, String secret)
            throws IOException {
        Client client = login(realm, method, authid, secret);
        Map<?, ?> details = (Map<?, ?>) client.expect(Wamp.WELCOME).get(2);
        assertThat(details.get("authid")).isEqualTo(authid);
        assertThat(details.get("authmethod")).isEqualTo(method);
        return client;
    }

    private static void assertRejected(String realm, String method, String authid, String secret)
            throws IOException {
        try (Client client = login(realm, method, authid, secret)) {
            assertThat(client.expect(Wamp.ABORT).get(2)).isEqualTo(Wamp.AUTHENTICATION_FAILED);
        }
    }

    private static List<Object> call(
            Client client, String procedure, List<?> args, Map<String, ?> kwargs)
            throws IOException {
        client.request(Wamp.CALL, Map.of(), procedure, args, kwargs);
        return client.receive();
    }

    private static Map<?, ?> result(
            Client client, String procedure, List<?> args, Map<String, ?> kwargs)
            throws IOException {
        List<Object> response = call(client, procedure, args, kwargs);
        assertThat(response.get(0)).as("%s", response).isEqualTo((long) Wamp.RESULT);
        OperationCoverage.markCovered(procedure);
        return response.size() < 4 || ((List<?>) response.get(3)).isEmpty()
                ? Map.of()
                : (Map<?, ?>) ((List<?>) response.get(3)).get(0);
    }

    /** Calls a list procedure and returns the given field of each element. */
    private static List<Object> listField(Client client, String procedure, String field)
            throws IOException {
        List<Object> response = call(client, procedure, List.of(), Map.of());
        assertThat(response.get(0)).as("%s", response).isEqualTo((long) Wamp.RESULT);
        OperationCoverage.markCovered(procedure);
        return ((List<?>) ((List<?>) response.get(3)).get(0))
                .stream().<Object>map(entry -> ((Map<?, ?>) entry).get(field)).toList();
    }

    private static String error(
            Client client, String procedure, List<?> args, Map<String, ?> kwargs)
            throws IOException {
        List<Object> response = call(client, procedure, args, kwargs);
        assertThat(response.get(0)).as("%s", response).isEqualTo((long) Wamp.ERROR);
        return (String) response.get(4);
    }

    private static String ticket(Client client, Map<String, ?> options) throws IOException {
        return (String) result(client, "bondy.ticket.issue", List.of(), options).get("ticket");
    }

    @Test
    @Exercises({"bondy.ticket.issue", "bondy.ticket.verify", "bondy.ticket.revoke"})
    void ticketIsValidAcrossSsoRealmsUntilRevoked() throws IOException {
        try (Client jane = join("com.acme", "password", "jane", "correct horse")) {
            Map<?, ?> issued =
                    result(
                            jane,
                            "bondy.ticket.issue",
                            List.of(),
                            Map.of("expiry_time_secs", 600, "device_id", "phone"));
            String ticket = (String) issued.get("ticket");

            assertThat(issued.get("id")).isNotNull();
            assertThat((long) issued.get("expires_at") - (long) issued.get("issued_at"))
                    .isEqualTo(600);
            assertThat(((Map<?, ?>) issued.get("scope")).get("device_id")).isEqualTo("phone");
            join("com.acme", "ticket", "jane", ticket).close();
            join("com.shop", "ticket", "jane", ticket).close();
            assertRejected("com.acme", "ticket", "joe", ticket);
            assertThat(result(jane, "bondy.ticket.verify", List.of(ticket), Map.of()).get("authid"))
                    .isEqualTo("jane");

            result(jane, "bondy.ticket.revoke", List.of(ticket), Map.of());

            assertRejected("com.acme", "ticket", "jane", ticket);
            assertRejected("com.shop", "ticket", "jane", ticket);
            assertThat(error(jane, "bondy.ticket.verify", List.of(ticket), Map.of()))
                    .isEqualTo("bondy.error.bad_signature");
        }
    }

    @Test
    @Exercises("bondy.ticket.revoke_all")
    void issuingTicketRequiresPermissionAndEligibleAuthMethod() throws IOException {
        try (Client joe = join("com.acme", "password", "joe", "correct horse");
                Client operator = login("com.acme", "trust", "boss", "")) {
            operator.expect(Wamp.WELCOME);
            String ticket = ticket(joe, Map.of());
            assertThat(error(joe, "bondy.ticket.issue", List.of(), Map.of("client_id", "somebody")))
                    .isEqualTo("wamp.error.not_authorized");
            assertThat(error(operator, "bondy.ticket.issue", List.of(), Map.of()))
                    .isEqualTo("wamp.error.not_authorized");
            try (Client ticketSession = join("com.acme", "ticket", "joe", ticket)) {
                assertThat(error(ticketSession, "bondy.ticket.issue", List.of(), Map.of()))
                        .isEqualTo("wamp.error.not_authorized");
                assertThat(
                                error(
                                        ticketSession,
                                        "bondy.ticket.revoke_all",
                                        List.of("jane"),
                                        Map.of()))
                        .isEqualTo("wamp.error.not_authorized");
            }
            result(operator, "bondy.ticket.revoke_all", List.of("joe"), Map.of());
            assertRejected("com.acme", "ticket", "joe", ticket);
        }
    }

    @Test
    void rejectsInvalidTicketArguments() throws IOException {
        try (Client joe = join("com.acme", "password", "joe", "correct horse")) {
            for (Map<String, ?> options :
                    List.of(
                            Map.of("expiry_time_secs", 0),
                            Map.of("expiry_time_secs", "1"),
                            Map.of("allow_sso", 1),
                            Map.of("client_ticket", "nonsense"),
                            Map.of("client_id", ""),
                            Map.of("device_id", "x".repeat(201)))) {
                assertThat(error(joe, "bondy.ticket.issue", List.of(), options))
                        .isEqualTo("bondy.error.invalid_value");
            }
            assertThat(error(joe, "bondy.ticket.verify", List.of("nonsense"), Map.of()))
                    .isEqualTo("bondy.error.bad_signature");
        }
    }

    @Test
    @Exercises({
        "bondy.oauth2.client.add",
        "bondy.oauth2.client.get",
        "bondy.oauth2.client.update",
        "bondy.oauth2.client.list",
        "bondy.oauth2.client.delete",
        "bondy.oauth2.resource_owner.add",
        "bondy.oauth2.resource_owner.get",
        "bondy.oauth2.resource_owner.update",
        "bondy.oauth2.resource_owner.list",
        "bondy.oauth2.resource_owner.delete",
        "bondy.oauth2.resource_owners.list"
    })
    void managesClientsAndResourceOwners() throws IOException {
        try (Client operator = login("com.acme", "trust", "boss", "")) {
            operator.expect(Wamp.WELCOME);
            Map<?, ?> app =
                    result(
                            operator,
                            "bondy.oauth2.client.add",
                            List.of(Map.of("meta", Map.of())),
                            Map.of());
            String id = (String) app.get("client_id");
            join("com.acme", "password", id, (String) app.get("client_secret")).close();
            assertThat(
                            result(operator, "bondy.oauth2.client.get", List.of(id), Map.of())
                                    .get("client_id"))
                    .isEqualTo(id);
            assertThat(
                            result(operator, "bondy.oauth2.client.get", List.of(id), Map.of())
                                    .get("client_secret"))
                    .isNull();

            String newSecret = "a secret of an operator";
            result(
                    operator,
                    "bondy.oauth2.client.update",
                    List.of(id, Map.of("client_secret", newSecret)),
                    Map.of());
            join("com.acme", "password", id, newSecret).close();
            assertThat(listField(operator, "bondy.oauth2.client.list", "client_id"))
                    .containsExactly(id);

            Map<String, Object> kim = Map.of("username", "kim", "password", "correct horse");
            result(operator, "bondy.oauth2.resource_owner.add", List.of(kim), Map.of());
            join("com.acme", "password", "kim", "correct horse").close();
            assertThat(error(operator, "bondy.oauth2.client.get", List.of("kim"), Map.of()))
                    .isEqualTo("bondy.error.not_found");
            result(
                    operator,
                    "bondy.oauth2.resource_owner.update",
                    List.of("kim", Map.of("meta", Map.of("floor", 2))),
                    Map.of());
            assertThat(
                            result(
                                            operator,
                                            "bondy.oauth2.resource_owner.get",
                                            List.of("kim"),
                                            Map.of())
                                    .get("meta"))
                    .isEqualTo(Map.of("floor", 2L));
            for (String list : List.of("resource_owner.list", "resource_owners.list")) {
                assertThat(listField(operator, "bondy.oauth2." + list, "username"))
                        .containsExactly("kim");
            }
            result(operator, "bondy.oauth2.resource_owner.delete", List.of("kim"), Map.of());
            assertThat(error(operator, "bondy.oauth2.resource_owner.get", List.of("kim"), Map.of()))
                    .isEqualTo("bondy.error.not_found");
            result(operator, "bondy.oauth2.client.delete", List.of(id), Map.of());
            assertThat(error(operator, "bondy.oauth2.client.get", List.of(id), Map.of()))
                    .isEqualTo("bondy.error.not_found");
        }
        assertRejected("com.acme", "oauth2", "joe", "nonsense");
    }

    /** Requests tokens for the user {@code owner} from the token endpoint. */
    private static Map<?, ?> requestTokens(String device) throws Exception {
        byte[] client = "app:correct horse".getBytes(StandardCharsets.UTF_8);
        String form = "grant_type=password&username=owner&password=correct+horse&client_device_id=";
        URI uri = URI.create("http://127.0.0.1:" + router.port("http-public") + "/api/oauth/token");
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .header("content-type", "application/x-www-form-urlencoded")
                        .header(
                                "authorization",
                                "Basic " + Base64.getEncoder().encodeToString(client))
                        .POST(BodyPublishers.ofString(form + device))
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            var response =
                    eventually()
                            .until(
                                    () -> http.send(request, BodyHandlers.ofByteArray()),
                                    answer -> answer.statusCode() != 404);
            assertThat(response.statusCode()).isEqualTo(200);
            return (Map<?, ?>) Json.read(response.body());
        }
    }

    @Test
    @Exercises({
        "bondy.oauth2.token.get",
        "bondy.oauth2.token.refresh",
        "bondy.oauth2.token.revoke",
        "bondy.oauth2.token.revoke_all"
    })
    void issuedTokensAreInspectedRefreshedAndRevoked() throws Exception {
        List<?> first = List.of("app", requestTokens("phone").get("refresh_token"));
        String tablet = (String) requestTokens("tablet").get("access_token");
        try (Client app = join("com.api", "password", "app", "correct horse")) {
            Map<?, ?> details = result(app, "bondy.oauth2.token.get", first, Map.of());
            assertThat(details.get("username")).isEqualTo("owner");
            assertThat(details.get("device")).isEqualTo("phone");

            Map<?, ?> refreshed = result(app, "bondy.oauth2.token.refresh", first, Map.of());
            String phone = (String) refreshed.get("access_token");
            join("com.api", "oauth2", "owner", phone).close();
            assertThat(error(app, "bondy.oauth2.token.get", first, Map.of()))
                    .isEqualTo("bondy.error.not_found");

            List<?> second = List.of("app", refreshed.get("refresh_token"));
            result(app, "bondy.oauth2.token.revoke", second, Map.of());
            assertRejected("com.api", "oauth2", "owner", phone);
            assertThat(error(app, "bondy.oauth2.token.refresh", second, Map.of()))
                    .isEqualTo("bondy.error.not_found");
            try (Client session = join("com.api", "oauth2", "owner", tablet)) {
                result(app, "bondy.oauth2.token.revoke_all", List.of("app", "owner"), Map.of());
                assertKilled(session, "was revoked");
            }
            assertRejected("com.api", "oauth2", "owner", tablet);
        }
    }

    @Test
    void unknownTokenIsNotFoundAndRevokeIsNoOp() throws IOException {
        try (Client operator = login("com.acme", "trust", "boss", "")) {
            operator.expect(Wamp.WELCOME);
            for (String procedure : List.of("get", "refresh")) {
                assertThat(
                                error(
                                        operator,
                                        "bondy.oauth2.token." + procedure,
                                        List.of("app", "nonsense"),
                                        Map.of()))
                        .isEqualTo("bondy.error.not_found");
            }
            for (String procedure : List.of("revoke", "revoke_all")) {
                assertThat(
                                result(
                                        operator,
                                        "bondy.oauth2.token." + procedure,
                                        List.of("app", "nonsense"),
                                        Map.of()))
                        .isEmpty();
            }
        }
    }

    @Test
    void reportsInvalidClientAndResourceOwnerRequests() throws IOException {
        try (Client operator = login("com.acme", "trust", "boss", "")) {
            operator.expect(Wamp.WELCOME);
            for (String family : List.of("client", "resource_owner")) {
                String prefix = "bondy.oauth2." + family + ".";
                assertThat(error(operator, prefix + "add", List.of(), Map.of()))
                        .isEqualTo("bondy.error.missing_required_value");
                assertThat(error(operator, prefix + "add", List.of(1), Map.of()))
                        .isEqualTo("bondy.error.invalid_datatype");
                assertThat(error(operator, prefix + "add", List.of(Map.of("groups", 1)), Map.of()))
                        .isIn("bondy.error.invalid_data", "bondy.error.missing_required_value");
                assertThat(error(operator, prefix + "update", List.of("no", Map.of()), Map.of()))
                        .isEqualTo("bondy.error.not_found");
                assertThat(error(operator, prefix + "delete", List.of("no"), Map.of()))
                        .isEqualTo("bondy.error.not_found");
            }
        }
    }

    @Test
    void neverLogsTickets() throws Exception {
        try (Client joe = join("com.acme", "password", "joe", "correct horse")) {
            String signature = ticket(joe, Map.of("device_id", "log")).split("\\.")[2];

            assertThat(router.log()).doesNotContain(signature);
        }
    }

    private static void assertKilled(Client client, String message) throws IOException {
        List<Object> goodbye = client.expect(Wamp.GOODBYE);
        assertThat(goodbye.get(2)).isEqualTo("wamp.close.killed");
        assertThat(goodbye.get(1).toString()).contains(message);
    }

    @Test
    void expiryEndsSessionsUnlessRealmOptsOutAndRevocationAlwaysDoes() throws IOException {
        try (Client jane = join("com.acme", "password", "jane", "correct horse")) {
            String ticket = ticket(jane, Map.of("expiry_time_secs", 5, "device_id", "short"));
            try (Client expiring = join("com.acme", "ticket", "jane", ticket);
                    Client optedOut = join("com.shop", "ticket", "jane", ticket)) {
                assertKilled(expiring, "has expired");

                result(jane, "bondy.ticket.revoke_all", List.of("jane"), Map.of());
                assertKilled(optedOut, "was revoked");
            }
        }
    }

    @Test
    void grantOfChangePasswordAllowsOnlySelfService() throws IOException {
        String change = "bondy.user.change_password";
        String password = "correct horse";
        try (Client joe = join("com.acme", "password", "joe", password)) {
            for (List<String> args :
                    List.of(
                            List.of("boss", "chosen by joe"),
                            List.of("joe", "chosen by joe"),
                            List.of("com.acme", "jane", "chosen by joe", password))) {
                assertThat(error(joe, change, args, Map.of()))
                        .as("%s", args)
                        .isEqualTo("wamp.error.not_authorized");
            }
            result(joe, change, List.of("com.acme", "Joe", password, password), Map.of());
        }
    }

    private static void assertRenews(Client client, String credential) throws IOException {
        String renew = "wamp.session.renew";
        assertThat(error(client, renew, List.of("nonsense"), Map.of()))
                .isEqualTo(Wamp.AUTHENTICATION_FAILED);
        List<Object> response = call(client, renew, List.of(credential), Map.of());
        assertThat(response.getFirst()).as("%s", response).isEqualTo((long) Wamp.RESULT);
        Map<?, ?> result = (Map<?, ?>) ((List<?>) response.get(3)).getFirst();
        assertThat((long) result.get("expires_in")).isGreaterThan(600);
        assertThat(router.log()).doesNotContain(credential);
    }

    @Test
    void renewsSessionsWithoutGrant() throws Exception {
        try (Client owner =
                join(
                        "com.api",
                        "oauth2",
                        "owner",
                        (String) requestTokens("first").get("access_token"))) {
            assertRenews(owner, (String) requestTokens("second").get("access_token"));
        }
        try (Client jane = join("com.acme", "password", "jane", "correct horse")) {
            String first = ticket(jane, Map.of("device_id", "renewed", "expiry_time_secs", 600));
            String local = ticket(jane, Map.of("device_id", "local", "allow_sso", false));
            try (Client session = join("com.acme", "ticket", "jane", first)) {
                assertThat(error(session, "wamp.session.renew", List.of(local), Map.of()))
                        .isEqualTo(Wamp.AUTHENTICATION_FAILED);
                String second = ticket(jane, Map.of("device_id", "renewed"));
                assertRenews(session, second);
                result(jane, "bondy.ticket.revoke", List.of(second), Map.of());
                assertKilled(session, "was revoked");
            }
        }
    }
}
