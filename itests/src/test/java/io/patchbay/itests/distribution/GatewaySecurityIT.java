package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** Tests gateway paths secured by an API key, a client certificate or a login cookie. */
class GatewaySecurityIT {
    private static final String REALM = "com.shop";
    private static final String REALMS =
            """
            [{"uri": "com.shop", "authmethods": ["trust", "ticket", "tls", "cookie"],
              "users": [{"username": "jane"}, {"username": "olga"}],
              "sources": [
                {"usernames": ["jane"], "authmethod": "trust", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "tls", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "cookie", "cidr": "127.0.0.0/8"}],
              "grants": [
                {"roles": ["jane"], "permissions": ["wamp.call"], "uri": "bondy.ticket.",
                  "match": "prefix"},
                {"roles": ["jane"], "permissions": ["bondy.issue"], "uri": "bondy.ticket.scope.",
                  "match": "prefix"}]}]
            """;

    /**
     * Each path returns the caller's authid. The realm URI is in mixed case to show that case is
     * ignored.
     */
    private static final String API =
            """
            {"id": "com.shop.api", "realm_uri": "com.Shop",
              "versions": {"1": {"base_path": "/api", "paths": {
                "/key": {
                  "security": {"type": "api_key", "header_name": "X-API-Key"},
                  "get": {"action": {"type": "static"},
                    "response": {"on_result": {"body": "{{security.authid}}"}}}},
                "/certificate": {
                  "security": {"type": "tls"},
                  "get": {"action": {"type": "static"},
                    "response": {"on_result": {"body": "{{security.authid}}"}}}},
                "/page": {
                  "security": {"type": "oidc"},
                  "get": {"action": {"type": "static"},
                    "response": {"on_result": {"body": "{{security.authid}}"}}},
                  "post": {"action": {"type": "static"},
                    "response": {"on_result": {"body": "{{security.authid}}"}}}}}}}}
            """;

    @TempDir private static Path folder;

    private static RouterProcess router;

    /**
     * Clients by certificate name. The empty name uses the router's own certificate, which is not
     * trusted for clients.
     */
    private static Map<String, HttpClient> clients = Map.of();

    @BeforeAll
    static void start() throws Exception {
        TestCertificate server = TestCertificate.create(folder, "router");
        TestCertificate olga = TestCertificate.create(folder, "olga");
        TestCertificate unknownUser = TestCertificate.create(folder, "nobody");
        Path authorities = folder.resolve("authorities.crt");
        Files.writeString(
                authorities,
                Files.readString(olga.certificate()) + Files.readString(unknownUser.certificate()));
        clients =
                Map.of(
                        "", client(server, server),
                        "olga", client(olga, server),
                        "nobody", client(unknownUser, server));
        router = RouterProcess.in(folder);
        Files.writeString(router.etc("realms.json"), REALMS);
        Files.writeString(router.etc("apis.json"), API);
        Files.writeString(router.etc("io.patchbay.gateway.rest.cfg"), "session.cache.ttl = 1s\n");
        Files.writeString(
                router.etc("io.patchbay.security.cfg"),
                "login.failures.per.address.max = 0\nlogin.failures.per.authid.max = 0\n");
        Files.writeString(
                router.etc("io.patchbay.http-public.cfg"),
                """
                tls.certificate.file = %s
                tls.key.file = %s
                tls.client.ca.file = %s
                tls.client.auth = want
                """
                        .formatted(server.certificate(), server.key(), authorities),
                StandardOpenOption.APPEND);
        router.start();
        // The router reports readiness without waiting for plug-ins.
        eventually()
                .ignoreExceptions()
                .untilAsserted(
                        () -> {
                            assertAuthenticatedAs("olga", send("olga", "GET", "/certificate"));
                            assertAuthenticatedAs(
                                    "jane", send("", "GET", "/key", "x-api-key", issueKey()));
                            assertAuthenticatedAs(
                                    "jane", send("", "GET", "/page", "cookie", cookie()));
                        });
    }

    private static HttpClient client(TestCertificate identity, TestCertificate server)
            throws Exception {
        return HttpClient.newBuilder().sslContext(identity.trusting(server)).build();
    }

    @AfterAll
    static void stop() {
        clients.values().forEach(HttpClient::shutdownNow);
        if (router != null) {
            router.close();
        }
    }

    private static HttpResponse<String> send(
            String client, String method, String path, String... headers)
            throws IOException, InterruptedException {
        URI uri = URI.create("https://127.0.0.1:" + router.port("http-public") + "/api" + path);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody());
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return clients.get(client).send(request.build(), BodyHandlers.ofString());
    }

    private static void assertAuthenticatedAs(String user, HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("\"" + user + "\"");
    }

    private static void assertRejected(int status, HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("content-type"))
                .hasValue("application/problem+json");
        assertThat(response.headers().firstValue("www-authenticate").isPresent())
                .isEqualTo(status == 401);
    }

    /** Issues a ticket for Jane. */
    private static String issueKey() throws IOException {
        try (Caller jane = Caller.join(router.port("rawsocket-default"), REALM, "jane")) {
            return (String) Caller.dict(jane.result("bondy.ticket.issue")).get("ticket");
        }
    }

    private static void revoke(String key) throws IOException {
        try (Caller jane = Caller.join(router.port("rawsocket-default"), REALM, "jane")) {
            jane.result("bondy.ticket.revoke", key);
        }
    }

    /** Returns the cookies that a browser sends after a login. */
    private static String cookie() throws IOException {
        return "bondy_ticket_com.shop=" + issueKey() + "; bondy_csrf_com.shop=abc";
    }

    @Test
    void acceptsApiKeyUntilRevoked() throws Exception {
        String key = issueKey();

        assertAuthenticatedAs("jane", send("", "GET", "/key", "x-api-key", key));
        assertRejected(401, send("olga", "GET", "/key"));
        assertRejected(401, send("", "GET", "/key", "authorization", "Bearer " + key));
        assertRejected(401, send("", "GET", "/key", "x-api-key", key, "x-api-key", key));
        assertRejected(401, send("", "GET", "/key", "x-api-key", "a.b.c"));
        assertRejected(
                401, send("", "GET", "/key", "x-api-key", key.substring(0, key.length() - 9)));

        revoke(key);
        eventually().until(() -> send("", "GET", "/key", "x-api-key", key).statusCode() == 401);
    }

    @Test
    void authenticatesCertificateSubject() throws Exception {
        assertAuthenticatedAs("olga", send("olga", "GET", "/certificate"));
        assertRejected(401, send("nobody", "GET", "/certificate"));
        assertRejected(401, send("", "GET", "/certificate"));
        assertRejected(401, send("", "GET", "/certificate", "x-api-key", issueKey()));
    }

    @Test
    void authenticatesLoginCookie() throws Exception {
        String cookie = cookie();

        assertAuthenticatedAs("jane", send("", "GET", "/page", "cookie", cookie));
        assertAuthenticatedAs(
                "jane", send("", "POST", "/page", "cookie", cookie, "x-csrf-token", "abc"));
        assertRejected(401, send("olga", "GET", "/page"));
        assertRejected(401, send("", "GET", "/page", "cookie", cookie.replace("shop", "other")));
        assertRejected(401, send("", "GET", "/page", "cookie", "bondy_ticket_com.shop=a.b.c"));
    }

    @Test
    void rejectsCookiePostWithoutValidCsrfToken() throws Exception {
        String cookie = cookie();

        assertRejected(403, send("", "POST", "/page", "cookie", cookie));
        assertRejected(403, send("", "POST", "/page", "cookie", cookie, "x-csrf-token", "abd"));
        String withoutCsrf = cookie.replaceFirst("; bondy_csrf.*", "");
        assertRejected(403, send("", "POST", "/page", "cookie", withoutCsrf, "x-csrf-token", ""));
    }
}
